// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/scale_report.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/document.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/network/outage.hpp"

#include "experiment/setup/listed_nodes.hpp"
#include "experiment/summary/assumed_values.hpp"
#include "experiment/summary/long_shards.hpp"
#include "report/answer/assumed_work.hpp"
#include "report/answer/best_curve.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/missed_faults.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/answer/service_scale.hpp"
#include "report/page_data/scale_page.hpp"
#include "report/results/conclusions.hpp"
#include "report/results/searched_scale.hpp"
#include "report/store/csv_writer.hpp"
#include "report/text/wording.hpp"
#include "study/runs/scale_record.hpp"
#include "tasks/arrival_times.hpp"
#include "tasks/own/own_work_task.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using statistics::Estimate;
using study::ScaleFits;
using study::ScaleStudy;
using study::Trial;
using study::TrialRecord;

// The measures of what the simulation cost: time, memory and rates.
enum Cost : std::size_t { kWall, kCpu, kMemory, kMessageRate, kPerMinerRound, kThreadSpeedUp, kCosts };
const std::vector<std::string> kCostNames{"wall_s", "cpu_s", "peak_memory_bytes", "messages_a_second",
                                          "ns_a_miner_and_round", "thread_speed_up"};

std::vector<std::optional<double>> costs_of(const TrialRecord& record, std::uint64_t repetition, double nodes,
                                            double configured_rounds) {
  std::vector<std::optional<double>> costs(kCosts);
  // A later seed without a CPU time has shared the machine with other runs.
  if (!record.failure.empty() || (repetition > 0 && !record.cost.cpu_s)) return costs;
  const double rounds = study::probe_of(record).value_or(study::Probe{}).rounds.value_or(configured_rounds);
  const double wall_s = record.cost.wall_s;
  costs[kWall] = wall_s;
  costs[kCpu] = record.cost.cpu_s;
  costs[kMemory] = record.cost.peak_memory_bytes;
  if (const auto messages = study::scale_figure(record, "messages"); messages && wall_s > 0)
    costs[kMessageRate] = *messages * rounds / wall_s;
  costs[kPerMinerRound] = 1e9 * wall_s / (nodes * rounds);
  return costs;
}

// The columns that tell what is learned: the measure that fits the task, and then that of the target if it is another.
std::vector<std::string> quality_columns(const ScaleStudy& study, const std::vector<TrialRecord>& records) {
  std::vector<std::string> columns;
  for (const TrialRecord& record : records)
    if (const auto run = study::probe_of(record); run && run->measure != experiment::Measure::time && columns.empty())
      columns.emplace_back(experiment::column_of(run->measure));
  if (const auto target = study::target_of(study); target && std::ranges::count(columns, target->figure) == 0)
    columns.push_back(target->figure);
  return columns;
}

// The columns of scale.csv: those that every study has, the key figures of its runs, the user's, and the rarer
// causes of waits.
std::vector<std::string> columns_of_scale(const ScaleStudy& study, const std::vector<TrialRecord>& records,
                                          const std::vector<std::string>& qualities) {
  std::vector<std::string> names(study::kScaleMeasures.begin(), study::kScaleMeasures.end());
  names.insert(names.end(), {"rounds", "virtual_time_s", "time_to_target_s"});
  names.insert(names.end(), qualities.begin(), qualities.end());
  names.insert(names.end(), {"rounds_to_target", "lost_share", "useful_shards", "useful_flop"});
  names.insert(names.end(), study::kProbeWaitColumns.begin(), study::kProbeWaitColumns.end());
  names.insert(names.end(), {"parallel_efficiency", "step_time_s"});
  std::set<std::string> paths;
  for (const std::string& name : names) paths.insert(path_of_scale_column(name));
  for (const TrialRecord& record : records)
    for (const experiment::KeyFigure& figure : record.key_figures)
      if (paths.insert(figure.path).second) names.push_back(figure.path);
  for (const std::string& name : study.options().metrics)
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  for (const char* name : {"wait_retry_s", "coordinator/utilisation", "wait_fetch_s", "wait_exchange_s", "wait_setup_s"}) {
    const auto has_it = [&](const TrialRecord& record) { return study::scale_figure(record, name) > 0.0; };
    if (std::ranges::count(names, name) == 0 && std::ranges::any_of(records, has_it)) names.emplace_back(name);
  }
  return names;
}

