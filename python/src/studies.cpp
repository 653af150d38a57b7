// SPDX-License-Identifier: Apache-2.0
// Binds the jobs of the studies.
#include "stakemine/core/error.hpp"
#include "stakemine/report/incentives_job.hpp"
#include "stakemine/report/plan_job.hpp"
#include "stakemine/report/scale_job.hpp"
#include "stakemine/report/sizing_job.hpp"
#include "stakemine/report/stored_page.hpp"
#include "stakemine/report/sweep_job.hpp"
#include "stakemine/report/whatif_job.hpp"

#include "config/json_file.hpp"
#include "experiment/config/old_formats.hpp"
#include "input/json/json.hpp"
#include "report/answer/goal.hpp"
#include "study_call.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace stakemine::python {
namespace {

namespace py = pybind11;
using Strings = std::vector<std::string>;
using Grid = std::vector<std::tuple<std::string, std::string, Strings, Strings>>;  // name, pointer, values, labels

std::vector<config::Override> overrides_in(const py::handle& changes) {
  std::vector<config::Override> overrides;
  for (const std::string& change : changes.cast<Strings>()) overrides.push_back(config::Override::parse(change));
  return overrides;
}

std::vector<config::Value> values_at(const std::string& pointer, const Strings& texts) {
  const std::string prefix = pointer + "=";
  std::vector<config::Value> values;
  values.reserve(texts.size());
  for (const std::string& text : texts) values.push_back(config::Override::parse(prefix + text).value);
  return values;
}

// Each run gets Python objects of its own, such as the working copy of a module. Its thread keeps them alive.
// The result takes the argument of `request_of`, which names the cell.
auto maker_of_cells(StudyCall& call, py::handle request_of) {
  return [&call, request_of](const auto& cell) {
    const auto release = [](const py::object* request) {
      const py::gil_scoped_acquire locked;
      delete request;
    };
    thread_local std::shared_ptr<const py::object> latest;
    latest.reset();
    {
      const py::gil_scoped_acquire locked;
      latest.reset(new py::object{request_of(cell)}, release);
    }
    experiment::ExperimentConfig config = call.config_of(*latest);
    config.runtime.threads = 1;
    return config;
  };
}

// \param functions by name; each takes the parts of a run. They must outlive the figures.
std::vector<study::OwnFigure> figures_in(const py::dict& functions, StudyCall& call) {
  std::vector<study::OwnFigure> figures;
  for (const auto& [key, callable] : functions) {
    const auto name = key.cast<std::string>();
    const Function function{callable, &call.calls(), "/metrics/" + name};
    figures.emplace_back(
        name, [function](const experiment::RunResult& result, const experiment::ExperimentConfig& config) {
          std::optional<double> value;
          function.call(result.summary.rounds,
                        [&] { value = function.callable(parts_of_run(result, config)).cast<std::optional<double>>(); });
          return value;
        });
  }
  return figures;
}

std::optional<double> share_of_runs_in(const py::dict& question) {
  if (question["in_runs"].is_none()) return std::nullopt;
  return report::read_share_of_runs(question["in_runs"].cast<std::string>(), "in_runs");
}

report::SweepOptions sweep_options_in(const py::dict& sweep, StudyCall& call) {
  report::SweepOptions how;
  how.figures = figures_in(sweep["figures"], call);
  how.threads = sweep["threads"].cast<std::optional<std::uint32_t>>().value_or(0);
  if (!sweep["part"].is_none()) how.part = study::Part::parse(sweep["part"].cast<std::string>());
  return how;
}

py::dict sweep_file(const py::dict& given, const py::dict& sweep) {
  const auto file = sweep["file"].cast<std::string>();
  if (!study::is_sweep_file(file)) {
    (void)config::parse_json_file(file);
    throw UserError(file + ": /base: is missing; expected a sweep file, or else axes as the second argument");
  }
  const std::vector<config::Override> overrides = overrides_in(sweep["changes"]);
  StudyCall call{given};
  const report::SweepOptions how = sweep_options_in(sweep, call);
  return call.run([&] {
    return report::SweepJob{study::read_sweep_config(file, overrides), how, call.options()}.run(call.stop());
  });
}

py::dict plan_file(const py::dict& given, const py::dict& plan) {
  const auto file = plan["file"].cast<std::string>();
  if (!study::is_sweep_file(file)) {
    (void)config::parse_json_file(file);
    throw UserError(file + ": /base: is missing; expected a sweep file, or else require with least or most");
  }
  const std::vector<config::Override> overrides = overrides_in(plan["changes"]);
  StudyCall call{given};
  const report::SizingOptions how{.threads = plan["threads"].cast<std::optional<std::uint32_t>>().value_or(0),
                                  .figures = figures_in(plan["figures"], call)};
  return call.run([&] {
    return report::SizingJob{study::read_sweep_config(file, overrides), how, call.options()}.run(call.stop());
  });
}

// \param request_of returns the Request of a cell; None if no cell has Python objects.
py::dict sweep_axes(const py::dict& given, const py::dict& sweep, const py::object& request_of,
                    const Strings& own_columns) {
  study::SweepConfig definition;
  definition.file = "sweep";
  definition.base.path = sweep["file"].cast<std::string>();
  definition.set.list = overrides_in(sweep["changes"]);
  definition.repetitions = sweep["seeds"].cast<std::uint64_t>();
  definition.target = sweep["target"].cast<std::optional<double>>();
  for (const std::string& field : sweep["metrics"].cast<Strings>()) definition.metrics.emplace_back().field = field;
  definition.require = sweep["require"].cast<std::optional<Strings>>();
  definition.in_runs = share_of_runs_in(sweep);
  definition.least = sweep["least"].cast<std::optional<std::string>>();
  definition.new_seeds = sweep["new_seeds"].cast<std::optional<bool>>();
  definition.most = sweep["most"].cast<std::optional<std::string>>();
  for (const auto& [name, pointer, values, labels] : sweep["axes"].cast<Grid>()) {
    config::AxisConfig& axis = definition.axes.emplace_back();
    axis.name = name;
    axis.pointer = pointer;
    axis.values = values_at(pointer, values);
    axis.labels = labels;
  }
  StudyCall call{given};
  report::SweepOptions how = sweep_options_in(sweep, call);
  if (definition.base.path.empty()) how.base = config::parse_json(sweep["text"].cast<std::string>(), "");
  how.own_columns = own_columns;
  if (!call.options().out) how.failures = study::StudyOptions::Failures::rethrow;
  if (!request_of.is_none()) how.make_cell = maker_of_cells(call, request_of);
  if (sweep["has_objects"].cast<bool>()) {
    if (sweep["threads"].is_none()) how.threads = 1;  // The functions may share a model or other state.
    if (how.threads != 1) call.calls().allow_concurrent_calls();
  }
  return call.run([&] { return report::SweepJob{definition, how, call.options()}.run(call.stop()); });
}

py::dict scale_network(const py::dict& given, const py::object& request, const std::vector<std::uint64_t>& nodes,
                       const std::vector<std::uint32_t>& threads, std::optional<std::uint64_t> repetitions,
                       std::optional<double> target, bool advice, const Strings& metrics, const py::dict& figures,
                       std::optional<std::uint64_t> miniature, std::optional<std::uint64_t> budget) {
  StudyCall call{given};
  const study::ScaleOptions options{.nodes = nodes,
                                    .threads = threads,
                                    .repetitions = repetitions,
                                    .target_accuracy = target,
                                    .seeks_advice = advice,
                                    .metrics = metrics,
                                    .figures = figures_in(figures, call),
                                    .miniature = miniature,
                                    .budget = budget};
  return call.run([&] { return report::ScaleJob{call.config_of(request), options, call.options()}.run(call.stop()); });
}

// \param request_of returns the Request with a value of the field, which it gets as JSON; None without Python objects.
py::dict plan_network(const py::dict& given, const py::object& request, const py::dict& plan,
                      const py::object& request_of) {
  const auto pointer = plan["pointer"].cast<std::string>();
  const std::vector<config::Value> ends = values_at("/end", plan["ends"].cast<Strings>());
  report::PlanQuestion question{
      .network = {.file = request.attr("file").cast<std::string>(),
                  .text = request.attr("text").cast<std::string>(),
                  .overrides = overrides_in(request.attr("changes"))},
      .range = {.goal = plan["is_least"].cast<bool>() ? study::PlanGoal::least : study::PlanGoal::most,
                .pointer = pointer,
                .from = ends.at(0),
                .to = ends.at(1)},
      .require = plan["require"].cast<std::string>(),
      .seeds = plan["seeds"].cast<std::uint64_t>(),
      .threads = plan["threads"].cast<std::optional<std::uint32_t>>(),
      .also_require = plan["also_require"].cast<Strings>(),
      .in_runs = share_of_runs_in(plan)};
  StudyCall call{given};
  question.figures = figures_in(plan["figures"], call);
  if (!request_of.is_none()) {
    question.make_config = [make = maker_of_cells(call, request_of)](const config::Value& value) {
      return make(config::to_json(value));
    };
  }
  if (py::len(request.attr("objects")) > 0) {
    if (!question.threads) question.threads = 1;  // The functions may share a model or other state.
    if (question.threads != 1U) call.calls().allow_concurrent_calls();
  }
  return call.run([&] { return report::PlanJob{question, call.options()}.run(call.stop()); });
}

py::dict test_incentives(const py::dict& given, const py::object& request, std::optional<std::uint32_t> threads) {
  StudyCall call{given};
  return call.run([&] {
    return report::IncentivesJob{call.config_of(request), threads, call.options()}.run(call.stop());
  });
}

py::dict ask_what_if(const py::dict& given, const py::object& request,
                     const std::vector<std::pair<std::string, Strings>>& controls, double target, std::uint64_t seeds) {
  report::WhatIfQuestion question;
  question.file = request.attr("file").cast<std::string>();
  question.config = question.file.empty() ? config::parse_json(request.attr("text").cast<std::string>(), "")
                                          : experiment::parse_config_file(question.file);
  for (const config::Override& change : overrides_in(request.attr("changes")))
    config::apply_override(question.config, change);
  for (const auto& [pointer, values] : controls) question.controls.push_back({pointer, values_at(pointer, values)});
  question.target_accuracy = target;
  question.seeds = seeds;
  StudyCall call{given};
  return call.run([&] { return report::WhatIfJob{question, call.options()}.run(call.stop()); });
}

py::dict read_journal(const std::string& folder) {
  LibraryCall call;
  report::FileTexts files;
  call.run([&] { files = report::files_from_journal(folder, call.notify()); });
  const py::dict made;
  made["files"] = files;
  return call.with_notes(made);
}

}  // namespace

void bind_studies(py::module_& module) {
  module.def("sweep_file", &sweep_file);
  module.def("sweep_axes", &sweep_axes);
  module.def("scale", &scale_network);
  module.def("plan", &plan_network);
  module.def("plan_file", &plan_file);
  module.def("incentives", &test_incentives);
  module.def("whatif", &ask_what_if);
  module.def("read_journal", &read_journal);
  module.def("usual_metrics", &report::usual_metrics);
}

}  // namespace stakemine::python
