// SPDX-License-Identifier: Apache-2.0
/// What rotating leaders may do to updates: censor those of some groups, or lose a whole round.
#pragma once

#include "experiment/config/leaders.hpp"
#include "stress/checker/checked_run.hpp"

#include <algorithm>

namespace stakemine::stress::checker {

[[nodiscard]] inline bool has_leaders(const CheckedRun& run) {
  return experiment::leader_options(run.config).has_value();
}

/// Whether an update that arrived is called late, and some leader censors its group.
[[nodiscard]] inline bool is_censored(const CheckedRun& run, const HistoryRow& row) {
  if (row.outcome != Outcome::late || row.arrived_s == kNoTime) return false;
  const std::string& name = run.population.groups[run.population.group[row.miner]].name;
  return std::ranges::any_of(run.config.validators, [&](const experiment::ValidatorGroupConfig& group) {
    return group.as_leader && std::ranges::count(group.as_leader->censors, name) > 0;
  });
}

/// In a void round, nothing counts.
[[nodiscard]] inline bool may_be_void(const CheckedRun& run, const CheckedRound& round) {
  return round.lost_shards == round.shards && has_leaders(run);
}

/// The outcomes of such a round do not tell for what the leader has waited.
[[nodiscard]] inline bool leader_dropped_updates(const CheckedRun& run, const CheckedRound& round) {
  return may_be_void(run, round) ||
         std::ranges::any_of(round.rows, [&](const HistoryRow& row) { return is_censored(run, row); });
}

}  // namespace stakemine::stress::checker
