// SPDX-License-Identifier: Apache-2.0
#include "study/judge/sweep_ranking.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

namespace stakemine::study {
namespace {

// Lists the axes that change nothing but the seed.
std::vector<std::size_t> seed_axes(const Sweep& sweep) {
  std::vector<std::size_t> axes;
  for (std::size_t axis = 0; axis < sweep.axes().size(); ++axis) {
    const auto& changes = sweep.axes()[axis].points.front().changes;
    const bool sets_only_seed = changes.size() == 1 && changes.front().path.front() == "seed";
    if (sets_only_seed) axes.push_back(axis);
  }
  return axes;
}

// Returns the share of an option's runs that have failed, and then the share that is `missing`.
std::pair<double, double> defect_shares_of(const SweepOption& option) {
  const auto runs = static_cast<double>(option.failures.runs);
  const double failed_share = static_cast<double>(option.failures.failed) / runs;
  const double missing_share = static_cast<double>(option.missing) / runs;
  return {failed_share, missing_share};
}

// Whether an option has clearly lost against the best one, by its figure or by its failures.
bool has_lost_to_best(const SweepOption& option) {
  return option.place == RankPlace::worse || option.place == RankPlace::set_aside;
}

// Orders the options in these settings, first by their defects (failed or missing runs) and then by their figure, and
// compares each with the best one. Leaves out those that have neither a value nor a failure.
std::vector<SweepOption> ranked_options(const SweepTrials& judged, std::span<const std::uint64_t> options,
                                        std::span<const std::uint64_t> settings) {
  std::vector<SweepOption> ranked;
  for (const std::uint64_t option : options) {
    SweepOption candidate = candidate_in(judged, option, settings);
    const bool has_value = !candidate.estimate.by_seed.empty();
    if (has_value || candidate.failures.failed > 0) ranked.push_back(std::move(candidate));
  }

  const bool is_higher_better = judged.traits().better == experiment::Better::higher;
  const auto sort_key = [&](const SweepOption& candidate) {
    const double value = candidate.estimate.value;
    return std::pair{defect_shares_of(candidate), is_higher_better ? -value : value};
  };
  std::ranges::stable_sort(ranked, {}, sort_key);

  for (SweepOption& candidate : ranked) {
    const SweepOption& best = ranked.front();
    const bool has_more_defects = defect_shares_of(candidate) > defect_shares_of(best);
    candidate.place = has_more_defects ? RankPlace::set_aside : rank_beside(best, candidate);
  }
  return ranked;
}

// Ranks the options in each setting alone. Names the cells that win there without a failure, and clearly beat the
// option that is best overall.
std::vector<std::string> exceptions_of(const SweepTrials& judged, const SweepRanking& ranking,
                                       std::span<const std::uint64_t> options) {
  constexpr double kMinException = 0.05;
  std::vector<std::string> cells;
  for (const std::uint64_t setting : ranking.settings) {
    const std::vector<SweepOption> ranked_here = ranked_options(judged, options, {&setting, 1});
    const auto overall_best = std::ranges::find(ranked_here, ranking.best().cell, &SweepOption::cell);
    const bool is_beaten = overall_best != ranked_here.end() && has_lost_to_best(*overall_best);
    if (!is_beaten) continue;
    const SweepOption& best_here = ranked_here.front();
    if (best_here.failures.failed > 0) continue;
    const double lead = std::abs(relative_lead(best_here.estimate.value, overall_best->estimate.value));
    const bool has_more_defects = overall_best->place == RankPlace::set_aside;
    if (has_more_defects || lead > kMinException) cells.push_back(judged.sweep().name(setting + best_here.cell));
  }
  return cells;
}

}  // namespace

std::uint64_t network_of_cell(const Sweep& sweep, std::uint64_t cell) {
  const std::uint64_t offset_by_seeds = cell_on_axes(sweep, cell, seed_axes(sweep));
  return cell - offset_by_seeds;
}

SweepOption candidate_in(const SweepTrials& judged, std::uint64_t option, std::span<const std::uint64_t> settings) {
  const Sweep& sweep = judged.sweep();
  SweepOption candidate{.cell = option};
  std::set<std::pair<std::uint64_t, std::uint64_t>> counted;  // the network and the seed of each run
  std::vector<Observation> values;
  for (const std::uint64_t setting : settings) {
    const std::uint64_t cell = setting + option;
    // Cells that differ only in their seeds are one network. The estimate pools the runs of each network separately.
    const std::uint64_t network = network_of_cell(sweep, cell);
    for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition) {
      const SweepTrials::Trial& trial = judged.trial(cell, repetition);
      const std::uint64_t seed = sweep.trial(cell * judged.repetitions() + repetition).seed;
      if (!trial.has_record) continue;
      // Skip a run that is counted already. With an axis of seeds, two cells can have the same network and seed.
      const bool is_new_run = counted.emplace(network, seed).second;
      if (!is_new_run) continue;

      candidate.failures.add(trial);
      candidate.rows.push_back(trial.row);
      if (trial.value) values.push_back({.value = *trial.value, .seed = seed, .run = trial.facts, .setting = network});
      const bool may_gain_from_failure = trial.is_failed && judged.gains_from_loss();
      if (!trial.value || may_gain_from_failure) ++candidate.missing;
    }
  }
  const Estimator estimator{judged.traits().kind, range_of(judged.traits().unit)};
  candidate.estimate = estimate_figure(estimator, values);
  return candidate;
}

