// SPDX-License-Identifier: Apache-2.0
#include "study/judge/sweep_ranking.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

namespace stakemine::study {
namespace {

std::vector<std::size_t> seed_axes(const Sweep& sweep) {
  std::vector<std::size_t> axes;
  for (std::size_t axis = 0; axis < sweep.axes().size(); ++axis)
    if (const auto& changes = sweep.axes()[axis].points.front().changes;
        changes.size() == 1 && changes.front().path.front() == "seed")
      axes.push_back(axis);
  return axes;
}

// The repetitions of an axis of seeds overlap, and each run counts once.
SweepOption candidate_in(const SweepTrials& judged, std::uint64_t option, std::span<const std::uint64_t> settings) {
  const Sweep& sweep = judged.sweep();
  SweepOption one{.cell = option};
  std::set<std::pair<std::uint64_t, std::uint64_t>> counted;
  std::vector<Observation> values;
  for (const std::uint64_t setting : settings) {
    const std::uint64_t cell = setting + option, network = network_of_cell(sweep, cell);
    for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition) {
      const SweepTrials::Trial& trial = judged.trial(cell, repetition);
      const std::uint64_t seed = sweep.trial(cell * judged.repetitions() + repetition).seed;
      if (!trial.has_record || !counted.emplace(network, seed).second) continue;
      one.failures.add(trial);
      one.rows.push_back(trial.row);
      if (trial.value) values.push_back({*trial.value, seed, trial.facts, network});
      if (!trial.value || (trial.is_failed && judged.gains_from_loss())) ++one.missing;
    }
  }
  one.estimate = estimate_figure({judged.traits().kind, range_of(judged.traits().unit)}, values);
  return one;
}

// By how much the first value is larger, as a share of the larger one.
double relative_lead(double first, double second) {
  return first == second ? 0 : (first - second) / std::max(std::abs(first), std::abs(second));
}

std::vector<SweepOption> ranked_options(const SweepTrials& judged, std::span<const std::uint64_t> options,
                                        std::span<const std::uint64_t> settings) {
  std::vector<SweepOption> ranked;
  for (const std::uint64_t option : options)
    if (SweepOption one = candidate_in(judged, option, settings);
        !one.estimate.by_seed.empty() || one.failures.failed > 0)
      ranked.push_back(std::move(one));
  const auto defects = [](const SweepOption& one) {
    const auto runs = static_cast<double>(one.failures.runs);
    return std::pair{static_cast<double>(one.failures.failed) / runs, static_cast<double>(one.missing) / runs};
  };
  std::ranges::stable_sort(ranked, {}, [&](const SweepOption& one) {
    return std::pair{defects(one),
                     judged.traits().better == experiment::Better::higher ? -one.estimate.value : one.estimate.value};
  });
  for (SweepOption& one : ranked)
    one.place = defects(one) > defects(ranked.front()) ? RankPlace::set_aside : place_beside(ranked.front(), one);
  return ranked;
}

std::vector<std::string> exceptions_of(const SweepTrials& judged, const SweepRanking& ranking,
                                       std::span<const std::uint64_t> options) {
  constexpr double kLeastException = 0.05;
  std::vector<std::string> cells;
  for (const std::uint64_t setting : ranking.settings) {
    const std::vector<SweepOption> local = ranked_options(judged, options, {&setting, 1});
    const auto own = std::ranges::find(local, ranking.best().cell, &SweepOption::cell);
    if (own == local.end() || own->place < RankPlace::worse || local.front().failures.failed > 0) continue;
    if (own->place == RankPlace::set_aside ||
        std::abs(relative_lead(local.front().estimate.value, own->estimate.value)) > kLeastException)
      cells.push_back(judged.sweep().name(setting + local.front().cell));
  }
  return cells;
}

}  // namespace

std::uint64_t network_of_cell(const Sweep& sweep, std::uint64_t cell) {
  return cell - cell_on_axes(sweep, cell, seed_axes(sweep));
}

