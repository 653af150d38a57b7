// SPDX-License-Identifier: Apache-2.0
#include "own_task.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/tree_sum.hpp"

#include "arrays.hpp"
#include "strategies.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>
#include <pybind11/stl.h>

namespace stakemine::python {

namespace py = pybind11;
using namespace py::literals;

namespace {

class OwnWorkload final : public protocol::Workload {
 public:
  OwnWorkload(const OwnTask::Options& task, const tasks::TaskRequest& request)
      : task_(task), seed_(request.seed), parameters_(task.parameters.begin(), task.parameters.end()) {
    for (MinerIndex miner = 0; miner < request.miners; ++miner) {
      held_.push_back({shards_, task_.samples[miner]});
      shards_ += task_.samples[miner];
    }
  }

  [[nodiscard]] std::span<const protocol::ShardRange> shards_of_miners() const override { return held_; }
  [[nodiscard]] std::uint64_t shards() const override { return shards_; }
  [[nodiscard]] std::uint64_t assignment_bytes(protocol::ShardRange) const override { return task_.bytes; }
  [[nodiscard]] std::uint64_t update_message_bytes() const override { return task_.bytes; }
  void begin_round(Round round, const protocol::WorkPlan&) override { begun_ = round; }
  [[nodiscard]] double samples(protocol::ShardRange shards) const override { return static_cast<double>(shards.count); }
  [[nodiscard]] double flops(MinerIndex, protocol::ShardRange shards) const override {
    return task_.flops * samples(shards);
  }
  [[nodiscard]] std::size_t update_size() const override { return parameters_.size(); }
  [[nodiscard]] bool computes_in_order() const override { return true; }

  void compute(MinerIndex miner, protocol::ShardRange shards, std::span<double> update) override {
    if (shards.count == 0) {
      std::ranges::fill(update, 0.0);
      return;
    }
    task_.train.call(begun_, [&] {
      const KeyedRandom random{seed_, Purpose::shard_shuffle, miner + 1U, begun_};
      read_answer(task_.train.callable(
                      make_call(begun_, random, py::dict("parameters"_a = copy(parameters_), "miner"_a = miner))),
                  update);
    });
  }

  void apply(std::span<const double> aggregate) override {
    for (std::size_t i = 0; i < parameters_.size(); ++i) parameters_[i] += aggregate[i];
  }

  [[nodiscard]] protocol::Evaluation evaluate(const BlockRunner&) const override {
    protocol::Evaluation result;
    task_.evaluate.call(begun_, [&] { read_measures(task_.evaluate.callable(copy(parameters_)), result); });
    result.parameter_norm =
        std::sqrt(tree_sum_of(parameters_.size(), [this](std::size_t i) { return parameters_[i] * parameters_[i]; }));
    return result;
  }

  [[nodiscard]] std::span<const double> parameters() const override { return parameters_; }
  void serialize(Archive& archive) override { archive(parameters_, begun_); }

 private:
  static void read_measures(const py::object& answer, protocol::Evaluation& result) {
    if (!py::isinstance<py::dict>(answer))
      throw py::type_error(fmt::format("expected a dict of measures, got {}",
                                       py::str(py::type::handle_of(answer).attr("__name__")).cast<std::string>()));
    for (const auto& [key, value] : answer.cast<py::dict>()) {
      const auto name = py::str(key).cast<std::string>();
      std::optional<double>* const measure = name == "train_loss"      ? &result.train_loss
                                             : name == "test_loss"     ? &result.test_loss
                                             : name == "test_accuracy" ? &result.test_accuracy
                                             : name == "test_rmse"     ? &result.test_rmse
                                                                       : nullptr;
      if (measure == nullptr)
        throw py::value_error(
            fmt::format("\"{}\" is no measure; expected train_loss, test_loss, test_accuracy or test_rmse", name));
      *measure = py::float_(py::reinterpret_borrow<py::object>(value)).cast<double>();
      if (!std::isfinite(**measure))
        throw py::value_error(fmt::format("{} is {}; expected a finite number", name, **measure));
    }
  }

