// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/plan_job.hpp"

#include "stakemine/config/axis.hpp"
#include "stakemine/config/changes.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/report/run_directory.hpp"

#include "config/value_like.hpp"
#include "engine/thread_limits.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/fixed_defaults.hpp"
#include "experiment/config/identity_text.hpp"
#include "experiment/config/old_formats.hpp"
#include "experiment/config/reference_speed.hpp"
#include "experiment/run/simulate_as_is.hpp"
#include "experiment/summary/equal_miners.hpp"
#include "input/json/json.hpp"
#include "job/own_figures.hpp"
#include "job/plan_steps.hpp"
#include "job/study_memory.hpp"
#include "job/work_metric_names.hpp"
#include "report/answer/assumed_work.hpp"
#include "report/answer/goal.hpp"
#include "report/answer/verdicts.hpp"
#include "study/runs/changes.hpp"
#include "study/runs/recorded_counts.hpp"
#include "study/runs/run_view.hpp"
#include "tasks/own/started_work.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

const char* option_of_goal(study::PlanGoal goal) {
  return goal == study::PlanGoal::least ? "--least" : "--most";
}

// The values as an axis, whose points have numbers if all are numbers or quantities of one dimension.
config::Axis axis_of_ends(std::vector<config::Value> values) {
  config::AxisConfig axis;
  axis.pointer = "/end";
  axis.values = std::move(values);
  return config::make_axis(axis, "");
}

// A number beside a quantity, as in "0,5 s", gets the base unit of that.
config::Value with_unit_of(const config::Value& end, const config::Value& other) {
  if (!end.is_number() || axis_of_ends({other}).unit.empty()) return end;
  return config::value_like(end.number(), other);
}

study::PlanConfig checked_plan(const PlanQuestion& question) {
  const PlanRange& range = question.range;
  const char* const option = option_of_goal(range.goal);
  const std::vector<std::string> path = config::pointer_tokens(range.pointer);
  if (path.empty() || path == std::vector<std::string>{"seed"})
    throw UserError(fmt::format(R"({}: "{}" cannot be searched; expected a pointer such as /network/hub/bandwidth)"
                                " or /miners/0/count (`scale` resizes several groups together)",
                                option, range.pointer));
  if (question.seeds < 1 || question.seeds > study::kMostPlanSeeds)
    throw UserError(fmt::format("--seeds: {} is not legal; expected 1 to {}", question.seeds, study::kMostPlanSeeds));
  const config::Value from = config::in_digits(range.from, range.pointer);
  const config::Value to = config::in_digits(range.to, range.pointer);
  study::PlanConfig plan{.goal = range.goal,
                         .pointer = range.pointer,
                         .from = with_unit_of(from, to),
                         .to = with_unit_of(to, from),
                         .require = question.require,
                         .seeds = question.seeds,
                         .digits = 3};  // The search ends at a difference of 1 %.
  const std::vector<config::AxisPoint> ends = axis_of_ends({plan.from, plan.to}).points;
  const std::optional<double> low = ends.front().number, high = ends.back().number;
  if (!low || !high || *low >= *high)
    throw UserError(
        fmt::format("{} {}: {} and {} are no range; expected two numbers or two quantities of one "
                    "dimension, the lower one first",
                    option, range.pointer, config::to_json(range.from), config::to_json(range.to)));
  if (!question.also_require.empty()) plan.also_require = question.also_require;
  read_further_requirements(plan, "--require");
  return plan;
}

config::Value document_of_network(const ConfigInput& network) {
  if (network.kind() != ConfigKind::network)
    throw UserError(fmt::format("{}: is a sweep or a stress test; expected the config of a network", network.file));
  if (network.network != nullptr) return {};
  config::Value document = network.text.empty() ? experiment::parse_config_file(network.file)
                                                : config::parse_json(network.text, network.file);
  if (!document.is_object())
    throw UserError(fmt::format("{}: found {}; expected an object", network.file, document.kind()));
  for (const config::Override& change : network.overrides) config::apply_override(document, change);
  return document;
}

