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

  SweepLongRuns of_ends() && {
    std::set<std::pair<double, std::uint64_t>> by_value;
    for (std::uint64_t cell = 0; cell < judged_.sweep().cell_count(); ++cell)
      if (const SweepOption one = cell_candidate(judged_, cell); one.missing == 0)
        by_value.emplace(one.estimate.value, cell);
    if (!by_value.empty()) repeat(by_value.rbegin()->second);
    if (by_value.size() > 1) repeat(by_value.begin()->second);
    return std::move(result_);
  }

  SweepLongRuns of_options(const SweepRanking& ranking) && {
    const double best = long_value_of(ranking.best(), ranking.settings);
    const SweepOption& rival = ranking.ranked[1];
    if (rival.place == RankPlace::set_aside) return std::move(result_);
    const double second = long_value_of(rival, ranking.settings);
    const double lead = judged_.traits().better == experiment::Better::higher ? second - best : best - second;
    if (lead <= kLeastDifference * std::abs(best)) return std::move(result_);
    result_.winner = rival.name;
    for (NamedLongRun& cell : result_.cells) cell.changes_verdict = true;
    return std::move(result_);
  }

 private:
  // Estimates the figure of an option in the long run, from the drift of its repeated cells.
  double long_value_of(const SweepOption& option, const std::vector<std::uint64_t>& settings) {
    const std::set<std::uint64_t> repeated{settings.front(), settings[settings.size() / 2], settings.back()};
    double before = 0, after = 0;
    for (const std::uint64_t setting : repeated) {
      const double value = cell_candidate(judged_, setting + option.cell).estimate.value;
      const FigureDrift drift = repeat(setting + option.cell);
      before += value;
      after += value > 0 ? value * drift.factor() : drift.long_value;
    }
    if (before > 0) return option.estimate.value * after / before;
    return option.estimate.value + after / static_cast<double>(repeated.size());
  }

  FigureDrift repeat(std::uint64_t cell) {
    const Sweep& sweep = judged_.sweep();
    const std::string& path = judged_.layout().metrics().front().path;
    LongRunSubject subject{.name = std::to_string(cell),
                           .config = [&] { return sweep.config(cell); },
                           .first_trial = sweep.trial(cell * judged_.repetitions()),
                           .layout = judged_.layout(),
                           .figures = {{path}}};
    for (std::uint64_t repetition = 0; repetition < judged_.repetitions(); ++repetition)
      subject.short_runs.push_back(judged_.run(judged_.trial(cell, repetition).row));
    const auto run = repeat_for_longer(std::move(subject), runs_);
    result_.cells.push_back({"`" + sweep.name(cell) + "`", run});
    return run != nullptr ? run->drift_of(path) : FigureDrift{};
  }

  const SweepTrials& judged_;
  SearchRuns& runs_;
  SweepLongRuns result_;
};

}  // namespace

bool SweepLongRuns::has_tested_warm_up() const {
  return !cells.empty() && std::ranges::all_of(cells, study::has_tested_warm_up, &NamedLongRun::run);
}

Ruling SweepLongRuns::revised(Ruling ruling) const {
  for (const NamedLongRun& cell : cells)
    if (cell.run != nullptr) ruling = cell.run->revised(ruling);
  return ruling;
}

SweepLongRuns repeat_cells(const SweepTrials& judged, const SweepRanking* ranking, SearchRuns& runs) {
  if (!judged.traits().has_steady_state() || varies_rounds(judged.sweep().axes())) return {};
  return ranking != nullptr ? CellRepeater{judged, runs}.of_options(*ranking) : CellRepeater{judged, runs}.of_ends();
}

}  // namespace stakemine::study
