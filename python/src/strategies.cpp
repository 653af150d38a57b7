// SPDX-License-Identifier: Apache-2.0
#include "strategies.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/archive.hpp"
#include "stakemine/core/error.hpp"

#include "adversary/behavior/behaviors.hpp"
#include "array_source.hpp"
#include "arrays.hpp"
#include "config/interpreter.hpp"
#include "core/input_notes.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "learning/training/federated_averaging.hpp"
#include "learning/training/sequential_training.hpp"
#include "members.hpp"
#include "own_task.hpp"
#include "python_work.hpp"
#include "rule_session.hpp"
#include "torch_model.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <map>

#include <fmt/core.h>
#include <pybind11/stl.h>

namespace stakemine::python {

namespace py = pybind11;
using namespace py::literals;

namespace {

// The state of a function: two rows of numbers.
py::array_t<double> state_array(std::span<const double> numbers, std::size_t columns) {
  py::array_t<double> state = zeros(2, columns);
  std::copy_n(numbers.begin(), std::min(numbers.size(), 2 * columns), state.mutable_data());
  return state;
}

// Reads the state from the object that the function received, where it may have been changed or replaced.
void read_state(const py::object& call, std::span<double> out) {
  const Numbers state = array_in(call.attr("state"), out.size());
  if (static_cast<std::size_t>(state.size()) != out.size())
    throw py::value_error(fmt::format("expected a state of shape (2, {}), got {}", out.size() / 2,
                                      py::str(state.attr("shape")).cast<std::string>()));
  std::copy_n(state.data(), out.size(), out.begin());
}

// Empty if all numbers are 0, so that a function without a state takes no memory and no room in checkpoints.
std::vector<double> state_unless_zero(const py::object& call, std::size_t columns) {
  std::vector<double> numbers(2 * columns);
  read_state(call, numbers);
  if (std::ranges::all_of(numbers, [](double number) { return number == 0; })) return {};
  return numbers;
}

// The Memory of an aggregation has its state, which may be followed by a number of bytes and by these bytes.
void append_bytes(const std::string& bytes, std::size_t state_size, std::vector<double>& numbers) {
  if (bytes.empty()) return;
  numbers.resize(state_size + 2 + bytes.size() / sizeof(double));
  numbers[state_size] = static_cast<double>(bytes.size());
  std::memcpy(&numbers[state_size + 1], bytes.data(), bytes.size());
}

py::bytes appended_bytes(std::size_t state_size, const std::vector<double>& numbers) {
  if (numbers.size() <= state_size) return {};
  return {reinterpret_cast<const char*>(&numbers[state_size + 1]), static_cast<std::size_t>(numbers[state_size])};
}

class PythonAggregator final : public aggregation::Aggregator {
 public:
  using Options = RuleOptions;
  explicit PythonAggregator(const Options& options) : session_(options) {}

  /// Below 1, because the function may use the hostile weight.
  [[nodiscard]] double hostile_limit() const override { return std::nextafter(1.0, 0.0); }

 private:
  void do_aggregate(const Checked& updates, aggregation::Memory& memory, aggregation::Aggregate& out) const override {
    const std::size_t columns = out.result.size();
    session_.call(updates.round, [&](const py::handle session) {
      py::array_t<double> rows = zeros(updates.live.size(), columns);
      std::vector<double> weights;
      std::vector<MinerIndex> miners;
      updates.rows.visit([&](auto all) {
        double* to = rows.mutable_data();
        for (const std::size_t row : updates.live) to = std::ranges::copy(all.row(row), to).out;
      });
      for (const std::size_t row : updates.live) {
        weights.push_back(updates.weights[row]);
        miners.push_back(updates.senders.empty() ? static_cast<MinerIndex>(row) : updates.senders[row]);
      }
      const py::object call = make_call(
          updates.round, updates.random,
          py::dict("updates"_a = rows, "weights"_a = copy(weights), "parameters"_a = copy(updates.parameters),
                   "miners"_a = copy_integers(std::span<const MinerIndex>{miners}),
                   "byzantine_weight"_a = updates.hostile_weight, "state"_a = state_array(memory.numbers, columns)));
      const py::tuple both = session.attr("aggregate")(call, appended_bytes(2 * columns, memory.numbers));
      const py::object answer = both[0];
      if (answer.is_none()) {
        out.refusal = "the function returned None";
      } else {
        read_answer(answer, out.result);
      }
      memory.numbers = state_unless_zero(call, columns);
      append_bytes(both[1].cast<std::string>(), 2 * columns, memory.numbers);
    });
  }

