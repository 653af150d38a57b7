// SPDX-License-Identifier: Apache-2.0
/// Chooses proposers by smooth weighted round robin: in each turn every validator's priority grows by its stake; the
/// one with the highest priority proposes, and its priority falls by the total stake. Sources: Tendermint's proposer
/// selection (Buchman, Kwon and Milosevic 2018, "The latest gossip on BFT consensus") and nginx's upstream balancing
/// (2012).
///
/// With constant stakes, turns repeat with the period total / gcd of the stakes, in which each validator has exactly
/// its share, and at no time is one a whole turn ahead of its share. This protects against starvation, but everybody
/// can predict the next proposer and attack it.
#pragma once

#include "stakemine/core/archive.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::consensus {

/// Not thread-safe; copyable.
class ProposerRotation {
 public:
  explicit ProposerRotation(std::size_t validators) : priority_(validators) {}

  /// The next proposer; at a tie the lowest index, never a validator without stake. \param stake [validators], in
  /// units, at least one positive. A total of more than 56 bits is counted in larger units. Stakes may change between
  /// turns: a validator's lead or lag keeps its value in turns, and one that had no stake begins 1.125 turns behind
  /// the mean, as in CometBFT. O(validators).
  std::uint32_t next(std::span<const std::uint64_t> stake);
  void serialize(Archive& archive) { archive(priority_, total_); }

 private:
  void rescale(std::int64_t total);

  std::vector<std::int64_t> priority_;
  std::int64_t total_ = 0;  // total stake at the last turn
};

}  // namespace stakemine::consensus
