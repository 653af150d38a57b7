// SPDX-License-Identifier: Apache-2.0
/// The compiled half of the Python module. `stakemine/_run.py` and its neighbours are its only users.
#include "stakemine/aggregation/config.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/protocol/round_history.hpp"
#include "stakemine/report/run_job.hpp"
#include "stakemine/statistics/statistics.hpp"
#include "stakemine/study/study.hpp"

#include "arrays.hpp"
#include "calls.hpp"
#include "commands.hpp"
#include "core/input_notes.hpp"
#include "core/interruption.hpp"
#include "core/normal_path.hpp"
#include "core/printable.hpp"
#include "core/tree_sum.hpp"
#include "experiment/config/old_formats.hpp"
#include "input/json/json.hpp"
#include "members.hpp"
#include "python_work.hpp"
#include "report/page_data/page.hpp"
#include "report/store/stored_files.hpp"
#include "report/store/tables.hpp"
#include "strategies.hpp"
#include "study_call.hpp"
#include "torch_jobs.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <sstream>

#include <fmt/core.h>
#include <pybind11/stl.h>

namespace stakemine::python {
namespace {

namespace py = pybind11;
using namespace py::literals;

/// Follows a run: tells `on_round` of each finished round, and `show` now and then how far it is.
class Watcher final : public experiment::ProgressObserver {
 public:
  Watcher(const py::object& on_round, const py::object& show, Calls& calls)
      : on_round_{on_round.is_none() ? nullptr : on_round.ptr(), &calls, "on_round"}, show_(show) {}

  void round_finished(const protocol::RoundRecord& record) override {
    {
      const std::scoped_lock lock{mutex_};
      latest_ = {record.round, record["virtual_time_s"].value_or(0)};
    }
    if (!on_round_ || is_comparison_) return;
    try {
      call_on_round(record);
    } catch (const Interrupted&) {  // The run has been asked to stop, but this round is complete and is kept.
    }
  }
  void comparison_begins(const std::string& what, std::uint64_t, std::uint64_t) override {
    const std::scoped_lock lock{mutex_};
    is_comparison_ = true;
    comparison_ = what;
  }

  /// On the calling thread.
  void show() {
    if (show_.is_none()) return;
    const std::scoped_lock lock{mutex_};
    show_(latest_.first, latest_.second, comparison_);
  }

 private:
  void call_on_round(const protocol::RoundRecord& record) {
    on_round_.call(record.round, [&] {
      py::dict fields{"digest"_a = record.digest};
      for (std::size_t i = 0; i < protocol::round_metrics().size(); ++i)
        fields[py::str(std::string{protocol::round_metrics()[i].name})] = record.metrics.at(i);
      try {
        on_round_.callable(make_call(record.round, std::nullopt, fields));
      } catch (const py::error_already_set& error) {
        if (!error.matches(PyExc_StopIteration)) throw;
        on_round_.calls->request_stop();
      }
    });
  }

