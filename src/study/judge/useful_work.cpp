// SPDX-License-Identifier: Apache-2.0
#include "study/judge/useful_work.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/study/sweep.hpp"
#include "stakemine/tasks/task.hpp"
#include "stakemine/tasks/timing_task.hpp"

#include "config/upper_limit.hpp"
#include "experiment/summary/lost_work.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::study {
namespace {

// A record ends with these values: the lost shares of regions, the useful flop and their rate, five further members of
// RunWork, the number of the regions' values, and a marker. The journals of 0.6.0 have another marker, and no flop.
constexpr double kWorkMark = -0x1.776f726cp+40, kMarkWithoutFlop = -0x1.776f726bp+40;
constexpr std::size_t kValuesOfWork = 7, kValuesOfFlop = 2;

std::string region_of_figure(const std::string& path) {
  return path.starts_with("regions/") ? path.substr(0, path.rfind('/')) : "";
}

std::optional<double> lost_in_region_of(const std::string& path, const experiment::Summary& summary) {
  if (region_of_figure(path).empty()) return std::nullopt;
  const std::string name = config::pointer_tokens("/" + path).at(1);
  for (std::size_t i = 0; i < summary.regions.size(); ++i)
    if (name == std::to_string(i)) return summary.regions[i].lost_share;
  for (const experiment::RegionReport& region : summary.regions)
    if (name == region.name || name == "name=" + region.name) return region.lost_share;
  return std::nullopt;
}

// Whether the goal asks for something that lost work cannot flatter.
bool demands_quality(const JudgedFigure& figure) {
  using enum experiment::LostWork;
  const experiment::LostWork effect = figure.traits.lost_work;
  return effect == counted || ((effect == harms || effect == until_target) && figure.wanted == figure.traits.better);
}

// A shorter `step_time` describes a faster machine, and no smaller job.
bool may_change_work_of_shard(const std::vector<std::string>& path) {
  if (path.empty() || path[0] != "task") return false;
  return path.size() == 1 || path[1] == "local_steps" || path[1] == "training" || path[1] == "scaling" ||
         (path[1].starts_with("shard_") && path[1] != "shard_size");
}

bool changes_number_of_miners(const std::vector<std::string>& path) {
  return !path.empty() && path[0] == "miners" && (path.size() < 3 || path[2] == "count" || path[2] == "identities");
}

// Whether more miners make each shard smaller, because the job has a fixed size.
bool divides_job_among_miners(const experiment::ExperimentConfig& config) {
  const auto* const timing = config.task.options_as<tasks::TimingTask::Options>();
  return timing != nullptr ? timing->scaling == tasks::Scaling::strong : config.task.is<tasks::LearningTask>();
}

bool waits_for_shared_link(const experiment::Summary& summary) {
  return summary.waits && std::ranges::any_of(summary.waits->causes, [](const auto& cause) {
           return cause.name == "shared_link" && cause.share > kNotableLinkWait;
         });
}

// The mean time of all rounds, divided by that of the second half.
double slowdown_by_first_half(const std::vector<experiment::RoundRecord>& rounds) {
  if (rounds.size() < 2) return 1;
  const experiment::RoundRecord &middle = rounds[rounds.size() / 2 - 1], &last = rounds.back();
  const double all_s = last["virtual_time_s"].value_or(0), late_s = all_s - middle["virtual_time_s"].value_or(0);
  if (late_s <= 0) return 1;
  return all_s / late_s * static_cast<double>(last.round - middle.round) / static_cast<double>(last.round);
}

}  // namespace

bool is_decided_by_start(const experiment::RunResult& result) {
  constexpr double kMuchMore = 1.25, kNotable = 1.05;
  if (result.summary.stop_when && result.summary.stop_when->reached) return false;  // It would stop there again.
  const protocol::RoundTotals& totals = result.totals;
  if (const protocol::MetricTotal& staleness = totals["staleness_mean"]; staleness.rounds > 0) {
    // An assignment lasts as many rounds as its update is stale. Each miner ends the run with about half of one that
    // does not count, which is 5 % of ten.
    constexpr double kFewestTurns = 10;
    const auto rounds = static_cast<double>(staleness.rounds);
    const bool gets_faster = waits_for_shared_link(result.summary) && slowdown_by_first_half(result.rounds) > kNotable;
    return totals["results"].count() < 2 * result.summary.miners ||
           rounds < (gets_faster ? kTurnsOnSharedLink : kFewestTurns) * staleness.sum.value() / rounds;
  }
  if (result.rounds.size() < 2 || result.rounds.size() < result.summary.rounds) return false;
  const experiment::RoundRecord& first = result.rounds.front();
  const double first_s = first["duration_s"].value_or(0), first_bytes = first["bytes"].value_or(0);
  const auto is_smaller = [&](const experiment::RoundRecord& later) {
    return later["duration_s"] < first_s && later["bytes"] < first_bytes / kMuchMore;
  };
  const double all_s = totals["duration_s"].sum.value(), count = static_cast<double>(result.rounds.size());
  return all_s / count > kNotable * (all_s - first_s) / (count - 1) &&
         std::all_of(result.rounds.begin() + 1, result.rounds.end(), is_smaller);
}

