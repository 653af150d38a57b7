// SPDX-License-Identifier: Apache-2.0
#include "report/answer/sweep_long_runs.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

namespace stakemine::report {
namespace {

class CellRepeater {
 public:
  CellRepeater(const SweepReport& report, const JudgedSweep& judged, study::SearchRuns& runs)
      : report_(report), judged_(judged), runs_(runs) {}

  SweepLongRuns of_ends() && {
    std::set<std::pair<double, std::uint64_t>> by_value;
    for (std::uint64_t cell = 0; cell < judged_.sweep().cell_count(); ++cell)
      if (const Candidate one = cell_candidate(judged_, cell); one.missing == 0)
        by_value.emplace(one.estimate.value, cell);
    if (!by_value.empty()) repeat(by_value.rbegin()->second);
    if (by_value.size() > 1) repeat(by_value.begin()->second);
    return std::move(result_);
  }

  SweepLongRuns of_options(const Ranking& ranking) && {
    const double best = long_value_of(ranking.best(), ranking.settings);
    const Candidate& rival = ranking.ranked[1];
    if (rival.place == Place::set_aside) return std::move(result_);
    const double second = long_value_of(rival, ranking.settings);
    const double lead = judged_.figure().better == Better::higher ? second - best : best - second;
    if (lead <= study::kLeastDifference * std::abs(best)) return std::move(result_);
    result_.winner = rival.name;
    for (NamedLongRun& cell : result_.cells) cell.changes_verdict = true;
    return std::move(result_);
  }

 private:
  // Estimates the figure of an option in the long run, from the drift of its repeated cells.
  double long_value_of(const Candidate& option, const std::vector<std::uint64_t>& settings) {
    const std::set<std::uint64_t> repeated{settings.front(), settings[settings.size() / 2], settings.back()};
    double before = 0, after = 0;
    for (const std::uint64_t setting : repeated) {
      const double value = cell_candidate(judged_, setting + option.cell).estimate.value;
      const study::FigureDrift drift = repeat(setting + option.cell);
      before += value;
      after += value > 0 ? value * drift.factor() : drift.long_value;
    }
    if (before > 0) return option.estimate.value * after / before;
    return option.estimate.value + after / static_cast<double>(repeated.size());
  }

  study::FigureDrift repeat(std::uint64_t cell) {
    const study::Sweep& sweep = judged_.sweep();
    const std::string path = figure_path_of(sweep.sweep_config().metrics.front());
    study::LongRunSubject subject{.name = std::to_string(cell),
                                  .config = [&] { return sweep.config(cell); },
                                  .first_trial = sweep.trial(cell * judged_.repetitions()),
                                  .figures = {{path}}};
    for (std::uint64_t repetition = 0; repetition < judged_.repetitions(); ++repetition)
      subject.short_runs.push_back(report_.result.records[judged_.trial(cell, repetition).row]);
    const auto run = study::repeat_for_longer(std::move(subject), runs_);
    result_.cells.push_back({"`" + sweep.name(cell) + "`", run});
    return run != nullptr ? run->drift_of(path) : study::FigureDrift{};
  }

  const SweepReport& report_;
  const JudgedSweep& judged_;
  study::SearchRuns& runs_;
  SweepLongRuns result_;
};

}  // namespace

bool SweepLongRuns::has_tested_warm_up() const {
  return !cells.empty() && std::ranges::all_of(cells, study::has_tested_warm_up, &NamedLongRun::run);
}

study::Ruling SweepLongRuns::revised(study::Ruling ruling) const {
  for (const NamedLongRun& cell : cells)
    if (cell.run != nullptr) ruling = cell.run->revised(ruling);
  return ruling;
}

SweepLongRuns long_runs_of(const SweepReport& report, const JudgedSweep& judged, const std::optional<Ranking>& ranking,
                           study::SearchRuns* runs) {
  if (!report.is_complete || !study::traits_of(judged.figure().path).has_steady_state() ||
      study::varies_rounds(judged.sweep().axes()))
    return {};
  study::SearchRuns stored{report.check_records};
  CellRepeater repeater{report, judged, runs != nullptr ? *runs : stored};
  return ranking ? std::move(repeater).of_options(*ranking) : std::move(repeater).of_ends();
}

}  // namespace stakemine::report