double relative_lead(double first, double second) {
  if (first == second) return 0;
  return (first - second) / std::max(std::abs(first), std::abs(second));
}

std::vector<config::Override> changes_of_option(const Sweep& sweep, const SweepRanking& ranking,
                                                const SweepOption& option) {
  const std::vector<std::size_t> points = sweep.points(option.cell);
  std::vector<config::Override> changes;
  for (const std::size_t axis : ranking.axes)
    std::ranges::copy(sweep.axes()[axis].points[points[axis]].changes, std::back_inserter(changes));
  return changes;
}

SweepOption cell_candidate(const SweepTrials& judged, std::uint64_t cell) {
  // Use the cell as the option, with a single setting that adds nothing to it.
  constexpr std::array<std::uint64_t, 1> kNoOffset{0};
  SweepOption candidate = candidate_in(judged, cell, kNoOffset);
  candidate.name = judged.sweep().name(cell);
  return candidate;
}

RankPlace rank_beside(const SweepOption& best, const SweepOption& other) {
  if (&best == &other) return RankPlace::best;
  // Compare no means if a run is missing, because they would cover only the runs that went well.
  if (best.missing + other.missing > 0) return RankPlace::undecided;
  const double lead = std::abs(relative_lead(best.estimate.value, other.estimate.value));
  if (lead <= kLeastDifference) return RankPlace::tie;
  const bool differs_clearly =
      is_clearly_more(best.estimate, other.estimate) || is_clearly_more(other.estimate, best.estimate);
  return differs_clearly ? RankPlace::worse : RankPlace::undecided;
}

std::vector<const SweepOption*> SweepRanking::to_confirm() const {
  const auto first_rejected = std::ranges::find_if(ranked, has_lost_to_best);
  if (first_rejected == ranked.end()) return {};
  // An option that was set aside has lost by its failures, so there is no lead in the figure to confirm.
  if (first_rejected->place == RankPlace::set_aside) return {&best()};
  return {&best(), &*first_rejected};
}

std::optional<SweepRanking> rank_options(const SweepTrials& judged) {
  const Sweep& sweep = judged.sweep();
  SweepRanking ranking{.axes = choice_axes(sweep)};
  if (judged.traits().better == experiment::Better::neither || ranking.axes.empty()) return std::nullopt;

  // Split the number of each cell into its option and its setting.
  const bool varies_seed = !seed_axes(sweep).empty();
  std::vector<std::uint64_t> options;
  std::set<std::uint64_t> settings;
  for (std::uint64_t cell = 0; cell < sweep.cell_count(); ++cell) {
    const std::uint64_t option = cell_on_axes(sweep, cell, ranking.axes);
    const std::uint64_t setting = cell - option;
    if (setting == 0) options.push_back(option);  // The first setting lists each option once.
    // Keep the setting if some run has not failed. With an axis of seeds, keep all, since a cell may fail by chance.
    const bool keeps_setting = varies_seed || failed_runs_of(judged, cell).failed < judged.repetitions();
    if (keeps_setting) settings.insert(setting);
  }
  ranking.settings.assign(settings.begin(), settings.end());
  ranking.is_averaged = options.size() < sweep.cell_count();
  ranking.skips_failed_cells = options.size() * settings.size() < sweep.cell_count();

  ranking.ranked = ranked_options(judged, options, ranking.settings);
  if (ranking.ranked.size() < 2) return std::nullopt;
  const FailedRuns& failures_of_best = ranking.best().failures;
  const bool best_always_fails = failures_of_best.failed == failures_of_best.runs;
  if (best_always_fails) return std::nullopt;
  // List no exceptions if an axis sets the seed, since an option may then win a single setting by chance.
  if (!varies_seed) ranking.exceptions = exceptions_of(judged, ranking, options);
  return ranking;
}

}  // namespace stakemine::study