// Gives each record its row of the table.
void fill_columns(const ScaleStudy& study, StudyResult& result) {
  const std::vector<std::string> qualities = quality_columns(study, result.records);
  const std::string of_target = study::target_of(study).value_or(config::Condition{}).figure;
  result.measures = columns_of_scale(study, result.records, qualities);
  for (const TrialRecord& record : result.records) {
    const std::optional<study::Probe> run = study::probe_of(record);
    const auto value_of = [&](const std::string& column) {
      if (!run || std::ranges::count(qualities, column) == 0) return study::scale_figure(record, column);
      if (column == experiment::column_of(run->measure)) return run->quality;
      return column == of_target ? run->target_figure : std::nullopt;
    };
    std::vector<std::optional<double>> values(result.measures.size());
    std::ranges::transform(result.measures, values.begin(), value_of);
    result.values.push_back(std::move(values));
  }
}

void summarise_sizes(StudyResult& result, std::uint64_t seed) {
  std::vector<study::Estimator> estimators;
  for (const std::string& column : result.measures) estimators.push_back(estimator_of_scale_column(column));
  std::vector<study::RunFacts> facts;
  for (const TrialRecord& record : result.records) facts.push_back(facts_of_scale_run(record));
  study::CellSummaries sizes = study::summarise_figures(result.trials, result.records, result.values, facts,
                                                        result.cells.size(), estimators, std::nullopt, seed);
  result.summaries = std::move(sizes.means);
  result.estimates = std::move(sizes.estimates);
  // For these three rates, the released column `mean` is total work over total time too.
  for (std::size_t i = 0; i < result.summaries.size(); ++i)
    if (const std::string& name = result.measures[i % result.measures.size()];
        name == "speed_up" || name == "efficiency" || name == "parallel_efficiency")
      result.summaries[i] = result.estimates[i];
}

// Uses only the trials with the number of threads at this place of the list, renumbered.
StudyResult network_result(const ScaleStudy& study, const std::vector<TrialRecord>& records, std::size_t place) {
  StudyResult result;
  result.axes = {"nodes"};
  for (const std::uint64_t nodes : study.sizes()) result.cells.push_back({fmt::format("{}", nodes)});
  const std::uint64_t threads = study.threads().size();
  std::map<std::uint64_t, std::uint64_t> number;
  for (std::uint64_t index = 0; index < study.grid_trials(); ++index) {
    Trial trial = study.trial(index);
    if (trial.cell % threads != place) continue;
    trial.cell /= threads;
    number[index] = result.trials.size();
    result.trials.push_back(trial);
  }
  for (const TrialRecord& record : records) {
    const auto found = number.find(record.trial);
    if (found == number.end()) continue;
    result.records.push_back(record);
    result.records.back().trial = found->second;
  }
  fill_columns(study, result);
  summarise_sizes(result, study.base().seed);
  return result;
}

// Each run is compared with that of the same size and seed on the fewest threads. 0 stands for all cores.
void add_thread_speed_ups(const ScaleStudy& study, const std::vector<TrialRecord>& records,
                          std::vector<study::FigureValues>& costs) {
  const std::uint32_t fewest = std::ranges::min(study.threads(), {}, [](std::uint32_t count) { return count - 1U; });
  const auto key_of = [&](const TrialRecord& record) {
    const Trial trial = study.trial(record.trial);
    return std::pair{study.cell(trial.cell).nodes, trial.repetition};
  };
  std::map<std::pair<std::uint64_t, std::uint64_t>, double> base_s;
  for (const TrialRecord& record : records)
    if (record.failure.empty() && study.cell(study.trial(record.trial).cell).threads == fewest)
      base_s[key_of(record)] = record.cost.wall_s;
  for (std::size_t row = 0; row < records.size(); ++row) {
    const TrialRecord& record = records[row];
    if (record.failure.empty() && record.cost.wall_s > 0 && base_s.contains(key_of(record)))
      costs[row][kThreadSpeedUp] = base_s[key_of(record)] / record.cost.wall_s;
  }
}