SweepOption cell_candidate(const SweepTrials& judged, std::uint64_t cell) {
  SweepOption one = candidate_in(judged, cell, std::array<std::uint64_t, 1>{0});
  one.name = judged.sweep().name(cell);
  return one;
}

RankPlace place_beside(const SweepOption& best, const SweepOption& other) {
  if (&best == &other) return RankPlace::best;
  if (best.missing + other.missing > 0) return RankPlace::undecided;  // The means are those of the survivors.
  const FigureEstimate &first = best.estimate, &second = other.estimate;
  if (std::abs(relative_lead(first.value, second.value)) <= kLeastDifference) return RankPlace::tie;
  return is_clearly_more(first, second) || is_clearly_more(second, first) ? RankPlace::worse : RankPlace::undecided;
}

std::vector<const SweepOption*> SweepRanking::to_confirm() const {
  const auto rejected =
      std::ranges::find_if(ranked, [](const SweepOption& one) { return one.place >= RankPlace::worse; });
  if (rejected == ranked.end()) return {};
  if (rejected->place == RankPlace::set_aside) return {&best()};
  return {&best(), &*rejected};
}

std::optional<SweepRanking> rank_options(const SweepTrials& judged) {
  const Sweep& sweep = judged.sweep();
  SweepRanking ranking{.axes = choice_axes(sweep)};
  if (judged.traits().better == experiment::Better::neither || ranking.axes.empty()) return std::nullopt;
  const bool varies_seed = !seed_axes(sweep).empty();  // A single cell then fails or wins by chance.
  std::vector<std::uint64_t> options;
  std::set<std::uint64_t> settings;
  for (std::uint64_t cell = 0; cell < sweep.cell_count(); ++cell) {
    const std::uint64_t option = cell_on_axes(sweep, cell, ranking.axes);
    if (option == cell) options.push_back(cell);
    if (varies_seed || failed_runs_of(judged, cell).failed < judged.repetitions()) settings.insert(cell - option);
  }
  ranking.settings.assign(settings.begin(), settings.end());
  ranking.is_averaged = options.size() < sweep.cell_count();
  ranking.skips_failed_cells = options.size() * settings.size() < sweep.cell_count();
  ranking.ranked = ranked_options(judged, options, ranking.settings);
  if (ranking.ranked.size() < 2 || ranking.best().failures.failed == ranking.best().failures.runs) return std::nullopt;
  if (!varies_seed) ranking.exceptions = exceptions_of(judged, ranking, options);
  return ranking;
}

RankingCheck check_ranking(const SweepTrials& judged, const SweepRanking& ranking, const SweepTrials& fresh) {
  using enum Ruling;
  using enum RankingCheck::Reason;
  const std::vector<const SweepOption*> tested = ranking.to_confirm();
  if (tested.empty() || fresh.path() != judged.path()) return {};
  const SweepOption best = candidate_in(fresh, tested.front()->cell, ranking.settings);
  const SweepOption rival = candidate_in(fresh, tested.back()->cell, ranking.settings);
  if (std::min(best.rows.size(), rival.rows.size()) < ranking.best().rows.size()) return {};
  if (best.failures.failed > ranking.best().failures.failed) return {refuted, own_failures, best.failures};
  if (best.estimate.rests_on_one_seed()) return {by_chance, one_seed};
  if (tested.size() == 1) return {best.failures.failed > 0 ? by_chance : confirmed, own_failures, best.failures};
  if (rival.failures.failed > best.failures.failed) return {confirmed, rival_failures, rival.failures};

  const double sign = judged.traits().better == experiment::Better::higher ? 1 : -1;
  std::vector<double> leads;
  for (const auto& [seed, value] : rival.estimate.by_seed) {
    const auto own = best.estimate.by_seed.find(seed);
    leads.push_back(own == best.estimate.by_seed.end() ? NAN : sign * relative_lead(own->second, value));
  }
  return {best.estimate.value == rival.estimate.value ? refuted : ruling_on(leads), lead};  // Equal values are no lead.
}

}  // namespace stakemine::study