  mutable RuleSession session_;
};

class PythonReward final : public incentive::RewardRule {
 public:
  using Options = RuleOptions;
  explicit PythonReward(const Options& options) : session_(options) {}

  [[nodiscard]] incentive::Evidence reads() const override { return incentive::Evidence::work; }
  void serialize_memory(Archive& archive) const override { archive(state_, session_); }

 private:
  std::uint64_t do_reward(std::uint64_t emission, const incentive::Contributions& from,
                          std::span<std::uint64_t> pay) const override {
    std::uint64_t unpaid = emission;
    session_.call(from.round, [&](const py::handle session) {
      constexpr double kMoneyPerToken = 1e9;
      std::vector<double> tokens(from.stake.begin(), from.stake.end());
      for (double& one : tokens) one = one * static_cast<double>(from.stake_unit) / kMoneyPerToken;
      const py::object call = make_call(
          from.round, KeyedRandom{from.seed, Purpose::reward_rule, 0, from.round},
          py::dict("work"_a = copy_integers(from.work), "shards"_a = copy(from.shards),
                   "stake"_a = copy_integers(from.stake),
                   "tokens"_a = copy(tokens), "emission"_a = emission, "state"_a = state_array(state_, pay.size())));
      const py::object answer = session(call);
      state_ = state_unless_zero(call, pay.size());
      std::vector<double> weights(pay.size());
      read_answer(answer, weights);
      const auto wrong = std::ranges::find_if(weights, [](double weight) { return weight < 0; });
      if (wrong != weights.end()) throw py::value_error(fmt::format("expected weights >= 0, got {}", *wrong));
      const py::array array = array_in(answer, pay.size());
      if (array.dtype().kind() == 'f') {
        unpaid = incentive::split(emission, weights, pay);
      } else {
        const py::array_t<std::uint64_t, py::array::c_style | py::array::forcecast> exact = array;
        unpaid = incentive::split(emission, std::span{exact.data(), pay.size()}, pay);
      }
    });
    return unpaid;
  }

  mutable RuleSession session_;
  mutable std::vector<double> state_;
};

class PythonBehavior final : public adversary::Behavior {
 public:
  using Options = RuleOptions;
  explicit PythonBehavior(const Options& options) : knowledge_(options.knowledge), session_(options) {}

  [[nodiscard]] adversary::Knowledge knowledge() const override { return adversary::known(knowledge_); }
  [[nodiscard]] bool all_send_the_same() const override { return false; }
  void serialize_memory(Archive& archive) const override { archive(states_, session_); }

 private:
  void do_forge(const adversary::HonestView& honest, adversary::Sender& sender,
                std::span<double> update) const override {
    const std::vector<double> nothing(update.size());
    const auto or_zeros = [&](std::span<const double> numbers) { return copy(numbers.empty() ? nothing : numbers); };
    session_.call(sender.round, [&](const py::handle session) {
      const ConstMatrix seen = honest.updates();
      py::array_t<double> visible = zeros(seen.rows, update.size());
      std::copy_n(seen.data, seen.rows * seen.columns, visible.mutable_data());
      std::vector<double>& state = states_[sender.miner];
      const py::object call = make_call(
          sender.round, sender.random,
          py::dict("update"_a = copy(update), "visible"_a = visible, "visible_weights"_a = copy(honest.weights()),
                   "visible_mean"_a = or_zeros(honest.mean()), "last_aggregate"_a = or_zeros(honest.last_aggregate()),
                   "miner"_a = sender.miner, "state"_a = state_array(state, update.size())));
      read_answer(session(call), update);
      state = state_unless_zero(call, update.size());
    });
  }

  adversary::VisibleUpdates knowledge_;
  mutable RuleSession session_;
  mutable std::map<MinerIndex, std::vector<double>> states_;
};

/// Federated averaging with a function in place of the miners' steps, of the coordinator's, or both.
class PythonTraining final : public learning::SequentialTraining {
 public:
  struct Options : learning::FederatedAveraging::Options {
    Function step, server;
    std::string server_name;
    static const config::ObjectDescription& description();
  };
  explicit PythonTraining(const Options& options) : inner_(options), step_(options.step), server_(options.server) {}

