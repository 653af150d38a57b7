// SPDX-License-Identifier: Apache-2.0
/// Keyed randomness: every draw is a pure function of (seed, purpose, node, round, position). A run therefore does not
/// depend on the order of draws, changing one node leaves the draws of all others unchanged, and threads share nothing.
/// Uses Philox4x64-10 (Salmon, Moraes, Dror, Shaw 2011, "Parallel random numbers: as easy as 1, 2, 3") from Random123.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <utility>

namespace stakemine {

/// The use of a stream of draws. Each kind of draw has its own purpose, so that no two kinds can get the same numbers.
/// The values are part of the results: append new ones, never renumber.
enum class Purpose : std::uint64_t {
  stake = 1,
  speed = 2,
  latency = 3,
  bandwidth = 4,
  shard_shuffle = 5,
  test_split = 6,
  allocation_order = 7,
  allocation_offset = 8,
  behavior = 9,
  model_initial = 10,
  dataset = 11,
  test = 12,
  bucketing = 13,
  outage = 32,
  outage_share = 33,
  message_fault = 34,
  contribution = 40,
  rating = 41,
  rating_sample = 42,
  held_out = 43,
  delegation = 44,
  privacy_noise = 45,
  aggregation_ring = 46,
  ties = 47,
  range_order = 48,
  bootstrap = 64,  // used by studies, not by runs
  stress = 65,
  clients = 66,
  audit = 67,  ///< the number by which a verification decides about an update
  checkers = 68,
  checkers_by_stake = 69,
  chunk_checkers = 70,  ///< under `dispatch`
  asynchronous_audit = 71,
  asynchronous_checkers = 72,
  outvoted_failure = 73,  ///< whether a miner that was outvoted in some pieces fails
  tied_updates = 74,
  allocation_policy = 75,
  gossip_groups = 76,
  row_order = 77,  ///< of a table of miners
  capacity = 78,
  confirmed_capacity = 79,
  work_cost = 80,
  path_latency = 81,
  jitter = 82,
  ring_messages = 83,
  grid_rounding = 84,  ///< of a masked update
  intermittent_attack = 85,
  sample_forgery = 86,  ///< shows whether two groups forge alike
  next_leader = 87,
  leader_check = 88,
  own_rows = 89,  ///< on which a validator tests an update
  match_noise = 90,
  contribution_rows = 91,
  reward_rule = 92,
  external_model = 93,
  test_holders = 94,
  game_seeds = 95,
  deviating_members = 96,
  switching_order = 97,  ///< in which members of a game take another strategy
  typical_value = 98,  ///< of a distribution, for the reliefs of `scale`
  rating_ties = 99,
  arrivals = 100,
  routing = 101,  ///< of requests to miners
};

/// One stream of draws. Copyable; not thread-safe (create one for each use, which costs nothing). About 3 ns per draw.
class KeyedRandom {
 public:
  KeyedRandom(std::uint64_t seed, Purpose purpose, std::uint64_t node = 0, std::uint64_t round = 0) noexcept;

  /// 64 uniform bits.
  [[nodiscard]] std::uint64_t bits() noexcept;
  /// Uniform in [0, 1), a multiple of 2^-53.
  [[nodiscard]] double uniform() noexcept;
  /// Uniform in (0, 1): (k + ½)·2^-52, so that its logarithm is finite.
  [[nodiscard]] double uniform_open() noexcept;
  /// Uniform in [0, bound), without bias (Lemire 2019, "Fast random integer generation in an interval"). bound ≥ 1.
  [[nodiscard]] std::uint64_t below(std::uint64_t bound) noexcept;
  /// Standard normal, by the Box–Muller transform. Uses two draws of bits() for each number and stores none.
  [[nodiscard]] double normal() noexcept;
  /// Exponential with mean 1.
  [[nodiscard]] double exponential() noexcept;

 private:
  std::uint64_t seed_, purpose_, node_, round_;
  std::uint64_t block_ = 0;
  std::array<std::uint64_t, 4> buffer_{};
  unsigned next_ = 4;
};

/// Puts `items` into a uniformly random order (Fisher–Yates).
template <class T>
void shuffle(std::span<T> items, KeyedRandom& random) {
  for (std::size_t left = items.size(); left > 1; --left) std::swap(items[left - 1], items[random.below(left)]);
}

}  // namespace stakemine