StudyResult simulator_result(const ScaleStudy& study, std::vector<TrialRecord> records) {
  StudyResult result;
  result.axes = {"nodes", "threads"};
  result.measures = kCostNames;
  for (std::uint64_t cell = 0; cell < study.grid_cells(); ++cell)
    result.cells.push_back({fmt::format("{}", study.cell(cell).nodes),
                            study.cell(cell).threads == 0 ? "all" : fmt::format("{}", study.cell(cell).threads)});
  for (std::uint64_t index = 0; index < study.grid_trials(); ++index) result.trials.push_back(study.trial(index));
  const auto rounds = static_cast<double>(study.base().rounds);
  for (const TrialRecord& record : records) {
    const Trial trial = study.trial(record.trial);
    const auto nodes = static_cast<double>(study.cell(trial.cell).nodes);
    result.values.push_back(costs_of(record, trial.repetition, nodes, rounds));
  }
  add_thread_speed_ups(study, records, result.values);
  result.records = std::move(records);
  result.summaries = study::summarise_cells(result.trials, result.records, result.values, result.cells.size(),
                                            result.measures.size(), std::nullopt, study.base().seed);
  return result;
}

std::vector<std::uint64_t> diverged_sizes(const ScaleStudy& study, const std::vector<TrialRecord>& records) {
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::set<std::string>> digests;
  for (const TrialRecord& record : records) {
    const Trial trial = study.trial(record.trial);
    if (record.failure.empty()) digests[{study.cell(trial.cell).nodes, trial.repetition}].insert(record.digest);
  }
  std::set<std::uint64_t> diverged;
  for (const auto& [size, found] : digests)
    if (found.size() > 1) diverged.insert(size.first);
  return {diverged.begin(), diverged.end()};
}

std::uint32_t cores_for_shards(const experiment::ExperimentConfig& config) {
  if (config.task.make()->miners_hold_data()) return 0;
  std::uint64_t cores = 0;
  for (const experiment::MinerGroup& group : config.miners) cores += group.nodes() * group.cores;
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(cores, UINT32_MAX));
}

// It draws the lengths again, which may take as long as a run.
std::optional<double> longest_shard_s_of(const study::ScaleStudy& study) {
  experiment::ExperimentConfig config = study.config(study.grid_cells() - 1);
  if (config.protocol.is_asynchronous() || config.runtime.clock == experiment::Clock::wall) return std::nullopt;
  const std::uint64_t seeds = study.repetitions(study.sizes().back());
  double sum_s = 0;
  for (std::uint64_t repetition = 0; repetition < seeds; ++repetition, ++config.seed) {
    const std::optional<experiment::LengthReport> lengths = experiment::lengths_of_fixed_job(config);
    if (!lengths) return std::nullopt;
    sum_s += lengths->longest_s;
  }
  return sum_s / static_cast<double>(seeds);
}

std::string spread_over_places(const experiment::ExperimentConfig& config) {
  constexpr std::size_t kMostNamed = 6;
  auto places = experiment::nodes_by_place(config);
  if (places.size() < 2) return {};
  std::erase_if(places, [](const auto& place) { return place.second == 0; });
  std::string text;
  for (const auto& [name, nodes] : std::span{places}.first(std::min(kMostNamed, places.size())))
    text += fmt::format("{}{} in {}", text.empty() ? "" : ", ", format_count(nodes), name);
  return text + (places.size() > kMostNamed ? ", the rest in " + plural(places.size() - kMostNamed, "other place") : "");
}

