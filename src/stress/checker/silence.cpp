// SPDX-License-Identifier: Apache-2.0
#include "stress/checker/silence.hpp"

namespace stakemine::stress::checker {

Silence::Silence(const CheckedRun& run, std::span<const Cut> cuts, const HistoryRow& row) {
  const auto& leader = run.rounds[row.round - 1].leader;
  for (const Cut& cut : cuts) {
    const bool deafens_leader =
        cut.kind == Cut::Kind::window && run.has_leaders() && leader && cut.inside[run.population.size() + *leader];
    if (separates(run, cut, row) || deafens_leader) parts_.push_back(&cut.periods);
  }
}

double Silence::first_s(double from_s) const {
  double earliest_s = kNoTime;
  for (const Periods* part : parts_) earliest_s = std::min(earliest_s, part->first_s(from_s));
  return earliest_s;
}

double Silence::end_s(double from_s) const {
  while (from_s != kNoTime && first_s(from_s) == from_s)
    for (const Periods* part : parts_) from_s = part->end_s(from_s);
  return from_s;
}

std::vector<Periods::Period> Silence::within(const Periods::Period& period) const {
  std::vector<Periods::Period> found;
  for (double from_s = first_s(period.from_s); from_s != kNoTime && from_s <= period.until_s;) {
    found.push_back({from_s, end_s(from_s)});
    from_s = first_s(found.back().until_s);
  }
  return found;
}

bool loses_by_chance(const network::FaultsConfig& faults) {
  return faults.loss.rate > 0 ||
         std::ranges::any_of(faults.loss.windows, [](const network::FaultWindow& window) { return window.rate < 1; });
}

}  // namespace stakemine::stress::checker