// \param document null if a program makes the configs.
void check_base_of_plan(const ConfigInput& network, const config::Value& document) {
  const auto read = [&] {
    const std::filesystem::path folder = network.text.empty() ? std::filesystem::path{network.file}.parent_path() : ".";
    return experiment::read_config_value(document, network.file, folder);
  };
  experiment::check_reference_speed_of_base(document, read);
}

// Two conditions may be on one figure, so the metrics are named by their numbers.
std::vector<study::MetricConfig> figures_of_conditions(const PlanReport& report) {
  std::vector<study::MetricConfig> metrics(1);
  metrics.front().field = report.condition.figure;
  for (const config::Condition& condition : report.plan.further_conditions) {
    metrics.emplace_back().field = condition.figure;
    metrics.back().name = std::to_string(metrics.size());
  }
  return metrics;
}

Metrics metrics_of_conditions(const PlanReport& report) {
  study::SweepConfig sweep;
  sweep.metrics = figures_of_conditions(report);
  return Metrics{sweep};
}

// Repeats the search with noise, if the answer has miners that may stay in step on a shared link.
std::optional<study::PlanResult> other_answer_with_noise(const PlanReport& report, study::PlanSubject subject,
                                                         const study::StudyOptions& trials) {
  const std::optional<study::PlanAttempt>& answer = report.result.meets;
  if (!answer) return std::nullopt;
  const experiment::ExperimentConfig exact = subject.config(answer->value);
  if (!experiment::may_stay_in_step(exact) ||
      !experiment::shares_a_link(experiment::simulate_as_is(exact, {.stop = trials.stop}).summary))
    return std::nullopt;
  subject.config = [without_noise = subject.config](const config::Value& value) {
    const experiment::ExperimentConfig config = without_noise(value);
    return study::with_overrides(config, experiment::speed_noise(config));
  };
  study::Journal journal = study::Journal::in_memory();
  study::PlanConfig plan = report.plan;
  plan.checks_answer = false;
  study::PlanResult noisy = study::run_plan(plan, report.condition, subject, journal, trials);
  const bool stays = noisy.meets && std::abs(noisy.meets->number - answer->number) <=
                                        experiment::kToleratedNoiseEffect * std::abs(answer->number);
  if (stays || noisy.outcome == study::PlanOutcome::unfinished) return std::nullopt;
  noisy = study::run_plan(report.plan, report.condition, subject, journal, trials);  // A printed value is judged too.
  if (noisy.advised) noisy.meets = noisy.advised;
  return noisy;
}

}  // namespace

PlanRange PlanRange::parse(study::PlanGoal goal, std::string_view text) {
  const std::size_t equals = text.find('='), comma = text.find(',', equals);
  if (equals == std::string_view::npos && !text.starts_with('/'))
    throw UserError(
        fmt::format(R"({}: "{}" is no field; expected /POINTER=LOW,HIGH. To find the fastest size, use the )"
                    R"(command `scale`; for the best value of a figure, plan a sweep file with "least" or )"
                    R"("most")",
                    option_of_goal(goal), text));
  if (comma == std::string_view::npos || comma != text.rfind(','))
    throw UserError(fmt::format(R"({}: "{}" is not legal; expected /POINTER=LOW,HIGH, such as /miners/0/count=1,1000)",
                                option_of_goal(goal), text));
  const auto end_of = [](std::string_view end) {
    end.remove_prefix(std::min(end.size(), end.find_first_not_of(' ')));
    return config::Override::parse(fmt::format("/end={}", end)).value;
  };
  return {.goal = goal,
          .pointer = std::string{text.substr(0, equals)},
          .from = end_of(text.substr(equals + 1, comma - equals - 1)),
          .to = end_of(text.substr(comma + 1))};
}