// A small size may leave a small group without a node.
std::string spread_of_nodes(const experiment::ExperimentConfig& base, const experiment::ExperimentConfig& sized) {
  constexpr std::size_t kMostNamed = 3;
  std::vector<std::string> empty;
  for (std::size_t group = 0; group < sized.miners.size(); ++group)
    if (sized.miners[group].nodes() == 0 && base.miners[group].nodes() > 0)
      empty.push_back("`" + sized.miners[group].name + "`");
  const std::string groups = empty.size() > kMostNamed ? plural(empty.size(), "group") : listed_words(empty);
  return join_clauses({spread_over_places(sized), empty.empty() ? "" : "none of " + groups}, "; ").text;
}

void write_fit_row(CsvWriter& csv, std::string_view law, std::string_view parameter, const Estimate& estimate,
                   double relative_error) {
  csv.cell(law);
  csv.cell(parameter);
  csv.cell(estimate.value);
  csv.cell(estimate.interval.low);
  csv.cell(estimate.interval.high);
  csv.cell(relative_error);
  csv.cell("");
  csv.end_row();
}

void unsupported(CsvWriter& csv, std::string_view law, std::string_view why) {
  csv.cell(law);
  for (int i = 0; i < 5; ++i) csv.cell("");
  csv.cell(why);
  csv.end_row();
}

}  // namespace

ScaleReport make_scale_report(const ScaleStudy& study, std::vector<TrialRecord> records) {
  study::LimitSearch search = study::found_limits(study, records);
  return make_scale_report(study, std::move(records), std::move(search));
}

ScaleReport make_scale_report(const ScaleStudy& study, std::vector<TrialRecord> records, study::LimitSearch search) {
  ScaleReport report;
  report.title = study.base().description_text;
  report.rounds = study.base().rounds;
  report.seed = study.base().seed;
  report.target = study::target_of(study);
  report.seeks_advice = study.options().seeks_advice;
  report.metrics = study.options().metrics;
  report.assumed_values = experiment::assumed_values_of_limits(study.base());
  report.fits = study::fit_scale(study, records);
  report.is_service = tasks::arrivals_of(study.base().task) != nullptr;
  if (!report.is_service) report.search = std::move(search);
  const bool is_only_grid = study::is_finished_grid(study, records);
  std::erase_if(records, [&](const TrialRecord& record) { return record.trial >= study.trial_count(); });
  // A search chooses among the trials that follow the grid.
  const std::uint64_t needed = report.search.sizes.empty() ? study.trial_count() : study.grid_trials();
  const auto is_needed = [&](const TrialRecord& record) { return record.trial < needed; };
  const bool has_trials = std::cmp_equal(std::ranges::count_if(records, is_needed), needed);
  report.is_complete = is_only_grid || (has_trials && report.search.is_complete());
  report.limits = study::gains_without_limits(study, records);
  const experiment::ExperimentConfig largest_config = study::base_of_size(study, study.sizes().back());
  report.is_asynchronous = largest_config.protocol.is_asynchronous();
  for (std::uint64_t cell = 0; cell < study.grid_cells(); cell += study.threads().size())
    report.places.push_back(spread_of_nodes(study.base(), study.config(cell)));
  report.cores = cores_for_shards(largest_config);
  if (const auto& prices = study.base().prices) report.currency = prices->currency;
  if (!report.search.sizes.empty())
    for (const study::LimitGain& gain : report.search.sizes.front().gains)
      if (std::ranges::count(report.limits, gain.limit, &study::LimitGain::limit) == 0) report.limits.push_back(gain);
  std::ranges::stable_sort(report.limits, std::greater<>{},
                           [](const study::LimitGain& gain) { return gain.factor.value; });
  std::erase_if(records, [&](const TrialRecord& record) { return record.trial >= study.grid_trials(); });
  report.is_in_real_time = study.base().runtime.clock == experiment::Clock::wall;
  if (!report.is_in_real_time) report.diverged = diverged_sizes(study, records);
  report.assumes_work = assumes_time_of_work(study.base());
  if (tasks::runs_users_code(study.base().task))
    report.cause_of_divergence = "most likely a data race in your code; the command `stress` looks for it";
  if (records.size() == study.grid_trials()) report.longest_shard_s = longest_shard_s_of(study);
  report.network = network_result(study, records, 0);
  if (!report.seeks_advice) warn_of_missed_faults(study.base().faults, report);  // A decision names its own.
  if (const std::vector<std::string> columns = quality_columns(study, records); !columns.empty())
    report.quality = report.target ? report.target->figure : columns.front();
  for (std::size_t place = 0; report.is_in_real_time && place < study.threads().size(); ++place)
    report.network_by_threads.push_back(network_result(study, records, place));
  report.simulator = simulator_result(study, std::move(records));
  if (report.is_service) report.search.decided = decide_on_service(report);
  return report;
}

