// SPDX-License-Identifier: Apache-2.0
#include "own_workload.hpp"

#include "arrays.hpp"
#include "strategies.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include <fmt/core.h>

namespace stakemine::python {

namespace py = pybind11;
using py::literals::operator""_a;

namespace {

constexpr double kNotMeasured = std::numeric_limits<double>::quiet_NaN();

// Compression and fragments need the size of a number. A model of more than 8 bytes for each parameter stands for one
// with more parameters.
tasks::UpdateWorkload::Wire wire_of(const OwnTask::Options& task) {
  const std::uint64_t count = task.parameters.size();
  const std::uint64_t plain = task.precision == learning::Precision::float32 ? sizeof(float) : sizeof(double);
  const std::uint64_t bytes = task.bytes.value_or(plain * count);
  const std::uint64_t number_bytes = std::clamp<std::uint64_t>((bytes + count / 2) / count, 1, plain);
  return {.parameters = bytes / number_bytes, .number_bytes = number_bytes, .extra_bytes = bytes % number_bytes};
}

tasks::UpdateWorkload::Setup setup_of_object(const OwnTask::Options& task, const tasks::TaskRequest& request) {
  std::vector<protocol::ShardRange> held;
  for (std::uint64_t miner = 0, first = 0; miner < request.miners; first += held[miner++].count)
    held.push_back({first, task.samples.empty() ? 1 : task.samples[miner]});
  return {.parameters = {task.parameters.begin(), task.parameters.end()},
          .training = task.training.method.make(),
          .shards_of_miners = std::move(held),
          .wire = wire_of(task),
          .seed = request.seed,
          .population = request.population,
          .compressor = request.compressor,
          .sharing = request.sharing,
          .gossip = request.gossip,
          .protection = request.protection,
          .precision = task.precision,
          .evaluation_interval = task.evaluation.value_or(learning::EvaluationConfig{}).every,
          .download_compressor = request.download_compressor};
}

// A tuple of two numbers is the update of two parameters.
bool has_sample_count(const py::object& answer) {
  if (!py::isinstance<py::tuple>(answer) || py::len(answer) != 2) return false;
  const py::object first = answer[py::int_(0)];
  if (py::isinstance<py::array>(first)) return py::reinterpret_borrow<py::array>(first).ndim() > 0;
  return py::module_::import("numpy").attr("ndim")(first).cast<int>() > 0;
}

double number_in(const py::handle& value, std::string_view name) {
  const double number = PyFloat_AsDouble(value.ptr());
  if (PyErr_Occurred() == nullptr) return number;
  PyErr_Clear();
  throw py::type_error(fmt::format("{} is of the type {}; expected a number", name,
                                   py::str(py::type::handle_of(value).attr("__name__")).cast<std::string>()));
}

// Whether the answer has the shape of an update, and a number that is not finite.
bool is_diverged_update(const py::object& answer, std::size_t size) {
  const Numbers array = array_in(answer, size);
  if (array.ndim() != 1 || static_cast<std::size_t>(array.size()) != size) return false;
  return !std::ranges::all_of(std::span{array.data(), size}, [](double number) { return std::isfinite(number); });
}

// Null if the simulator has no such column.
std::optional<double>* built_in_measure(std::string_view column, protocol::Evaluation& result) {
  if (column == "train_loss") return &result.train_loss;
  if (column == "test_loss") return &result.test_loss;
  if (column == "test_accuracy") return &result.test_accuracy;
  if (column == "test_rmse") return &result.test_rmse;
  return column == "test_auc" ? &result.test_auc : nullptr;
}

}  // namespace

OwnWorkload::OwnWorkload(const OwnTask::Options& task, const tasks::TaskRequest& request)
    : UpdateWorkload(setup_of_object(task, request)),
      task_(task),
      session_(task.code, request.seed, request.miners),
      seed_(request.seed),
      population_(request.population),
      is_audited_(request.is_audited) {}

std::optional<double> OwnWorkload::call_train(MinerIndex miner, Caller caller, std::span<const double> start,
                                              std::span<double> change) const {
  std::optional<double> count;
  const Round round = current_round();
  const auto argument = [&] {
    return make_call(
        round, KeyedRandom{seed_, Purpose::shard_shuffle, miner + 1U, round},
        py::dict("parameters"_a = copy(start), "miner"_a = miner, "is_audit"_a = caller == Caller::auditor));
  };
  // In round 1, such numbers are a mistake in the code. Later, an attack or noise may have ruined the model.
  const auto read_update = [&](const py::object& update) {
    if (round == 1 || !is_diverged_update(update, change.size())) {
      read_answer(update, change);
      return;
    }
    std::ranges::fill(change, std::numeric_limits<double>::quiet_NaN());
    task_.code.callable.attr("note")(
        "some updates were not finite in a run or baseline, as when the model diverges; they count as invalid");
  };
  session_.train(round, argument, [&](const py::object& answer) {
    if (!has_sample_count(answer)) {
      read_update(answer);
      return;
    }
    read_update(py::object{answer[py::int_(0)]});
    count = number_in(py::object{answer[py::int_(1)]}, "the number of samples");
    if (!std::isfinite(*count) || *count < 0)
      throw py::value_error(fmt::format("the number of samples is {}; expected a finite number >= 0", *count));
  });
  return count;
}

// A call of `train` is one step, so the miner takes over the result of an exchange before it.
bool OwnWorkload::learn(const LocalWork& work, std::span<double> update) {
  const adversary::Behavior* const behavior = behavior_now(work.miner);
  if (work.shards.count == 0 || (behavior != nullptr && behavior->work_share() == 0)) return false;
  const std::span<const double> shared = shared_parameters();
  if (work.own != nullptr) work.own->take_over(work.own->parameters);
  const std::optional<double> count =
      call_train(work.miner, Caller::miner, work.own != nullptr ? work.own->parameters : shared, update);
  std::unique_lock lock{reporting_};
  if (count) reported_.resize(miner_count());
  if (!reported_.empty()) reported_[work.miner] = count;
  lock.unlock();
  if (std::isnan(update.front())) return true;  // The update is invalid, and the miner keeps its model.
  for (std::size_t i = 0; work.own != nullptr && i < update.size(); ++i)
    update[i] = (work.own->parameters[i] += update[i]) - shared[i];
  round_to_precision(update);
  return true;
}

void OwnWorkload::recompute(MinerIndex miner, protocol::ShardRange shards, std::span<double> update) const {
  if (shards.count == 0) {
    std::fill(update.begin(), update.end(), 0.0);
    return;
  }
  call_train(miner, Caller::auditor, shared_parameters(), update);
  round_to_precision(update);
  compress(update);
}

// A miner that does not train, and whose number of samples is 0 or unknown, claims the mean of the others.
std::optional<double> OwnWorkload::reported_samples(MinerIndex miner) const {
  if (reported_.empty()) return std::nullopt;
  if (reported_[miner]) return reported_[miner];
  const std::span<const protocol::ShardRange> held = shards_of_miners();
  const bool is_unknown = task_.samples.empty() && population_ != nullptr && population_->work_share(miner) == 0;
  if (held[miner].count > 0 && !is_unknown) return std::nullopt;
  double total = 0, counted = 0;
  for (std::size_t other = 0; other < held.size(); ++other) {
    if (!reported_[other] && (task_.samples.empty() || held[other].count == 0)) continue;
    total += reported_[other].value_or(samples(held[other]));
    ++counted;
  }
  return counted > 0 ? std::optional{total / counted} : std::nullopt;
}

protocol::Evaluation OwnWorkload::evaluate(const BlockRunner&) const {
  protocol::Evaluation result;
  session_.evaluate(next_step() - 1, shared_parameters(),
                    [&](const py::object& answer) { read_measures(answer, result); });
  result.parameter_norm = parameter_norm();
  return result;
}

void OwnWorkload::read_measures(const py::object& answer, protocol::Evaluation& result) const {
  if (!py::isinstance<py::dict>(answer))
    throw py::type_error(fmt::format("expected a dict of measures, got {}",
                                     py::str(py::type::handle_of(answer).attr("__name__")).cast<std::string>()));
  last_measures_.clear();
  std::map<std::string, std::string> name_of_column;
  for (const auto& [key, value] : answer.cast<py::dict>()) {
    const auto name = py::str(key).cast<std::string>();
    const bool is_of_training = session_.has_train_columns() ? name.starts_with("train_") : name == "train_loss";
    const std::string column = is_of_training || name.starts_with("test_") ? name : "test_" + name;
    if (const auto [first, is_new] = name_of_column.emplace(column, name); !is_new)
      throw py::value_error(
          fmt::format(R"("{}" and "{}" are both the column {}; rename one of them)", first->second, name, column));
    const double number = number_in(value, name);
    std::optional<double>* const measure = built_in_measure(column, result);
    if (measure == nullptr) {
      last_measures_.emplace_back(column, number);
      continue;
    }
    *measure = number;
  }
}

void OwnWorkload::record_metrics(Round round) {
  for (const auto& [column, number] : last_measures_) {
    const auto index = static_cast<std::size_t>(std::ranges::find(columns_, column) - columns_.begin());
    if (index == columns_.size()) columns_.push_back(column);
    measured_[round].resize(columns_.size(), kNotMeasured);
    measured_[round][index] = number;
  }
}

protocol::ResultTable OwnWorkload::results() const {
  if (columns_.empty()) return {};
  protocol::ResultTable table{.columns = {"round"}, .rows = Matrix{measured_.size(), 1 + columns_.size()}};
  table.columns.insert(table.columns.end(), columns_.begin(), columns_.end());
  std::ranges::fill(table.rows.data, kNotMeasured);
  std::size_t row = 0;
  for (const auto& [round, numbers] : measured_) {
    const std::span<double> cells = table.rows.row(row++);
    cells.front() = static_cast<double>(round);
    std::ranges::copy(numbers, cells.begin() + 1);
  }
  return table;
}

void OwnWorkload::serialize(Archive& archive) {
  UpdateWorkload::serialize(archive);
  archive(reported_, columns_, measured_, session_);
}

}  // namespace stakemine::python