PlanJob::PlanJob(PlanQuestion question, StudyJobOptions options)
    : question_(with_work_metrics(with_own_figures(std::move(question)))),
      options_(std::move(options)),
      document_(question_.make_config ? config::Value{} : document_of_network(question_.network)),
      report_{
          .plan = checked_plan(question_), .condition = read_requirement(question_.require, "--require"), .result{}},
      metrics_(metrics_of_conditions(report_)) {
  const engine::DefaultThreads most_threads{question_.threads.value_or(0)};
  study::PlanConfig& plan = report_.plan;
  check_base_of_plan(question_.network, document_);
  fix_defaults();
  plan.first_seed = config_with(plan.from).seed;
  if (const auto prices = config_with(plan.to).prices) report_.currency = prices->currency;
  report_.assumes_work = assumes_time_of_work(config_with(plan.to));
  for (const study::MetricConfig& metric : figures_of_conditions(report_))
    if (const std::string reason = why_unavailable(metric.field, config_with(plan.from));
        !reason.empty() && !why_unavailable(metric.field, config_with(plan.to)).empty())
      throw UserError(fmt::format(R"(--require: "{}" {})", metric.field, reason));
  check_currency(plan.require, config_with(plan.from), "--require");
  for (const std::string& text : question_.also_require) check_currency(text, config_with(plan.from), "--require");
  plan.whole = takes_only_whole_numbers();
  study::check_plan(plan, subject(), inputs_);
  note_program_of_figures(question_.figures, options_, inputs_);
}

void PlanJob::fix_defaults() {
  const ConfigInput& network = question_.network;
  auto fixed = std::make_shared<experiment::FixedDefaults>();
  for (const config::Value& end : {report_.plan.from, report_.plan.to}) {
    const experiment::ExperimentConfig at_end = read_with_value(end);
    fixed->add_cell(at_end, [&] {
      try {
        const bool has_document = network.network == nullptr;
        return experiment::assumed_hardware(has_document ? read_document(document_) : network.read_network());
      } catch (const UserError&) {  // The network is complete only with the searched field, or a function makes it.
        return experiment::assumed_hardware(at_end);
      }
    });
  }
  fixed_ = std::move(fixed);
}

experiment::ExperimentConfig PlanJob::config_with(const config::Value& value) const {
  return fixed_->applied(read_with_value(value));
}

experiment::ExperimentConfig PlanJob::read_with_value(const config::Value& value) const {
  if (question_.make_config) return experiment::completed(question_.make_config(value));
  const ConfigInput& network = question_.network;
  const config::Override change{config::pointer_tokens(report_.plan.pointer), value};
  std::vector<config::Override> changes =
      study::record_counts_for_study(document_, {change.path}, [&] { return network.read_network(); });
  changes.push_back(change);
  // A document cannot hold the members that a program has set.
  if (network.network != nullptr) return experiment::edit_config(network.read_network(), changes);
  config::Value document = document_;
  for (const config::Override& next : changes) config::apply_override(document, next);
  return read_document(document);
}

experiment::ExperimentConfig PlanJob::read_document(const config::Value& document) const {
  const ConfigInput& network = question_.network;
  return experiment::read_config_value(document, network.file,
                                       network.text.empty() ? std::filesystem::path{network.file}.parent_path() : ".");
}

study::PlanSubject PlanJob::subject() const {
  const auto config = [this](const config::Value& value) {
    experiment::ExperimentConfig made = config_with(value);
    if (!metrics_.need_attack_baselines() && !question_.make_config && question_.figures.empty())
      made.report.attack_baselines = false;
    if (question_.threads) made.runtime.threads = *question_.threads;
    return made;
  };
  const auto measure = [this](const experiment::RunResult& result, const experiment::ExperimentConfig& of_run) {
    std::vector<std::optional<double>> figures = metrics_.measure(result);
    measure_own_figures(figures_of_conditions(report_), question_.figures, result, of_run, figures);
    study::append_ending(result.summary, figures);
    metrics_.append_work(result, figures);
    return figures;
  };
  return {.config = config, .figure = {}, .all_figures = measure};
}

