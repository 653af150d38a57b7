// SPDX-License-Identifier: Apache-2.0
/// The chunks that wait for a retry. A miner that has failed a chunk gets it again only if no other miner can work.
#pragma once

#include "stakemine/protocol/shard_range.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// Chunks that the same miners have failed form a group, so that a search skips all of them in one step.
class ReturnedChunks {
 public:
  using Places = std::vector<std::uint32_t>;
  /// Tells whether a miner outside these places can take a chunk, now or after its present work.
  using OthersCanWork = std::function<bool(std::span<const std::uint32_t>)>;
  enum class Order : std::uint8_t { oldest_first, longest_first };
  struct Chunk {
    ShardRange shards{};
    std::uint32_t returns = 0;  ///< the retries that it has used
    Places failed{};            ///< the distinct places of the miners that have failed it
    std::uint64_t number = 0;   ///< a sequence number, in the order in which chunks were returned
  };

  ReturnedChunks(Order order, OthersCanWork others_can_work)
      : order_(order), others_can_work_(std::move(others_can_work)) {}

  [[nodiscard]] bool empty() const { return firsts_.empty(); }

  void add(const Chunk& chunk) {
    change_group(chunk.failed, [&](Group& group) { group.emplace(rank_of(chunk), chunk); });
  }

  /// Forgets that this miner has failed any chunk.
  void on_restart(std::uint32_t place) {
    std::vector<Places> with_miner;
    for (const auto& [failed, group] : groups_)
      if (std::ranges::count(failed, place) > 0) with_miner.push_back(failed);
    Group chunks;
    for (const Places& failed : with_miner) change_group(failed, [&](Group& group) { chunks.merge(group); });
    for (auto& [rank, chunk] : chunks) {
      std::erase(chunk.failed, place);
      add(chunk);
    }
  }

  /// Returns the first chunk that this miner may take, or null.
  [[nodiscard]] const Chunk* next_for(std::uint32_t place) const {
    for (const auto& [rank, failed] : firsts_)
      if (std::ranges::count(failed, place) == 0 || !others_can_work_(failed)) return &groups_.at(failed).at(rank);
    return nullptr;
  }

  /// Removes up to `most` shards from the end of a chunk that waits here, and returns them.
  [[nodiscard]] Chunk take(const Chunk& chunk, std::uint64_t most) {
    Chunk rest = chunk, taken = chunk;
    change_group(rest.failed, [&](Group& group) { group.erase(rank_of(rest)); });
    taken.shards.count = std::min(most, rest.shards.count);
    rest.shards.count -= taken.shards.count;
    taken.shards.first += rest.shards.count;
    if (rest.shards.count > 0) add(rest);
    return taken;
  }

 private:
  using Rank = std::pair<std::uint64_t, std::uint64_t>;
  using Group = std::map<Rank, Chunk>;

  [[nodiscard]] Rank rank_of(const Chunk& chunk) const {
    return {order_ == Order::longest_first ? ~chunk.shards.count : 0, chunk.number};
  }

  template <class Change>
  void change_group(const Places& failed, const Change& change) {
    Group& group = groups_[failed];
    if (!group.empty()) firsts_.erase(group.begin()->first);
    change(group);
    if (group.empty()) {
      groups_.erase(failed);
    } else {
      firsts_.emplace(group.begin()->first, failed);
    }
  }

  Order order_;
  OthersCanWork others_can_work_;
  std::map<Places, Group> groups_;
  std::map<Rank, Places> firsts_;  // the first chunk of each group
};

}  // namespace stakemine::protocol
