// SPDX-License-Identifier: Apache-2.0
/// Compares updates with each other, and with their true values.
#pragma once

#include "protocol/run_parts.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstring>
#include <span>
#include <vector>

namespace stakemine::protocol {

[[nodiscard]] inline bool equal_bits(std::span<const double> a, std::span<const double> b) {
  return a.empty() || std::memcmp(a.data(), b.data(), a.size_bytes()) == 0;
}

[[nodiscard]] inline bool is_valid_update(std::span<const double> update) {
  return std::ranges::all_of(update, [](double number) { return std::isfinite(number); });
}

/// Whether two dishonest miners would send equal and valid updates for the same shards.
[[nodiscard]] inline bool forge_alike(const Population& population, MinerIndex a, MinerIndex b) {
  const PopulationGroup& first = population.groups[population.group[a]];
  const PopulationGroup& second = population.groups[population.group[b]];
  if (!first.forgery.is_valid) return false;
  if (first.forgery.differs_by_miner && a != b) return false;
  // Groups with equal fingerprints send equal updates. If they have none, the names of their behaviours decide.
  if (first.forgery.fingerprint != second.forgery.fingerprint) return false;
  const bool has_fingerprint = first.forgery.fingerprint != 0;
  return has_fingerprint || first.behavior_name == second.behavior_name;
}

/// Compares the updates of a plan bit by bit. An invalid update agrees with no other. If the task's updates are empty
/// vectors, the behaviours of their miners decide.
class UpdateComparison {
 public:
  UpdateComparison(const RoundState& round, const Population& population) : round_(round), population_(population) {}

  [[nodiscard]] bool agree(std::size_t a, std::size_t b) const {
    if (a == b) return true;
    const bool has_numbers = !round_.updates.row(a).empty();
    if (has_numbers) return equal_bits(round_.updates.row(a), round_.updates.row(b)) && is_valid(a);
    if (is_honest(a) || is_honest(b)) return is_honest(a) && is_honest(b);
    return forge_alike(population_, round_.plan.miner[a], round_.plan.miner[b]);
  }
  [[nodiscard]] bool is_valid(std::size_t update) const {
    if (!round_.updates.row(update).empty()) return is_valid_update(round_.updates.row(update));
    if (is_honest(update)) return true;
    const PopulationGroup& group = population_.groups[population_.group[round_.plan.miner[update]]];
    return group.forgery.is_valid;
  }
  /// Whether the update's miner is honest, or is an attacker that behaves honestly in this round.
  [[nodiscard]] bool is_honest(std::size_t update) const {
    const MinerIndex miner = round_.plan.miner[update];
    return population_.behavior(miner).is_honest() || round_.is_paused_attacker(miner);
  }

 private:
  const RoundState& round_;
  const Population& population_;
};

/// Recomputes updates to find out whether they are correct. Audits use it, and so do the metrics that count the wrong
/// updates that verification has missed. If the task cannot recompute, an update is correct if its miner is honest.
class Recomputation {
 public:
  Recomputation(const RoundState& round, const Population& population, const Workload& workload)
      : round_(round), population_(population), workload_(workload), result_(workload.update_size()) {}

  /// Whether the update is correct.
  [[nodiscard]] bool confirms(std::size_t update) {
    const bool has_numbers = !result_.empty();
    if (!has_numbers || !workload_.can_recompute()) return UpdateComparison{round_, population_}.is_honest(update);
    // If miners keep a state, such as the residual of error feedback, confirm an honest miner's update without
    // computing it. An audit would fetch that residual, and so get the same update.
    const bool miners_keep_state = workload_.compute_has_effects();
    if (miners_keep_state && population_.behavior(round_.plan.miner[update]).is_honest()) return true;
    // An asynchronous run has stored what honest miners would have sent.
    const bool knows_true_updates = round_.true_updates.rows > 0;
    if (knows_true_updates) return equal_bits(round_.true_updates.row(update), round_.updates.row(update));
    workload_.recompute(round_.plan.miner[update], round_.plan.shards[update], result_);
    return equal_bits(result_, round_.updates.row(update));
  }
  [[nodiscard]] bool is_wrong(std::size_t update) {
    return !population_.behavior(round_.plan.miner[update]).is_honest() && !confirms(update);
  }

 private:
  const RoundState& round_;
  const Population& population_;
  const Workload& workload_;
  std::vector<double> result_;
};

}  // namespace stakemine::protocol
