// SPDX-License-Identifier: Apache-2.0
#include "study/judge/useful_work.hpp"

#include "stakemine/study/sweep.hpp"
#include "stakemine/tasks/task.hpp"

#include "config/upper_limit.hpp"
#include "tasks/timing_task.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::study {
namespace {

// Whether the goal asks for something that lost work makes worse: the useful work itself, or a good result.
bool demands_quality(const JudgedFigure& figure) {
  using enum experiment::LostWork;
  const experiment::LostWork effect = figure.traits.lost_work;
  const bool is_useful_work_itself = effect == counted;
  if (is_useful_work_itself) return true;
  const bool is_worsened_by_loss = effect == harms || effect == until_target;
  const bool wants_good_value = figure.wanted == figure.traits.better;
  return is_worsened_by_loss && wants_good_value;
}

// Whether the field with this path may change how much work a shard is. `step_time` does not count, because a shorter
// one describes a faster machine, and no smaller job.
bool may_change_work_of_shard(const std::vector<std::string>& path) {
  if (path.empty() || path[0] != "task") return false;
  const bool is_whole_task = path.size() == 1;
  if (is_whole_task) return true;
  const std::string& key = path[1];
  if (key.starts_with("shard_")) return key != "shard_size";  // The size is in bytes, and is no work.
  return key == "local_steps" || key == "training" || key == "scaling";
}

bool may_change_number_of_shards(const std::vector<std::string>& path) {
  if (path.empty() || path[0] != "task") return false;
  const bool is_whole_task = path.size() == 1;
  return is_whole_task || path[1] == "placement" || path[1].starts_with("shards");
}

// A path into the miners has the form miners/<group>/<key>.
bool changes_number_of_miners(const std::vector<std::string>& path) {
  if (path.empty() || path[0] != "miners") return false;
  const bool replaces_whole_groups = path.size() < 3;
  return replaces_whole_groups || path[2] == "count" || path[2] == "identities";
}

// Whether more miners make each shard smaller, because the job has a fixed size.
bool divides_job_among_miners(const experiment::ExperimentConfig& config) {
  const auto* const timing = config.task.options_as<tasks::TimingTask::Options>();
  if (timing != nullptr) return timing->scaling == tasks::Scaling::strong;
  return config.task.is<tasks::LearningTask>();
}

// Whether an axis may change the work of a shard, directly or through the number of miners.
bool may_vary_work_of_shard(const Sweep& sweep) {
  const auto changes_work = [&](const config::Override& change) {
    if (may_change_work_of_shard(change.path)) return true;
    return changes_number_of_miners(change.path) && divides_job_among_miners(sweep.config(sweep.valid_cell()));
  };
  const auto varies_work = [&](const config::Axis& axis) {
    return std::ranges::any_of(axis.points.front().changes, changes_work);
  };
  return std::ranges::any_of(sweep.axes(), varies_work);
}

bool has_judged_figure(std::span<const JudgedFigure> figures, const char* path) {
  return std::ranges::count(figures, path, &JudgedFigure::path) > 0;
}

// Whether the study wants the figure with this path to be low.
bool wants_low_figure(std::span<const JudgedFigure> figures, const std::string& path) {
  return std::ranges::any_of(figures, [&](const JudgedFigure& figure) {
    return figure.path == path && figure.wanted == experiment::Better::lower;
  });
}

// Returns the first figure that lost work flatters, or else the first one that it may flatter. Null if there is none.
const JudgedFigure* first_flattered_figure(std::span<const JudgedFigure> figures) {
  for (const JudgedFigure& figure : figures)
    if (figure.traits.is_flattered()) return &figure;
  for (const JudgedFigure& figure : figures)
    if (figure.traits.lost_work == experiment::LostWork::unknown) return &figure;
  return nullptr;
}

// Chooses whether work is compared as a share of the assigned work, for a round, or for a whole run.
// \param effect of lost work on the figure that it flatters.
WorkMeasure::Basis basis_of_compared_work(std::span<const JudgedFigure> figures, experiment::LostWork effect,
                                          ProblemSize size) {
  using enum experiment::LostWork;
  // Jobs of different sizes can only be compared by shares. A figure of the user's (`unknown`) gets shares too.
  if (size == ProblemSize::varies || effect == flatters_share || effect == unknown) return WorkMeasure::Basis::assigned;
  // Compare single rounds if the figure is one of a round, or if the study judges the number of rounds itself.
  if (effect == flatters_round || has_judged_figure(figures, "rounds")) return WorkMeasure::Basis::round;
  return WorkMeasure::Basis::run;
}

// Appends one measure for each region that has a flattered figure, unless the study limits that region's loss itself.
void add_measures_of_regions(std::span<const JudgedFigure> figures, std::vector<WorkMeasure>& measures) {
  for (const JudgedFigure& figure : figures) {
    const std::string region = region_of_figure(figure.path);
    if (region.empty() || !figure.traits.is_flattered()) continue;
    const bool has_limit_on_loss = wants_low_figure(figures, region + "/lost_share");
    const bool has_measure = std::ranges::count(measures, region, &WorkMeasure::region) > 0;
    if (has_limit_on_loss || has_measure) continue;
    measures.push_back({.basis = WorkMeasure::Basis::region, .figure = figure.metric, .region = region});
  }
}

}  // namespace