void write_scale_fits_csv(std::ostream& out, const ScaleFits& fits) {
  CsvWriter csv{out};
  csv.header({"law", "parameter", "value", "low", "high", "relative_error", "not_supported"});
  constexpr std::string_view kUniversal = "universal_scalability";
  if (const auto& law = fits.universal.law) {
    write_fit_row(csv, kUniversal, "per_node", law->per_node, law->relative_error);
    write_fit_row(csv, kUniversal, "contention", law->contention, law->relative_error);
    write_fit_row(csv, kUniversal, "coherency", law->coherency, law->relative_error);
    if (law->peak_nodes) write_fit_row(csv, kUniversal, "peak_nodes", *law->peak_nodes, law->relative_error);
  } else {
    unsupported(csv, kUniversal, fits.universal.why_not);
  }
  if (const auto& law = fits.amdahl.law) {
    write_fit_row(csv, "amdahl", "per_node", law->per_node, law->relative_error);
    write_fit_row(csv, "amdahl", "serial_share", law->serial_share, law->relative_error);
  } else {
    unsupported(csv, "amdahl", fits.amdahl.why_not);
  }
}

void write_cost_fits_csv(std::ostream& out, const ScaleReport& report) {
  CsvWriter csv{out};
  csv.header({"threads", "parameter", "value", "low", "high", "relative_error", "not_supported"});
  for (std::size_t i = 0; i < report.fits.cost_growth.size(); ++i) {
    const std::string& threads = report.simulator.cells[i][1];
    const auto& growth = report.fits.cost_growth[i];
    if (growth.law) {
      write_fit_row(csv, threads, "wall_s_exponent", growth.law->exponent, growth.law->relative_error);
    } else {
      unsupported(csv, threads, growth.why_not);
    }
  }
}

namespace {

constexpr std::uint32_t kMostThreads = 1024;

template <class Number>
bool are_distinct(const std::vector<Number>& numbers) {
  return !numbers.empty() && std::set<Number>(numbers.begin(), numbers.end()).size() == numbers.size();
}

struct StoredOptions {
  std::vector<std::uint64_t> nodes;
  std::vector<std::uint32_t> threads;
  std::optional<std::uint64_t> repetitions;
  std::optional<double> target;
  std::optional<bool> advice;
  std::optional<std::vector<std::string>> metrics;
  std::optional<std::uint64_t> miniature, budget;