  [[nodiscard]] std::size_t state_size(std::size_t parameters) const override {
    return server_ ? 2 * parameters : inner_.state_size(parameters);
  }
  [[nodiscard]] std::size_t memory_size(std::size_t parameters) const override {
    return step_ ? 0 : inner_.memory_size(parameters);
  }
  [[nodiscard]] std::optional<std::uint64_t> steps_of_fastest() const override { return inner_.steps_of_fastest(); }
  [[nodiscard]] bool supports_own_models() const override { return !step_ && inner_.supports_own_models(); }
  [[nodiscard]] std::uint64_t step_count(std::uint64_t rows, std::optional<std::uint64_t> steps) const override {
    return inner_.step_count(rows, steps);
  }
  [[nodiscard]] std::optional<learning::ClientsPerRound> clients() const override { return inner_.clients(); }
  [[nodiscard]] double penalties_in_update(Round round) const override {
    return step_ ? 0 : inner_.penalties_in_update(round);
  }
  [[nodiscard]] std::optional<double> record_rate() const override {
    return step_ ? std::nullopt : inner_.record_rate();
  }
  [[nodiscard]] std::optional<std::uint64_t> private_steps() const override { return inner_.private_steps(); }
  [[nodiscard]] bool computes_in_order() const override { return static_cast<bool>(step_); }

 private:
  [[nodiscard]] std::size_t do_update_size(std::size_t parameters) const override { return parameters; }
  [[nodiscard]] double do_update_flops(const learning::Model& model, const learning::ModelShape& shape,
                                       std::uint64_t rows, std::optional<std::uint64_t> steps) const override {
    return inner_.update_flops(model, shape, rows, steps);
  }
  void do_compute_update(const learning::LocalTask& task, learning::ModelScratch& scratch,
                         std::span<double> result) const override;
  void do_server_step(const learning::ServerStep& step, std::span<double> parameters) const override {
    if (!server_) return inner_.server_step(step, parameters);
    server_.call(step.round, [&] {
      const py::object call = make_call(step.round, std::nullopt,
                                        py::dict("parameters"_a = copy(parameters), "move"_a = copy(step.aggregate),
                                                 "state"_a = state_array(step.state, parameters.size())));
      read_answer(server_.callable(call), parameters);
      read_state(call, step.state);
    });
  }

  learning::FederatedAveraging inner_;
  Function step_, server_;
};

/// An option of federated averaging. If the server optimiser is a function, its name is written.
class TrainingField final : public config::Field {
 public:
  explicit TrainingField(const config::Field& field)
      : Field(field.name(), field.text(), field.options()), field_(field) {}

  void read(void* object, const config::Value& value, config::Reader& reader) const override {
    field_.read(object, value, reader);
  }
  void write(const void* object, config::JsonWriter& writer) const override {
    const auto& options = *static_cast<const PythonTraining::Options*>(object);
    if (name() == "server_optimizer" && options.server) return writer.string(options.server_name);
    field_.write(static_cast<const learning::FederatedAveraging::Options*>(&options), writer);
  }
  [[nodiscard]] bool present(const void* object) const override { return field_.present(object); }
  [[nodiscard]] config::Value schema(config::SchemaBuilder& builder) const override { return field_.schema(builder); }
  [[nodiscard]] std::string type_text() const override { return field_.type_text(); }
  [[nodiscard]] const config::ObjectDescription* nested() const override { return field_.nested(); }
  [[nodiscard]] const config::FamilyBase* family() const override { return field_.family(); }
  void read_element(void* object, std::size_t index, const config::Value& value,
                    config::Reader& reader) const override {
    field_.read_element(object, index, value, reader);
  }
  [[nodiscard]] bool streamable() const override { return field_.streamable(); }
  bool swap_values(void* object, void* other) const override { return field_.swap_values(object, other); }