bool PlanJob::takes_only_whole_numbers() const {
  const auto read = [this](const config::Value& value) {
    const experiment::ExperimentConfig made = config_with(value);
    if (tasks::is_work_option(report_.plan.pointer)) tasks::check_work_options(made.task, made.seed, made.file);
  };
  return config::is_range_of_whole_numbers(report_.plan.from, report_.plan.to, read).value_or(true);
}

bool PlanJob::keep_run(const std::filesystem::path& folder, const std::optional<study::PlanAttempt>& attempt,
                       const std::stop_token& stop) const {
  if (!attempt || !attempt->failure().empty()) {
    remove_run_directory(folder);
    return true;
  }
  experiment::ExperimentConfig config = config_with(attempt->value);
  if (question_.threads) config.runtime.threads = *question_.threads;
  return keep_run_of_plan(config, folder, options_, stop);
}

// The hash covers the config at both ends of the searched range, because the defaults of other fields may depend on the
// searched value.
NamedHash PlanJob::identity_of_network() const {
  std::string text;
  for (const config::Value& end : {report_.plan.from, report_.plan.to}) {
    experiment::ExperimentConfig config = config_with(end);
    config.runtime.threads = 0;  // These two change no result.
    config.runtime.memory_limit_bytes.reset();
    text += experiment::identity_text(config);
  }
  return {"network", fmt::format("{:016x}", hash_text(text))};
}

PlanJobResult PlanJob::run(const std::stop_token& stop) try {
  const engine::DefaultThreads most_threads{question_.threads.value_or(0)};
  const study::PlanConfig& plan = report_.plan;
  const experiment::ExperimentConfig first = config_with(study::first_values(plan).front());
  const std::string resolved = experiment::resolved_text(first);
  study::StudyOptions trials;
  trials.threads = question_.threads.value_or(first.runtime.threads);
  trials.memory_limit_bytes = memory_limit_of_study(first);
  StudySession session{
      options_,
      {FolderKind::plan, std::filesystem::path{question_.network.file}.stem().string() + "-plan", first.files},
      {study::identity_of(plan), identity_of_network()},
      inputs_};
  session.check_journal_of_search();
  session.manifest().seed = plan.first_seed;
  PlanJobResult result;
  PlanReport& report = result.report = report_;
  report.result = study::follow_plan(plan, report.condition, session.journal().records());
  write_plan_files(session.directory(), report, resolved, session.manifest());

  TrialCallback progress = search_progress(options_, 0);
  trials.stop = stop;
  trials.asks_only_times = are_only_times(figures_of_conditions(report_));
  trials.keeps_rounds = !question_.figures.empty();
  trials.observer = &progress;
  trials.inputs = &inputs_;
  report.result = study::run_plan(plan, report.condition, subject(), session.journal(), trials);
  if (report.result.outcome != study::PlanOutcome::unfinished) {
    if (const auto& meets = report.result.meets)
      for (const study::MetricConfig& metric : figures_of_conditions(report))
        if (report.caveat.empty())
          report.caveat = why_unfit(metric.field, [this, value = meets->value] { return config_with(value); });
    report.with_noise = other_answer_with_noise(report, subject(), trials);
    result.is_complete = !experiment::may_stay_in_step(first) || !stop.stop_requested();
  }
  const auto& to_use = report.result.advised ? report.result.advised : report.result.meets;
  if (const std::filesystem::path& folder = session.directory().path(); result.is_complete && options_.out)
    result.is_complete =
        keep_run(folder / "meets", to_use, stop) && keep_run(folder / "fails", report.result.fails, stop);
  session.end_work();
  write_plan_files(session.directory(), report, resolved, session.manifest());
  session.hand_over(result);
  return result;
} catch (const WriteError& error) {
  advise_resuming_study(options_, error);
  throw;
}

}  // namespace stakemine::report