  const OwnTask::Options& task_;
  std::uint64_t seed_;
  std::vector<double> parameters_;
  std::vector<protocol::ShardRange> held_;
  std::uint64_t shards_ = 0;
  Round begun_ = 1;
};

// The simulator cannot change the rows that the object trains on, and gives all miners the same parameters.
void refuse_what_needs_a_model(const experiment::ExperimentConfig& config) {
  constexpr std::string_view kRemedy = "give the task \"learning\" a stakemine.TorchModel and stakemine.Arrays instead";
  std::vector<std::string> errors;
  for (std::size_t index = 0; index < config.miners.size(); ++index)
    if (const auto& group = config.miners[index]; group.nodes() > 0 && !group.behavior.make()->computes_honestly())
      errors.push_back(
          fmt::format("/miners/{}/behavior: \"{}\" changes the rows that a miner trains on, but a task "
                      "object keeps its rows to itself; {}",
                      index, group.behavior.name(), kRemedy));
  if (config.exchange.pattern.name() == "gossip")
    errors.push_back(fmt::format(
        "/exchange/type: \"gossip\" needs a model for each miner, but a task object has one for all; {}", kRemedy));
  if (!errors.empty()) throw UserError(std::move(errors));
}

// Gives model.json the object's name. Only the object can compute anything with the parameters.
config::Choice<learning::Model> model_named(const std::string& name) {
  const auto row = std::make_shared<config::Member<learning::Model>>();
  row->info = {.name = name,
               .summary = {},
               .source = {},
               .options = &config::NoOptions::description(),
               .options_type = &typeid(config::NoOptions)};
  row->make = [](const void*) -> std::unique_ptr<learning::Model> {
    throw UserError("/task: the model of a task object exists only in Python");
  };
  return {*row, row};
}

}  // namespace

const config::ObjectDescription& OwnTask::Options::description() {
  static const auto described = config::Description<Options>("python_task", "An object in Python.");
  return described;
}

std::unique_ptr<protocol::Workload> OwnTask::build(const tasks::TaskRequest& request) {
  return std::make_unique<OwnWorkload>(options_, request);
}

tasks::FinalModel OwnTask::final_model(std::span<const double> parameters, const BlockRunner&) const {
  tasks::FinalModel final;
  final.trained.emplace().model = model_named(options_.name);
  final.trained->parameters.assign(parameters.begin(), parameters.end());
  return final;
}

tasks::TaskNeeds OwnTask::needs() const {
  return {.data = {},
          .update_bytes = sizeof(double) * static_cast<double>(options_.parameters.size()),
          .most_updates = static_cast<double>(options_.samples.size())};
}

config::Choice<tasks::Task> make_own_task(const py::dict& parts, const experiment::ExperimentConfig& config,
                                          Calls& calls) {
  refuse_what_needs_a_model(config);
  const std::uint64_t miners = config.miner_count();
  const auto parameters = py::reinterpret_borrow<py::array_t<double>>(parts["parameters"]);
  OwnTask::Options task{.train = {parts["train"].ptr(), &calls, "/task, train"},
                        .evaluate = {parts["evaluate"].ptr(), &calls, "/task, evaluate"},
                        .name = parts["name"].cast<std::string>(),
                        .parameters = {parameters.data(), static_cast<std::size_t>(parameters.size())},
                        .samples = parts["samples"].cast<std::vector<std::uint64_t>>(),
                        .flops = parts["flops"].cast<double>(),
                        .bytes = parts["bytes"].cast<std::uint64_t>()};
  if (task.samples.empty()) task.samples.assign(miners, 1);
  if (task.samples.size() != miners)
    throw UserError(fmt::format("/task: samples has {} numbers; expected one for each of the {} miners",
                                task.samples.size(), miners));
  if (std::ranges::all_of(task.samples, [](std::uint64_t own) { return own == 0; }))
    throw UserError("/task: samples are all 0; expected a miner with samples");
  return choose_outsider<OwnTask, tasks::Task>(task.name, task);
}

}  // namespace stakemine::python