RunWork work_of(const experiment::Summary& summary) {
  const double assigned = experiment::ended_shards(summary), lost = experiment::lost_share(summary);
  return {
      .useful = summary.useful_shards.value_or(assigned * (1 - lost)),
      .assigned = assigned,
      .rounds = static_cast<double>(summary.rounds),
      .lost_share = lost,
      .useful_flop = summary.useful_flop.value_or(0),
      .useful_flop_rate = summary.virtual_time_s > 0 ? summary.useful_flop.value_or(0) / summary.virtual_time_s : 0};
}

// Shards of random lengths differ a little from run to run.
bool have_different_shards(std::span<const RunWork> runs) {
  constexpr double kAlike = 1.05;
  double least = std::numeric_limits<double>::infinity(), most = 0;
  for (const RunWork& run : runs) {
    if (run.useful_flop <= 0 || run.useful <= 0) continue;
    least = std::min(least, run.flop_per_shard());
    most = std::max(most, run.flop_per_shard());
  }
  return most > kAlike * least;
}

void append_work(const experiment::RunResult& result, std::span<const std::string> figures,
                 std::vector<std::optional<double>>& values) {
  const experiment::Summary& summary = result.summary;
  const std::size_t regional = summary.regions.empty() ? 0 : figures.size();
  for (const std::string& path : figures.first(regional)) values.push_back(lost_in_region_of(path, summary));
  const RunWork work = work_of(summary);
  values.insert(values.end(), {work.useful_flop, work.useful_flop_rate});
  values.insert(values.end(), {work.useful, work.assigned, work.rounds, work.lost_share,
                               is_decided_by_start(result) ? 1 : 0, static_cast<double>(regional), kWorkMark});
}

std::size_t values_before_work(std::span<const std::optional<double>> values) {
  if (values.empty() || (values.back() != kWorkMark && values.back() != kMarkWithoutFlop)) return values.size();
  const std::size_t own = kValuesOfWork + (values.back() == kWorkMark ? kValuesOfFlop : 0);
  if (values.size() < own) return values.size();
  const std::size_t end = values.size() - own;
  const double regional = values[values.size() - 2].value_or(-1);
  return regional >= 0 && regional <= static_cast<double>(end) ? end - static_cast<std::size_t>(regional)
                                                               : values.size();
}

std::optional<RunWork> work_in(std::span<const std::optional<double>> values) {
  const auto all = values.subspan(values_before_work(values));
  if (all.empty()) return std::nullopt;
  const std::size_t of_flop = all.back() == kWorkMark ? kValuesOfFlop : 0;
  const auto own = all.last(kValuesOfWork), regional = all.first(all.size() - kValuesOfWork - of_flop);
  const auto flop = all.subspan(regional.size(), of_flop);
  return RunWork{.useful = own[0].value_or(0),
                 .assigned = own[1].value_or(0),
                 .rounds = own[2].value_or(0),
                 .lost_share = own[3].value_or(0),
                 .is_decided_by_start = std::fmod(own[4].value_or(0), 2) == 1,  // 0.7.0 has more flags there.
                 .lost_in_region = {regional.begin(), regional.end()},
                 .useful_flop = flop.empty() ? 0 : flop[0].value_or(0),
                 .useful_flop_rate = flop.empty() ? 0 : flop[1].value_or(0)};
}

bool has_decisive_start(std::span<const std::optional<double>> values) {
  return work_in(values).value_or(RunWork{}).is_decided_by_start;
}

experiment::Better wanted_by(const config::Condition& condition) {
  return config::is_upper_limit(condition) ? experiment::Better::lower : experiment::Better::higher;
}

double WorkMeasure::of(const RunWork& work) const {
  if (basis == Basis::region)
    return figure < work.lost_in_region.size() ? 1 - work.lost_in_region[figure].value_or(0) : 1;
  const double done = work.useful + (allows_loss ? work.lost_share * work.assigned : 0);
  if (basis == Basis::assigned) return done / std::max(1.0, work.assigned);
  const double of_run = in_flop && work.flop_per_shard() > 0 ? done * work.flop_per_shard() : done;
  return basis == Basis::run ? of_run : of_run / std::max(1.0, work.rounds);
}

