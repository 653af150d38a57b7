// SPDX-License-Identifier: Apache-2.0
#include "own_task.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "own_workload.hpp"
#include "strategies.hpp"

#include <algorithm>

#include <fmt/core.h>
#include <pybind11/numpy.h>
#include <pybind11/stl.h>

namespace stakemine::config {

// Only writing is needed: the options are read as those of the task "learning".
template <>
struct Codec<python::ObjectTraining> : Codec<Choice<learning::Training>> {
  static void read(python::ObjectTraining& out, const Value& value, const FieldOptions& options, Reader& reader) {
    Codec<Choice<learning::Training>>::read(out.method, value, options, reader);
  }
  static bool present(const python::ObjectTraining&) { return true; }
  static void write(const python::ObjectTraining& training, const FieldOptions&, JsonWriter& writer) {
    writer.begin_object();
    for (const std::string& key : training.keys) {
      const Field& field = *training.method.info().options->find(key);
      if (!field.present(training.method.options())) continue;
      writer.key(key);
      field.write(training.method.options(), writer);
    }
    writer.end_object();
  }
};

}  // namespace stakemine::config

namespace stakemine::python {

namespace py = pybind11;

namespace {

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
  static const auto described =
      config::Description<Options>("python_task", "An object in Python.")
          .field("training", &Options::training, "The miners of a round and the server's step.")
          .field("precision", &Options::precision, "The type of parameters and updates.")
          .field("evaluation", &Options::evaluation, "When the model is evaluated.");
  return described;
}

std::unique_ptr<protocol::Workload> OwnTask::build(const tasks::TaskRequest& request) {
  if (request.sharing.fragments > options_.parameters.size())
    throw UserError(
        fmt::format("/exchange/fragments: the model has only {} parameters; expected at most as many fragments",
                    options_.parameters.size()));
  return std::make_unique<OwnWorkload>(options_, request);
}

tasks::FinalModel OwnTask::final_model(std::span<const double> parameters, const BlockRunner&) const {
  tasks::FinalModel final;
  final.trained.emplace().model = model_named(options_.name);
  final.trained->parameters.assign(parameters.begin(), parameters.end());
  return final;
}

tasks::TaskNeeds OwnTask::needs() const {
  tasks::TaskNeeds needs{.data = {},
                         .update_bytes = sizeof(double) * static_cast<double>(options_.parameters.size()),
                         .most_updates = static_cast<double>(options_.miners)};
  if (const auto drawn = clients()) needs.clients = static_cast<double>(drawn->among(options_.miners));
  return needs;
}

config::Choice<tasks::Task> make_own_task(const py::dict& parts, const experiment::ExperimentConfig& config,
                                          Calls& calls) {
  const learning::LearningTaskConfig& given = *config.task.options_as<learning::LearningTaskConfig>();
  const std::uint64_t miners = config.miner_count();
  const auto parameters = py::reinterpret_borrow<py::array_t<double>>(parts["parameters"]);
  OwnTask::Options task{.code = {parts["code"].ptr(), &calls, "/task"},
                        .name = parts["name"].cast<std::string>(),
                        .parameters = {parameters.data(), static_cast<std::size_t>(parameters.size())},
                        .samples = parts["samples"].cast<std::vector<std::uint64_t>>(),
                        .flops = parts["flops"].cast<double>(),
                        .bytes = parts["bytes"].cast<std::optional<std::uint64_t>>(),
                        .miners = miners,
                        .training = {given.training, parts["training_keys"].cast<std::vector<std::string>>()},
                        .precision = given.precision,
                        .evaluation = given.evaluation};
  if (!task.samples.empty() && task.samples.size() != miners)
    throw UserError(fmt::format("/task: samples has {} numbers; expected one for each of the {} miners",
                                task.samples.size(), miners));
  if (!task.samples.empty() && std::ranges::all_of(task.samples, [](std::uint64_t own) { return own == 0; }))
    throw UserError("/task: samples are all 0; expected a miner with samples");
  return choose_outsider<OwnTask, tasks::Task>(task.name, task);
}

}  // namespace stakemine::python