  Function on_round_;
  const py::object& show_;
  std::mutex mutex_;  // guards what show() reads
  std::pair<Round, double> latest_;
  std::string comparison_;
  bool is_comparison_ = false;
};

template <class T>
py::object view_of(std::span<const T> values, const py::capsule& owner) {
  // Integers are below 2^63, and data frames compute with signed ones.
  using Number = typename std::conditional_t<std::is_integral_v<T>, std::make_signed<T>, std::type_identity<T>>::type;
  // Only Python uses the memory from here on, so a user may write into it.
  return vector_array(values.size(), reinterpret_cast<const Number*>(values.data()), owner);
}

template <class Write>
std::string text_of(const Write& write) {
  std::ostringstream out;
  write(out);
  return std::move(out).str();
}

bool is_table_of_rounds(const protocol::ResultTable& results) {
  return !results.columns.empty() && results.columns.front() == "round";
}

// Returns a function that makes the page. Many rounds take more memory than their page, which is then made at once.
py::cpp_function page_of(const std::shared_ptr<experiment::RunResult>& result, const py::str& config) {
  constexpr std::size_t kMostKeptRounds = 20'000;
  const auto render = [result, config] { return report::render_report(*result, config.cast<std::string>()); };
  if (result->rounds.size() <= kMostKeptRounds) return py::cpp_function{render};
  const std::string page = render();
  result->rounds = std::vector<experiment::RoundRecord>{};
  return py::cpp_function{[page] { return page; }};
}

py::dict describe(report::RunJobResult&& job, const experiment::ExperimentConfig& config) {
  const auto kept = std::make_shared<experiment::RunResult>(std::move(job.result));
  const py::capsule owner{new std::shared_ptr{kept},
                          [](void* held) { delete static_cast<std::shared_ptr<experiment::RunResult>*>(held); }};
  if (kept->work) kept->parameters.clear();  // They are only a hash of the state.
  py::dict made{"directory"_a = job.directory.string(),
                "was_complete"_a = job.was_complete,
                "config"_a = experiment::resolved_text(config),
                "summary"_a = text_of([&](auto& out) { report::write_summary_json(out, kept->summary); }),
                "rounds"_a = text_of([&](auto& out) { report::write_rounds_csv(out, kept->rounds); }),
                "waits"_a = text_of([&](auto& out) { report::write_waits_csv(out, *kept); }),
                "validators"_a = text_of([&](auto& out) { report::write_validators_csv(out, kept->validators); }),
                "parameters"_a = view_of(std::span<const double>{kept->parameters}, owner)};
  made["parameters"].attr("setflags")("write"_a = false);
  made["state"] = state_of_work(*kept);
  kept->work.reset();
  if (kept->history) made["history"] = text_of(std::exchange(kept->history, nullptr));
  made["results"] = is_table_of_rounds(kept->results)
                        ? text_of([&](auto& out) { report::write_results_csv(out, kept->results); })
                        : "";
  const experiment::MinerTable& miners = kept->miners;
  if (miners.holders.empty()) {
    py::dict columns;
    for (const report::MinerColumn& column : report::miner_columns(miners))
      columns[py::str(std::string{column.name})] =
          std::visit([&](const auto& values) { return view_of(values, owner); }, column.values);
    made["miners"] = py::dict("names"_a = miners.names, "group"_a = view_of(std::span{miners.group}, owner),
                              "group_names"_a = miners.group_names, "behavior_names"_a = miners.behavior_names,
                              "columns"_a = columns, "place"_a = miners.place, "place_names"_a = miners.place_names);
  } else {
    made["miners"] = text_of([&](auto& out) { report::write_miners_csv(out, miners); });
  }
  made["page"] = page_of(kept, made["config"]);
  return made;
}

py::dict run(const std::string& text, const std::string& file, const std::vector<std::string>& changes,
             const py::dict& functions, const py::object& on_round, const py::object& show,
             const std::optional<std::string>& out, const std::string& start, const std::vector<std::string>& code,
             bool writes_history) {
  Calls calls{functions.attr("rules")};
  std::vector<std::string> input_notes;  // The listener fills it on any thread, so it is read after the listener ends.
  std::optional<InputListener> listener{std::in_place, [&](const std::string& line) { input_notes.push_back(line); }};
  experiment::ExperimentConfig config = read_request(text, file, changes, section_check_for(functions));
  put_functions(config, functions, calls);
  Watcher watcher{on_round, show, calls};
  std::vector<std::string> notes;
  std::vector<Round> wanted_rounds;  // A folder has all rounds in its files.
  if (!out) wanted_rounds.push_back(protocol::RoundHistory::kEveryRound);
  report::RunJob job{std::move(config),
                     {.out = out ? std::optional<std::filesystem::path>{*out} : std::nullopt,
                      .start = start == "resume"  ? report::RunStart::resume
                               : start == "force" ? report::RunStart::replace
                                                  : report::RunStart::fresh,
                      .wanted_rounds = wanted_rounds,
                      .command_line = {"python", "run"},
                      .progress = &watcher,
                      .notify = [&](const std::string& line) { notes.push_back(printable(line)); },
                      .writes_history = writes_history,
                      .python_code = code}};
  report::RunJobResult result;
  calls.serve([&] { result = job.run(calls.stop_token()); }, [&] { watcher.show(); });
  const bool is_interrupt = calls.error() != nullptr && calls.error()->matches(PyExc_KeyboardInterrupt);
  if (calls.error() != nullptr && !is_interrupt) throw py::error_already_set{*calls.error()};
  if (result.was_complete) result.result = {};  // Python opens the folder itself.
  py::dict made = describe(std::move(result), job.config());
  made["is_interrupt"] = is_interrupt;
  listener.reset();
  notes.insert(notes.begin(), input_notes.begin(), input_notes.end());
  made["notes"] = notes;
  return made;
}

// Checks a config without running it, and returns its seed.
std::uint64_t check(const std::string& text, const std::string& file, const std::vector<std::string>& changes,
                    const py::dict& functions) {
  Calls calls{functions.attr("rules")};
  experiment::ExperimentConfig config = read_request(text, file, changes, section_check_for(functions));
  if (section_check_for(functions) == experiment::SectionCheck::by_caller) put_functions(config, functions, calls);
  return config.seed;
}

// For the config of a task object, whose sections are checked later.
std::uint64_t count_miners(const std::string& text, const std::string& file, const std::vector<std::string>& changes,
                           const py::object& rules) {
  const Calls calls{rules};
  return read_request(text, file, changes, experiment::SectionCheck::by_caller).miner_count();
}

// The text of a config, and the files that it names: as written, and their absolute paths.
py::list files_of(const std::string& file) {
  py::list files;
  for (const config::NamedFile& named : experiment::read_config(file).files)
    files.append(
        py::make_tuple(named.file.written, full_path(named.file.path).string()));
  return files;
}

py::object aggregate(const std::string& rule, const Numbers& updates, const std::vector<double>& weights) {
  if (updates.ndim() != 2) throw py::value_error("updates: expected an array of shape (n, d)");
  const ConstMatrix rows{updates.data(), static_cast<std::size_t>(updates.shape(0)),
                         static_cast<std::size_t>(updates.shape(1))};
  if (rows.rows != weights.size())
    throw py::value_error(fmt::format("weights: expected {} numbers, got {}", rows.rows, weights.size()));
  aggregation::AggregationConfig section;
  config::Reader reader{"", ""};
  aggregation::AggregationConfig::description().read(&section, config::parse_json(rule, "rule"), reader);
  reader.throw_if_errors();
  std::vector<double> result;
  {
    const py::gil_scoped_release unlocked;
    result = section.make()->aggregate({.rows = rows, .weights = weights, .hostile = section.hostile()}).result;
  }
  return copy(result);
}

py::object sum_terms(const Numbers& terms) {
  if (terms.ndim() == 0) throw py::value_error("expected an array of terms, got a number");
  const auto count = static_cast<std::size_t>(terms.shape(0));
  const std::vector<py::ssize_t> shape(terms.shape() + 1, terms.shape() + terms.ndim());
  py::array_t<double> sum(shape);
  const std::span<double> out{sum.mutable_data(), static_cast<std::size_t>(sum.size())};
  const double* const data = terms.data();
  tree_sum(count, out, [&](std::size_t term, std::span<double> accumulator) {
    for (std::size_t i = 0; i < accumulator.size(); ++i) accumulator[i] += data[term * accumulator.size() + i];
  });
  return terms.ndim() == 1 ? py::object{py::float_{out[0]}} : py::object{sum};
}

// Mean, median, deviation and 95 % interval. The last three need two values and are NaN otherwise.
py::tuple statistics_of(const std::vector<double>& sample) {
  constexpr double kNone = std::numeric_limits<double>::quiet_NaN();
  const auto interval = statistics::student_interval(sample).value_or(statistics::Interval{kNone, kNone});
  return py::make_tuple(statistics::mean(sample), statistics::median(sample),
                        statistics::standard_deviation(sample).value_or(kNone), interval.low, interval.high);
}

}  // namespace

py::dict parts_of_run(const experiment::RunResult& result, const experiment::ExperimentConfig& config) {
  report::RunJobResult copied;
  copied.result = result;
  return describe(std::move(copied), config);
}

PYBIND11_MODULE(_core, module) {
  py::register_exception_translator([](std::exception_ptr thrown) {
    try {
      if (thrown) std::rethrow_exception(thrown);
    } catch (const UserError& error) {
      const py::object type = py::module_::import("stakemine._errors").attr("ConfigError");
      std::vector<std::string> lines;
      for (const std::string& line : error.lines()) lines.push_back(printable(line));
      PyErr_SetObject(type.ptr(), type(lines).ptr());
    } catch (const RunError& error) {
      PyErr_SetString(py::module_::import("stakemine._errors").attr("RunError").ptr(), printable(error.what()).c_str());
    }
  });
  module.attr("version") = STAKEMINE_VERSION;
  module.def("run", &run, py::kw_only(), "text"_a, "file"_a, "changes"_a, "functions"_a, "on_round"_a, "show"_a,
             "out"_a, "start"_a, "code"_a = py::list(), "history"_a = false);
  module.def("check", &check, "text"_a, "file"_a, "changes"_a, "functions"_a);
  module.def("describe_changes", [](const std::string& folder) { return report::describe_changes(folder); });
  module.attr("most_runs") = study::kMostTrials;
  module.def("count_miners", &count_miners);
  module.def("files_of", &files_of);
  module.def("config_text",
             [](const std::string& file) { return config::to_json(experiment::parse_migrated_config(file)); });
  module.def("find_config", [](const std::string& name, const std::string& installed) {
    return config::find_config(name, config::shipped_folder(installed));
  });
  module.def("aggregate", &aggregate);
  module.def("tree_sum", &sum_terms);
  module.def("statistics_of", &statistics_of);
  bind_commands(module);
  bind_members(module);
  bind_studies(module);
  bind_torch_jobs(module);
}

}  // namespace stakemine::python
