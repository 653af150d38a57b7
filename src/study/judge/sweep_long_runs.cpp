// SPDX-License-Identifier: Apache-2.0
#include "study/judge/sweep_long_runs.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

namespace stakemine::study {
namespace {

class CellRepeater {
 public:
  CellRepeater(const SweepTrials& judged, SearchRuns& runs) : judged_(judged), runs_(runs) {}

  // Repeats the cells with the highest and the lowest figure, among those that have it in all runs.
  SweepLongRuns repeat_extremes() && {
    std::set<std::pair<double, std::uint64_t>> cells_by_value;
    for (std::uint64_t cell = 0; cell < judged_.sweep().cell_count(); ++cell) {
      const SweepOption candidate = cell_candidate(judged_, cell);
      if (candidate.missing == 0) cells_by_value.emplace(candidate.estimate.value, cell);
    }
    if (cells_by_value.empty()) return std::move(result_);
    const std::uint64_t highest = cells_by_value.rbegin()->second;
    const std::uint64_t lowest = cells_by_value.begin()->second;
    repeat(highest);
    if (lowest != highest) repeat(lowest);
    return std::move(result_);
  }

  // Repeats the two best options, and notes whether the second overtakes the first in longer runs.
  SweepLongRuns repeat_best_options(const SweepRanking& ranking) && {
    const double best_value = long_value_of(ranking.best(), ranking.settings);
    result_.cells_of_best = result_.cells.size();
    const SweepOption& rival = ranking.ranked[1];
    const bool rival_fails_more_often = rival.place == RankPlace::set_aside;
    if (rival_fails_more_often) return std::move(result_);
    const double rival_value = long_value_of(rival, ranking.settings);
    const bool is_higher_better = judged_.traits().better == experiment::Better::higher;
    const double lead_of_rival = is_higher_better ? rival_value - best_value : best_value - rival_value;
    if (lead_of_rival <= kLeastDifference * std::abs(best_value)) return std::move(result_);
    result_.is_overtaken = true;
    for (NamedLongRun& cell : result_.cells) cell.changes_verdict = true;
    return std::move(result_);
  }

 private:
  // Repeats an option in its first, middle and last setting. Returns the figure that it has in the long run, as
  // estimated from the drift of these cells.
  double long_value_of(const SweepOption& option, const std::vector<std::uint64_t>& settings) {
    const std::set<std::uint64_t> repeated{settings.front(), settings[settings.size() / 2], settings.back()};
    std::vector<FigureDrift> cells;
    for (const std::uint64_t setting : repeated) {
      const std::uint64_t cell = setting + option.cell;
      const double value = cell_candidate(judged_, cell).estimate.value;
      const FigureDrift drift = repeat(cell);
      // The drift is that of the first metric, for which another figure may stand in.
      const double long_value = long_run_value(value, {&drift, 1});
      cells.push_back({.path = drift.path, .short_value = value, .long_value = long_value});
    }
    return long_run_value(option.estimate.value, cells);
  }

  // Repeats a cell for longer, and adds it to the result. Returns the drift of the sweep's first metric.
  FigureDrift repeat(std::uint64_t cell) {
    const Sweep& sweep = judged_.sweep();
    const std::string& path = judged_.metrics().all().front().path;
    LongRunSubject subject{.name = std::to_string(cell),
                           .config = [&] { return sweep.config(cell); },
                           .first_trial = sweep.trial(cell * judged_.repetitions()),
                           .metrics = judged_.metrics(),
                           .figures = {{path}}};
    for (std::uint64_t repetition = 0; repetition < judged_.repetitions(); ++repetition) {
      const std::uint64_t row = judged_.trial(cell, repetition).row;
      subject.short_runs.push_back(judged_.run(row));
    }
    const std::shared_ptr<const LongRun> long_run = repeat_for_longer(std::move(subject), runs_);
    result_.cells.push_back({"`" + sweep.name(cell) + "`", long_run});
    if (long_run == nullptr) return {};
    return long_run->drift_of(path);
  }

  const SweepTrials& judged_;
  SearchRuns& runs_;
  SweepLongRuns result_;
};

}  // namespace

bool SweepLongRuns::has_tested_warm_up() const {
  return !cells.empty() && std::ranges::all_of(cells, study::has_tested_warm_up, &NamedLongRun::run);
}

double long_run_value(double value, std::span<const FigureDrift> cells) {
  double short_sum = 0;
  double long_sum = 0;
  for (const FigureDrift& cell : cells) {
    short_sum += cell.short_value;
    long_sum += cell.long_value;
  }
  if (short_sum > 0) return value * long_sum / short_sum;
  // A figure that is not positive, such as no loss, cannot be scaled. Add the mean shift instead.
  return value + (long_sum - short_sum) / static_cast<double>(cells.size());
}

SweepLongRuns repeat_cells(const SweepTrials& judged, const SweepRanking* ranking, SearchRuns& runs) {
  // Repeat nothing if the figure has no steady state, or if the sweep itself studies the length of a run.
  if (!judged.traits().has_steady_state() || varies_rounds(judged.sweep().axes())) return {};
  if (ranking == nullptr) return CellRepeater{judged, runs}.repeat_extremes();
  return CellRepeater{judged, runs}.repeat_best_options(*ranking);
}

}  // namespace stakemine::study