std::vector<std::vector<std::string>> varied_paths(std::span<const config::Axis> axes) {
  std::vector<std::vector<std::string>> paths;
  for (const config::Axis& axis : axes)
    for (const config::Override& change : axis.points.front().changes)
      if (axis.points.size() > 1) paths.push_back(change.path);
  return paths;
}

bool varies_rounds(std::span<const config::Axis> axes) {
  return std::ranges::count(varied_paths(axes), std::vector<std::string>{"rounds"}) > 0;
}

bool adds_only_miners(std::span<const std::vector<std::string>> paths) {
  const auto is_of_task = [](const std::vector<std::string>& path) { return !path.empty() && path[0] == "task"; };
  return std::ranges::any_of(paths, changes_number_of_miners) && std::ranges::none_of(paths, is_of_task);
}

ProblemSize problem_size_of(std::span<const config::Axis> axes) {
  return problem_size_of(varied_paths(axes));
}

ProblemSize problem_size_of(std::span<const std::vector<std::string>> paths) {
  const ProblemSize fixed =
      std::ranges::any_of(paths, may_change_work_of_shard) ? ProblemSize::other_shards : ProblemSize::fixed;
  bool varies = false;
  for (const std::vector<std::string>& path : paths) {
    if (path.empty()) continue;
    // The mode decides how much a round assigns, so shares would hide the difference.
    if (path.size() > 1 && path[0] == "protocol" && path[1] == "mode") return fixed;
    varies = varies || changes_number_of_miners(path) ||
             (path[0] == "task" && (path.size() == 1 || path[1] == "placement" || path[1].starts_with("shards")));
  }
  return varies ? ProblemSize::varies : fixed;
}

std::string_view objective_in_flop(const Sweep& sweep) {
  std::string objective = sweep.sweep_config().most.value_or("");
  if (objective.starts_with('/')) objective.erase(0, 1);
  if (objective != "useful_rate" && objective != "useful_shards") return {};
  for (const config::Axis& axis : sweep.axes())
    for (const config::Override& change : axis.points.front().changes)
      if (may_change_work_of_shard(change.path) ||
          (changes_number_of_miners(change.path) && divides_job_among_miners(sweep.config(sweep.valid_cell()))))
        return objective == "useful_rate" ? "useful_flop_rate" : "useful_flop";
  return {};
}

std::vector<WorkMeasure> implied_measures(std::span<const JudgedFigure> figures, ProblemSize size) {
  using enum WorkMeasure::Basis;
  using enum experiment::Better;
  using enum experiment::LostWork;
  const auto wants = [&](const std::string& path, experiment::Better side) {
    return std::ranges::any_of(figures,
                               [&](const JudgedFigure& one) { return one.path == path && one.wanted == side; });
  };
  const auto has = [&](const char* path) { return std::ranges::count(figures, path, &JudgedFigure::path) > 0; };
  auto first = std::ranges::find_if(figures, &experiment::FigureTraits::is_flattered, &JudgedFigure::traits);
  if (first == figures.end())
    first = std::ranges::find(figures, unknown, [](const JudgedFigure& one) { return one.traits.lost_work; });
  if (first == figures.end() || std::ranges::any_of(figures, demands_quality)) return {};

  const experiment::LostWork effect = first->traits.lost_work;
  if (effect == flatters_run && has("stop_when/reached")) return {};  // It is then a total until a target.
  const bool is_share = size == ProblemSize::varies || effect == flatters_share || effect == unknown ||
                        wants("speed_up", higher) || wants("efficiency", higher) ||
                        wants("parallel_efficiency", higher);
  const WorkMeasure::Basis of_amount = effect == flatters_round || has("rounds") ? round : run;
  std::vector<WorkMeasure> measures{{.basis = is_share ? assigned : of_amount,
                                     .allows_loss = wants("lost_share", lower),
                                     .in_flop = size == ProblemSize::other_shards}};
  for (const JudgedFigure& one : figures) {
    const std::string name = region_of_figure(one.path);
    if (!name.empty() && one.traits.is_flattered() && !wants(name + "/lost_share", lower) &&
        std::ranges::count(measures, name, &WorkMeasure::region) == 0)
      measures.push_back({.basis = region, .figure = one.place, .region = name});
  }
  return measures;
}

// The result is rounded, so that nine of ten shards fall short by exactly a tenth, which is still tolerated.
double shortfall_of(double work, double most) {
  constexpr double kSteps = 1e9;
  return work > 0 ? std::round(kSteps * (1 - work / std::max(work, most))) / kSteps : 1;
}

}  // namespace stakemine::study
