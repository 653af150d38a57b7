// SPDX-License-Identifier: Apache-2.0
#include "commands.hpp"

#include "stakemine/calc/calc.hpp"
#include "stakemine/figures.hpp"
#include "stakemine/report/catalog.hpp"
#include "stakemine/report/config_files.hpp"
#include "stakemine/report/folder_diff.hpp"
#include "stakemine/report/inspection.hpp"
#include "stakemine/report/prediction.hpp"
#include "stakemine/report/profile_job.hpp"
#include "stakemine/report/stored_page.hpp"
#include "stakemine/report/stress_job.hpp"

#include "config/table_format.hpp"
#include "input/json/json.hpp"
#include "input/table/table_reader.hpp"
#include "library_call.hpp"
#include "strategies.hpp"

#include <mutex>
#include <optional>
#include <sstream>

#include <pybind11/stl.h>

namespace stakemine::python {
namespace {

namespace py = pybind11;
using py::literals::operator""_a;  // NOLINT(misc-unused-using-decls): clang-tidy 16 does not see the uses of literals.
using Texts = std::vector<std::string>;

// \param request a stakemine._config.Request
report::ConfigInput input_of(const py::object& request) {
  report::ConfigInput input{.file = request.attr("file").cast<std::string>(),
                            .text = request.attr("text").cast<std::string>()};
  for (const std::string& change : request.attr("changes").cast<Texts>())
    input.overrides.push_back(config::Override::parse(change));
  return input;
}

py::dict inspect_tables(const Texts& files, const std::string& label, const std::string& miners, const Texts& format,
                        const std::string& kind, const Texts& columns) {
  report::InspectOptions options{.file = files.at(0),
                                 .label = label,
                                 .miners = miners,
                                 .format = config::parse_table_format(format),
                                 .more_files = {files.begin() + 1, files.end()},
                                 .kind = report::parse_file_kind(kind)};
  LibraryCall call;
  report::Inspection inspection;
  call.run([&] {
    for (const std::string& column : columns) report::state_column(options, column);
    inspection = report::inspect(options);
  });
  return call.with_notes(py::dict("config"_a = inspection.config,
                                  "description"_a = inspection.guess + inspection.description,
                                  "doubts"_a = inspection.proposal.doubts));
}

py::dict predict_table(const std::string& run, const std::string& file, const std::string& id, const Texts& format,
                       const std::string& date_order, std::optional<double> threshold) {
  const learning::NewRows rows{
      .file = file, .format = config::parse_table_format(format), .date_order = report::parse_date_order(date_order)};
  LibraryCall call;
  std::ostringstream csv;
  Texts classes;
  call.run([&] {
    const report::PredictionTable table = report::predict({.run = run, .rows = rows, .id = id, .threshold = threshold});
    report::write_predictions_csv(csv, table);
    classes = table.trained.classes;
    const std::string prefix = file + ": ";
    for (const std::string& note : table.notes) call.notify()(prefix + note);
  });
  return call.with_notes(py::dict("csv"_a = std::move(csv).str(), "classes"_a = classes));
}

py::dict diff_folders(const std::string& left, const std::string& right, bool finds_event) {
  LibraryCall call;
  std::ostringstream text;
  report::FolderDiff found;
  call.run([&] {
    found = report::diff({.left = left, .right = right, .finds_event = finds_event, .notify = call.notify()}, text,
                         call.stop());
  });
  py::list configs, metrics;
  for (const report::ConfigDifference& difference : found.configs)
    configs.append(
        py::make_tuple(difference.pointer, difference.values[0], difference.values[1], difference.changes_results));
  for (const report::MetricDifference& difference : found.metrics)
    metrics.append(py::make_tuple(difference.path, difference.left, difference.right, difference.relative()));
  return call.with_notes(py::dict("text"_a = text.str(), "differs"_a = found.differs, "configs"_a = configs,
                                  "metrics"_a = metrics, "first_round"_a = found.first_round,
                                  "first_event"_a = found.first_event, "tables"_a = found.tables));
}

py::dict write_page_of(const Texts& folders, const std::string& out, const std::string& figures) {
  std::optional<tools::FigureFolder> folder;
  if (!figures.empty()) folder.emplace(figures);
  LibraryCall call;
  std::filesystem::path page;
  call.run([&] {
    page = report::write_stored_page({.folders = folders,
                                      .out = out,
                                      .command_line = {"python"},
                                      .notify = call.notify(),
                                      .runs_scripts = folder.has_value()});
    if (folder) (void)folder->save(page, call.stop());
  });
  return call.with_notes(py::dict("page"_a = page.string()));
}

py::dict calculate(const std::string& topic, const std::string& request) {
  LibraryCall call;
  std::string response;
  call.run(
      [&] { response = config::to_json(tools::topic_named(topic).answer(config::parse_json(request, "request"))); });
  return call.with_notes(py::dict("response"_a = response));
}

py::dict validate_config(const py::object& request) {
  const report::ConfigInput input = input_of(request);
  LibraryCall call;
  call.run([&] { report::validate(input, call.notify()); });
  return call.with_notes({});
}

py::dict explain_config(const py::object& request) {
  const report::ConfigInput input = input_of(request);
  LibraryCall call;
  std::vector<config::Explanation> lines;
  call.run([&] { lines = report::explain(input); });
  py::list rows;
  for (const config::Explanation& line : lines)
    rows.append(py::make_tuple(line.pointer, line.value, line.given, line.text));
  return call.with_notes(py::dict("rows"_a = rows));
}

py::list members_of(const std::string& name) {
  py::list rows;
  for (const config::FamilyBase* family : report::families(name)) {
    for (std::size_t index = 0; index < family->size(); ++index) {
      const config::MemberInfo& member = family->info(index);
      rows.append(
          py::make_tuple(family->name(), member.name, member.summary, member.source == "—" ? "" : member.source));
    }
  }
  return rows;
}

py::list configs_beside(const std::string& installed) {
  py::list rows;
  for (const config::ShippedConfig& shipped : report::shipped_configs(config::shipped_folder(installed)))
    rows.append(py::make_tuple(shipped.name, shipped.description));
  return rows;
}

report::StressJobOptions stress_options_of(const py::dict& given) {
  return {.duration_s = given["duration"].cast<std::optional<double>>(),
          .messages = given["messages"].cast<std::optional<std::uint64_t>>(),
          .nodes = given["nodes"].cast<std::vector<std::uint64_t>>(),
          .threads = given["threads"].cast<std::vector<std::uint64_t>>(),
          .chaos_seed = given["chaos"].cast<std::optional<std::uint64_t>>(),
          .limits = given["fail_if"].cast<Texts>(),
          .out = given["out"].cast<std::optional<std::string>>(),
          .overwrite = given["force"].cast<bool>() ? report::Overwrite::replace : report::Overwrite::refuse,
          .command_line = {"python", "stress"},
          .repetitions = given["repetitions"].cast<std::uint64_t>()};
}

py::dict stress_engine(const py::object& request, const py::dict& given, const py::object& show) {
  report::ConfigInput input = input_of(request);
  LibraryCall call{request.attr("rules")};
  if (const py::dict functions = request.attr("functions"); !functions.empty()) {
    const auto network = std::make_shared<experiment::ExperimentConfig>(input.read_network());
    put_functions(*network, functions, call.calls());
    input = {.file = input.file, .network = network};
  }
  std::mutex mutex;  // guards the line
  std::string latest;
  report::StressJobOptions options = stress_options_of(given);
  options.notify = call.notify();
  options.progress = [&](const std::string& line) {
    const std::scoped_lock lock{mutex};
    latest = line;
  };
  const auto watch = [&] {
    const std::scoped_lock lock{mutex};
    if (!show.is_none() && !latest.empty()) show(latest);
  };
  report::StressJobResult done;
  const bool is_interrupt = call.run_until_stopped(
      [&] {
        done = report::StressJob{input, options}.run(call.stop());
      },
      watch);
  std::ostringstream summary, table, page;
  report::write_stress_json(summary, done.report);
  report::write_stress_csv(table, done.report);
  report::render_stress_page(page, done.report, done.config, done.manifest);
  return call.with_notes(py::dict("summary"_a = summary.str(), "table"_a = table.str(), "page"_a = page.str(),
                                  "is_interrupt"_a = is_interrupt));
}

// All calls of the work run on the caller's thread, without a switch between them.
py::dict profile_work(const py::object& request, const std::string& out) {
  LibraryCall call{request.attr("rules")};
  experiment::ExperimentConfig network = input_of(request).read_network();
  put_functions(network, request.attr("functions"), call.calls());
  report::Profile done;
  call.run([&] { call.calls().call_as_one("/task", 0, [&] { done = report::profile(network, {.out = out}); }); });
  for (const std::string& warning : done.warnings) call.notify()(warning);
  return call.with_notes(py::dict("costs"_a = done.costs));
}

}  // namespace

void bind_commands(py::module_& module) {
  module.def("inspect", &inspect_tables);
  module.def("predict", &predict_table);
  module.def("diff", &diff_folders);
  module.def("report", &write_page_of);
  module.def("calc", &calculate);
  module.def("validate", &validate_config);
  module.def("explain", &explain_config);
  module.def("members", &members_of);
  module.def("configs", &configs_beside);
  module.def("stress", &stress_engine);
  module.def("profile", &profile_work);
  module.def("schema", [](int kind) { return report::schema_text(static_cast<report::ConfigKind>(kind)); });
}

}  // namespace stakemine::python