 private:
  const config::Field& field_;
};

class TrainingDescription final : public config::ObjectDescription {
 public:
  TrainingDescription() : ObjectDescription("python_training", "Federated averaging with Python functions.") {
    for (const auto& field : learning::FederatedAveraging::Options::description().fields())
      add(std::unique_ptr<config::Field>{new TrainingField(*field)});
  }
};

const config::ObjectDescription& PythonTraining::Options::description() {
  static const TrainingDescription described;
  return described;
}

void copy_rows(const learning::LabelledRows& rows, double* to) {
  const std::size_t columns = rows.features.columns;
  const auto copy_dense = [&](auto all) { std::copy_n(all.data, all.rows * columns, to); };
  if (!rows.is_sparse()) return rows.visit(copy_dense);
  rows.visit_sparse([&](auto all) {
    for (std::size_t row = 0; row < all.size(); ++row) {
      const auto stored = all.row(row);
      for (std::size_t i = 0; i < stored.columns.size(); ++i)
        to[row * columns + stored.columns[i]] = static_cast<double>(stored.values[i]);
    }
  });
}

void PythonTraining::do_compute_update(const learning::LocalTask& task, learning::ModelScratch& scratch,
                                       std::span<double> result) const {
  if (!step_) return inner_.compute_update(task, scratch, result);
  step_.call(task.round, [&] {
    // The function may keep `gradient`, but the rows are only here during the call.
    const auto current = std::make_shared<const learning::LocalTask*>(&task);
    const auto gradient = [current, &scratch](const Numbers& parameters) {
      if (*current == nullptr) throw py::value_error("gradient() only works during the call for which it was made");
      const learning::LocalTask& own = **current;
      if (parameters.ndim() != 1 || static_cast<std::size_t>(parameters.size()) != own.parameters.size())
        throw py::value_error(fmt::format("expected {} parameters", own.parameters.size()));
      py::array_t<double> sum = vector_array<double>(own.parameters.size());
      const std::span<const double> at{parameters.data(), own.parameters.size()};
      const std::span<double> out{sum.mutable_data(), at.size()};
      own.model.gradient_sum(own.shape, at, own.rows, scratch, out);
      const double part = 1 / own.rows.total_weight();
      for (double& number : out) number *= part;
      own.model.add_penalty_gradient(own.shape, at, out);
      return sum;
    };
    py::array_t<double> features = zeros(task.rows.size(), task.shape.features);
    copy_rows(task.rows, features.mutable_data());
    const py::object labels =
        task.rows.labels.empty() ? py::object{copy(task.rows.targets)} : py::object{copy_integers(task.rows.labels)};
    const auto end_call = [](const learning::LocalTask** held) { *held = nullptr; };
    const std::unique_ptr<const learning::LocalTask*, decltype(end_call)> ending{current.get(), end_call};
    read_answer(step_.callable(make_call(
                    task.round, task.random,
                    py::dict("parameters"_a = copy(task.parameters), "features"_a = features, "labels"_a = labels,
                             "gradient"_a = py::cpp_function(gradient), "miner"_a = task.miner))),
                result);
  });
}

void replace_options(config::Choice<tasks::Task>& task, learning::LearningTaskConfig options) {
  task = task.with_options(std::make_shared<learning::LearningTaskConfig>(std::move(options)));
}

void put_model_and_data(config::Choice<tasks::Task>& task, const Function& model, const Function& data) {
  const auto* const given = task.options_as<learning::LearningTaskConfig>();
  if (given == nullptr) throw UserError(fmt::format("{}: needs the task \"learning\"", (model ? model : data).place));
  learning::LearningTaskConfig changed = *given;
  if (model && given->start_from) model.callable.attr("start_from")(given->start_from->file.path);
  if (model) changed.model = make_torch_model(model.callable, *model.calls);
  if (data) changed.data = make_array_source(data.callable);
  replace_options(task, std::move(changed));
}

// Keeps the task's data and model, and replaces parts of its training.
void put_training(config::Choice<tasks::Task>& task, const Function& step, const Function& server) {
  const auto* const given = task.options_as<learning::LearningTaskConfig>();
  const auto* const averaging =
      given == nullptr ? nullptr : given->training.options_as<learning::FederatedAveraging::Options>();
  if (averaging == nullptr)
    throw UserError(
        fmt::format("{}: needs the task \"learning\" with the training \"federated_averaging\"", server.place));
  give_each_run_fresh_memory();
  PythonTraining::Options options;
  static_cast<learning::FederatedAveraging::Options&>(options) = *averaging;
  options.step = step;
  options.server = server;
  if (server) options.server_name = name_of(server.callable);
  learning::LearningTaskConfig changed = *given;
  changed.training = choose_outsider<PythonTraining, learning::Training>(
      step ? name_of(step.callable) : given->training.name(), std::move(options));
  replace_options(task, std::move(changed));
}

// Calls a method of the Memory of `_state/memory.py`, which returns warnings.
void tell_memory(const char* event, const std::vector<Function>& functions) {
  const py::gil_scoped_acquire locked;
  Calls& calls = *functions.front().calls;
  calls.perform([&] {
    const py::dict by_place;
    for (const Function& function : functions) by_place[function.place.c_str()] = function.callable;
    const py::object warnings = calls.rules().attr("memory").attr(event)(by_place);
    for (const auto& [place, warning] : warnings.cast<std::vector<std::pair<std::string, std::string>>>())
      warn_of_input(place, warning);
  });
}

std::shared_ptr<void> begin_run(const config::UnlistedChoices& choices) {
  std::vector<Function> functions;
  for (const auto& [pointer, choice] : choices) {
    if (*choice.member->options_type == typeid(RuleOptions))
      functions.emplace_back(static_cast<const RuleOptions*>(choice.options.get())->rule).place = pointer;
    if (*choice.member->options_type != typeid(PythonTraining::Options)) continue;
    const auto& training = *static_cast<const PythonTraining::Options*>(choice.options.get());
    for (const Function& part : {training.step, training.server})
      if (part) functions.push_back(part);
  }
  if (functions.empty()) return nullptr;
  auto alone = functions.front().calls->wait_for_other_runs();
  tell_memory("begin_run", functions);
  return {nullptr, [functions, held = std::move(alone)](void*) { tell_memory("end_run", functions); }};
}

}  // namespace

config::Member<aggregation::Aggregator> aggregation_row() {
  return config::member<PythonAggregator, aggregation::Aggregator>("", "", "");
}

config::Member<incentive::RewardRule> reward_row() {
  return config::member<PythonReward, incentive::RewardRule>("", "", "");
}

config::Member<adversary::Behavior> behavior_row() {
  return config::member<PythonBehavior, adversary::Behavior>("", "", "");
}

void give_each_run_fresh_memory() {
  config::interpreter().begin_run = &begin_run;
}

py::object make_call(Round round, std::optional<KeyedRandom> random, const py::dict& fields) {
  if (random) {
    const std::uint64_t low = random->bits();
    fields["_key"] = py::make_tuple(low, random->bits());
  }
  // An initialiser with the import would have a lock, for which a thread could wait while it holds the interpreter's.
  static PyObject* type = nullptr;
  if (type == nullptr) type = py::object{py::module_::import("stakemine._call").attr("Call")}.release().ptr();
  return py::handle{type}("round"_a = round, **fields);
}

experiment::ExperimentConfig read_request(const std::string& text, const std::string& file,
                                          const std::vector<std::string>& changes, experiment::SectionCheck check) {
  std::vector<config::Override> overrides;
  for (const std::string& change : changes) overrides.push_back(config::Override::parse(change));
  return text.empty() ? experiment::read_config(file, overrides, check)
                      : experiment::read_config_text(text, file, ".", overrides, check);
}

experiment::SectionCheck section_check_for(const py::dict& functions) {
  return functions.contains("/task") ? experiment::SectionCheck::by_caller : experiment::SectionCheck::by_reader;
}

void put_functions(experiment::ExperimentConfig& config, const py::dict& functions, Calls& calls) {
  if (functions.empty()) return;
  const auto at = [&](const std::string& place) {
    return functions.contains(place.c_str()) ? Function{functions[place.c_str()].ptr(), &calls, place} : Function{};
  };
  if (const Function rule = at("/aggregation")) {
    config.aggregation.rule = choose_aggregation(rule);  // A FlowerTask has brought it.
    config.aggregation.assume_hostile_share(config.miner_count());
  }
  const Function model = at("/task/model"), data = at("/task/data");
  if (model) {
    model.callable.attr("is_private") = config.privacy.has_value();
    model.callable.attr("protects_records") = config.privacy && config.privacy->unit == privacy::Unit::record;
  }
  if (model || data) put_model_and_data(config.task, model, data);
  const Function step = at("/task/training"), server = at("/task/training/server_optimizer");
  if (step || server) put_training(config.task, step, server);
  if (const Function task = at("/task"))
    config.task = make_own_task(py::reinterpret_borrow<py::dict>(task.callable), config, calls);
  if (const Function work = at("/task/work")) put_work(config.task, work);
  experiment::check_lists(config);
  experiment::mark_as_checked(config);
}

}  // namespace stakemine::python
