// SPDX-License-Identifier: Apache-2.0
/// Draws miners by stake for the copies of a batch, so that each gets about its share of the batch's shards.
///
/// The miner for a copy is drawn among those that have no copy yet, or that would stay within their share. If there is
/// no such miner, the copy goes to the one that would then have the fewest shards per stake. That rule favours
/// large miners, so it passes over those that would exceed a cap, if it can.
#pragma once

#include "stakemine/core/random.hpp"

#include "protocol/checks/weight_tree.hpp"

#include <cmath>
#include <optional>
#include <span>

namespace stakemine::protocol {

/// A draw takes O(log miners) for each excluded miner. Only the constructor visits all miners.
class BalancedDraw {
 public:
  /// At first, no miner is available. \param stakes are positive and descending, and their sum fits into 64 bits.
  /// \param maximum_share is the cap on a miner's share of a batch.
  explicit BalancedDraw(std::span<const std::uint64_t> stakes, double maximum_share = 1);

  /// Call it only between batches.
  void set_available(std::uint32_t miner, bool is_available);
  [[nodiscard]] std::uint64_t available_stake(std::uint32_t miner) const { return groups_.front().stakes[miner]; }
  [[nodiscard]] std::uint64_t available_stake() const { return groups_.front().stakes.total(); }

  /// Starts a batch of draws. \param sizes has the number of shards of each copy.
  void begin_batch(std::vector<std::uint64_t> sizes);
  /// Draws the miner for one copy, and adds the copy to its load. Returns nothing if all available miners are excluded.
  /// \param shards must be one of the batch's sizes.
  [[nodiscard]] std::optional<std::uint32_t> draw(std::uint64_t shards, std::span<const std::uint32_t> excluded,
                                                  KeyedRandom& random);
  /// Removes the loads of the batch from all miners.
  void end_batch();

 private:
  struct MinerState {
    std::uint64_t stake = 0;
    std::uint64_t load = 0;  // the shards that it has got in this batch
    std::size_t group = 0;
    std::size_t slot = 0;  // its index in that group
    bool is_available = false;
  };
  // Miners are grouped by their spare capacity. Group 0 has the miners without a copy. The miners of group k can still
  // take a copy of the k-th largest size, but no larger one. The miners of the last group have room for no copy.
  struct Group {
    WeightTree stakes;
    std::vector<std::uint32_t> miners;  // also those that have moved on, with the stake 0
  };
  struct Search {
    double shards = 0;  // of the copy
    std::span<const std::uint32_t> excluded;
    double max_load = HUGE_VAL;           // the shards that a miner may have, with the copy
    std::optional<std::uint32_t> best{};  // the least loaded miner so far
    double least = HUGE_VAL;              // its shards per stake, with the copy
  };

  /// Returns the group for a miner that has a load, and room for this many further shards.
  [[nodiscard]] std::size_t group_with_room(std::uint64_t shards) const;
  /// Sets the weight with which the miner is drawn. An unavailable miner always has the weight 0.
  void set_drawn_stake(const MinerState& miner, std::uint64_t stake);
  /// Writes the miner's current stake to its group, and its load to `loads_`.
  void update(std::uint32_t index);
  /// Gives the miner further shards, and moves it to the group for the room that it has left.
  void add_load(std::uint32_t index, std::uint64_t shards);
  [[nodiscard]] double least_load_with(std::size_t node, double shards) const;
  void find_least_loaded(std::size_t node, Search& search) const;

  double maximum_share_;
  std::vector<MinerState> miners_;
  std::vector<Group> groups_;
  WeightTree group_stakes_{1};  // [groups] the total stake of each
  std::size_t leaves_;          // of `loads_`; a power of two
  // A binary tree with the fewest shards per stake below each node. The root is node 1, the children of node n are 2n
  // and 2n + 1, and miner i is the leaf `leaves_` + i.
  std::vector<double> loads_;

  // These members describe the current batch.
  std::vector<std::uint64_t> sizes_;   // the copies' numbers of shards, distinct and falling
  std::vector<std::uint32_t> loaded_;  // the miners that have a copy
  double shards_per_stake_ = 0;        // A miner's share of the batch is its stake times this.
  double max_load_ = HUGE_VAL;         // the shards that the cap allows a miner
};

}  // namespace stakemine::protocol