bool have_different_shards(std::span<const RunWork> runs) {
  // Tolerate a small ratio, because shards of random lengths differ a little from run to run.
  constexpr double kToleratedRatio = 1.05;
  double min_flop = std::numeric_limits<double>::infinity();
  double max_flop = 0;
  for (const RunWork& run : runs) {
    if (run.useful_flop <= 0 || run.useful <= 0) continue;
    min_flop = std::min(min_flop, run.flop_per_shard());
    max_flop = std::max(max_flop, run.flop_per_shard());
  }
  return max_flop > kToleratedRatio * min_flop;
}

experiment::Better wanted_by(const config::Condition& condition) {
  return config::is_upper_limit(condition) ? experiment::Better::lower : experiment::Better::higher;
}

double WorkMeasure::of(const RunWork& work) const {
  if (basis == Basis::ratings) return 1 - work.missed_ratings;
  if (basis == Basis::region) {
    if (figure >= work.lost_in_region.size()) return 1;  // The run has stored no loss of this region.
    return 1 - work.lost_in_region[figure].value_or(0);
  }

  // Count lost shards as done if a condition of the user limits them.
  const bool excuses_loss = allows_loss || allows_lost_work;
  const double excused_shards = excuses_loss ? work.lost_share * work.assigned : 0;
  const double counted_shards = work.useful + excused_shards;
  // Correct this count if the lost shards were long ones. The lost share of the work then exceeds that of the shards.
  const double further_loss = allows_lost_work ? 0 : std::max(0.0, work.lost_work_share - work.lost_share);
  const double corrected_shards = std::max(0.0, counted_shards - further_loss * work.assigned);
  if (basis == Basis::assigned) return corrected_shards / std::max(1.0, work.assigned);

  // Flop need no such correction, because flop_per_shard() is the mean of the useful shards alone.
  const bool counts_flop = in_flop && work.flop_per_shard() > 0;
  const double work_of_run = counts_flop ? counted_shards * work.flop_per_shard() : corrected_shards;
  if (basis == Basis::run) return work_of_run;
  return work_of_run / std::max(1.0, work.rounds);
}

std::vector<std::vector<std::string>> varied_paths(std::span<const config::Axis> axes) {
  std::vector<std::vector<std::string>> paths;
  for (const config::Axis& axis : axes) {
    if (axis.points.size() <= 1) continue;
    for (const config::Override& change : axis.points.front().changes) paths.push_back(change.path);
  }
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
  // Never return `varies` if the protocol's mode changes. Work would then be compared as a share of what was assigned,
  // which hides that one mode assigns less in a round than another.
  const auto is_mode = [](const std::vector<std::string>& path) {
    return path.size() > 1 && path[0] == "protocol" && path[1] == "mode";
  };
  const bool changes_mode = std::ranges::any_of(paths, is_mode);
  const bool changes_miners = std::ranges::any_of(paths, changes_number_of_miners);
  const bool changes_shards = std::ranges::any_of(paths, may_change_number_of_shards);
  if (!changes_mode && (changes_miners || changes_shards)) return ProblemSize::varies;
  if (std::ranges::any_of(paths, may_change_work_of_shard)) return ProblemSize::other_shards;
  return ProblemSize::fixed;
}

std::string_view objective_in_flop(const Sweep& sweep) {
  std::string objective = sweep.sweep_config().most.value_or("");
  if (objective.starts_with('/')) objective.erase(0, 1);
  const bool counts_useful_shards = objective == "useful_rate" || objective == "useful_shards";
  if (!counts_useful_shards || !may_vary_work_of_shard(sweep)) return {};
  return objective == "useful_rate" ? "useful_flop_rate" : "useful_flop";
}

std::vector<WorkMeasure> implied_measures(std::span<const JudgedFigure> figures, ProblemSize size) {
  const JudgedFigure* const flattered = first_flattered_figure(figures);
  if (flattered == nullptr || std::ranges::any_of(figures, demands_quality)) return {};
  // Compare no work if the figure is a total, and the run must reach its "stop_when". Lost work then prolongs the run,
  // so the total already shows it.
  const experiment::LostWork effect = flattered->traits.lost_work;
  const bool is_total = effect == experiment::LostWork::flatters_run;
  if (is_total && has_judged_figure(figures, "stop_when/reached")) return {};

  std::vector<WorkMeasure> measures{{.basis = basis_of_compared_work(figures, effect, size),
                                     .allows_loss = wants_low_figure(figures, "lost_share"),
                                     .allows_lost_work = wants_low_figure(figures, "lost_work_share"),
                                     .in_flop = size == ProblemSize::other_shards}};
  add_measures_of_regions(figures, measures);
  return measures;
}

bool gains_from_missed_ratings(std::span<const JudgedFigure> figures) {
  return std::ranges::any_of(figures, [](const JudgedFigure& figure) {
    const experiment::LostWork effect = figure.traits.lost_work;
    // Any figure may gain, except one that lost work does not improve, and a quality of the result, which it harms.
    return effect != experiment::LostWork::no_gain && effect != experiment::LostWork::harms;
  });
}

double shortfall_of(double work, double most) {
  constexpr double kNineDecimals = 1e9;
  const bool has_work = work > 0;
  if (!has_work) return 1;
  const double shortfall = 1 - work / std::max(work, most);
  // Round the result, so that nine of ten shards fall short by exactly a tenth, which is still tolerated.
  return std::round(kNineDecimals * shortfall) / kNineDecimals;
}

}  // namespace stakemine::study