  static const config::ObjectDescription& description() {
    static const auto described =
        config::Description<StoredOptions>("scale", "The trials of a scaling study.")
            .field("nodes", &StoredOptions::nodes, "Numbers of nodes.",
                   {.range = config::between(1, kMaximumMiners), .required = true})
            .field("threads", &StoredOptions::threads, "Numbers of threads.",
                   {.range = config::between(0, kMostThreads), .required = true})
            .field("repetitions", &StoredOptions::repetitions, "Number of seeds for each number of nodes.",
                   {.range = config::at_least(1)})
            .field("target", &StoredOptions::target, "The test accuracy by whose time the sizes are ranked.",
                   {.range = config::between(0, 1)})
            .field("advice", &StoredOptions::advice, "Whether the study searches for advice. Default: true.")
            .field("metrics", &StoredOptions::metrics, "The names of further columns.")
            .field("miniature", &StoredOptions::miniature, "The miners of the networks that screen designs.",
                   {.range = config::at_least(1)})
            .field("budget", &StoredOptions::budget, "The messages that the search may simulate.",
                   {.range = config::at_least(1)})
            .check([](const StoredOptions& options, const config::ReportError& report_error) {
              if (!are_distinct(options.nodes)) report_error("nodes", "expected at least one, each once");
              if (!are_distinct(options.threads)) report_error("threads", "expected at least one, each once");
            });
    return described;
  }
};

}  // namespace

void write_scale_options(std::ostream& out, const ScaleStudy& study) {
  StoredOptions stored{{study.sizes().begin(), study.sizes().end()},
                       {study.threads().begin(), study.threads().end()},
                       study.options().repetitions,
 study.options().target_accuracy,
 study.options().seeks_advice ? std::nullopt : std::optional{false},
                       study.options().metrics.empty() ? std::nullopt : std::optional{study.options().metrics},
                       study.options().miniature,
                       study.options().budget};
  config::JsonTextWriter json{out, config::Layout::indented};
  StoredOptions::description().write(&stored, json);
  out << '\n';
}

study::ScaleOptions read_scale_options(const std::filesystem::path& file) {
  StoredOptions stored;
  config::Reader reader{file.string(), file.parent_path()};
  config::read_document_file(file, {}, StoredOptions::description(), &stored, reader);
  reader.throw_if_errors();
  return {.nodes = std::move(stored.nodes),
          .threads = std::move(stored.threads),
          .repetitions = stored.repetitions,
          .target_accuracy = stored.target,
          .seeks_advice = stored.advice.value_or(true),
          .metrics = stored.metrics.value_or(std::vector<std::string>{}),
          .miniature = stored.miniature,
          .budget = stored.budget};
}

void begin_scale_files(const StudyDirectory& directory, const ScaleStudy& study, std::string_view resolved_config,
                       const Manifest& manifest) {
  if (directory.has("manifest.json")) return;
  Manifest begun = manifest;
  begun.files.push_back(directory.write("scale.json", [&](std::ostream& out) { write_scale_options(out, study); }));
  begun.files.push_back(directory.write("config.json", [&](std::ostream& out) { out << resolved_config; }));
  directory.write("manifest.json", [&](std::ostream& out) { write_manifest(out, begun); });
}

void write_scale_files(const StudyDirectory& directory, const ScaleStudy& study, const ScaleReport& report,
                       std::string_view resolved_config, const Manifest& manifest) {
  Manifest whole = manifest;
  const StudyFiles files{directory, whole};
  files.write("scale.json", write_scale_options, study);
  files.write("config.json", [&](std::ostream& out) { out << resolved_config; });
  files.write("scale.csv",
              [&](std::ostream& out) { write_trials_with(out, report.network, columns_of_best_curve(report)); });
  files.write("summary.csv", write_summary_csv, report.network);
  files.write("limits.csv", write_limits_csv, report);
  for (NamedHash& file : write_scale_advice(directory, study, report.search)) whole.files.push_back(std::move(file));
  files.write(kFindingsName, [&](std::ostream& out) { findings_of(report).write_file(out); });
  files.write("fits.csv", write_scale_fits_csv, report.fits);
  files.write("times.csv", write_times_csv, report.simulator);
  files.write("times_summary.csv", write_summary_csv, report.simulator);
  files.write("times_fits.csv", write_cost_fits_csv, report);
  files.write_failures(report.simulator);
  files.conclude([&](std::ostream& out) { render_scale_page(out, report, resolved_config, manifest); });
}

}  // namespace stakemine::report
