// SPDX-License-Identifier: Apache-2.0
#include "study/judge/useful_work.hpp"

#include "stakemine/study/sweep.hpp"
#include "stakemine/tasks/task.hpp"
#include "stakemine/tasks/timing_task.hpp"

#include "config/upper_limit.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::study {
namespace {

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

}  // namespace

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

experiment::Better wanted_by(const config::Condition& condition) {
  return config::is_upper_limit(condition) ? experiment::Better::lower : experiment::Better::higher;
}

double WorkMeasure::of(const RunWork& work) const {
  if (basis == Basis::ratings) return 1 - work.missed_ratings;
  if (basis == Basis::region)
    return figure < work.lost_in_region.size() ? 1 - work.lost_in_region[figure].value_or(0) : 1;
  const double shards = work.useful + (allows_loss || allows_lost_work ? work.lost_share * work.assigned : 0);
  // Lost shards that are longer than the mean count as so many more.
  const double further_loss = allows_lost_work ? 0 : std::max(0.0, work.lost_work_share - work.lost_share);
  const double done = std::max(0.0, shards - further_loss * work.assigned);
  if (basis == Basis::assigned) return done / std::max(1.0, work.assigned);
  const double of_run = in_flop && work.flop_per_shard() > 0 ? shards * work.flop_per_shard() : done;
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
  const auto sizes_job = [](const JudgedFigure& one) { return one.traits.sizes_job && one.wanted == higher; };
  const bool is_share = size == ProblemSize::varies || effect == flatters_share || effect == unknown ||
                        std::ranges::any_of(figures, sizes_job);
  const WorkMeasure::Basis of_amount = effect == flatters_round || has("rounds") ? round : run;
  std::vector<WorkMeasure> measures{{.basis = is_share ? assigned : of_amount,
                                     .allows_loss = wants("lost_share", lower),
                                     .allows_lost_work = wants("lost_work_share", lower),
                                     .in_flop = size == ProblemSize::other_shards}};
  for (const JudgedFigure& one : figures) {
    const std::string name = region_of_figure(one.path);
    if (!name.empty() && one.traits.is_flattered() && !wants(name + "/lost_share", lower) &&
        std::ranges::count(measures, name, &WorkMeasure::region) == 0)
      measures.push_back({.basis = region, .figure = one.place, .region = name});
  }
  return measures;
}

bool gains_from_missed_ratings(std::span<const JudgedFigure> figures) {
  return std::ranges::any_of(figures, [](const JudgedFigure& figure) {
    const experiment::LostWork effect = figure.traits.lost_work;
    return effect != experiment::LostWork::no_gain && effect != experiment::LostWork::harms;
  });
}

// The result is rounded, so that nine of ten shards fall short by exactly a tenth, which is still tolerated.
double shortfall_of(double work, double most) {
  constexpr double kSteps = 1e9;
  return work > 0 ? std::round(kSteps * (1 - work / std::max(work, most))) / kSteps : 1;
}

}  // namespace stakemine::study
