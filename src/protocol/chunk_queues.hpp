// SPDX-License-Identifier: Apache-2.0
/// Decides which shards a free miner gets next, by the rules of /protocol/dispatch. It knows no time and no messages.
#pragma once

#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/workload.hpp"

#include <cstdint>
#include <optional>
#include <queue>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// An upper bound on the chunks and copies in a round's plan.
[[nodiscard]] std::uint64_t most_chunks(const ProtocolConfig& protocol, std::uint64_t shards, std::uint64_t miners);

/// The queues of one round. Each call takes O(log n), amortised.
class ChunkQueues {
 public:
  /// \param own the shards of each queue. Of equally long queues, the first loses shards first.
  ChunkQueues(const ProtocolConfig& protocol, std::span<const ShardRange> own);

  enum class Source : std::uint8_t { own, stolen, returned, backup };
  struct Offer {
    std::size_t chunk = 0;  ///< the same for all copies
    ShardRange shards{};
    Source source = Source::own;
  };
  /// Whether there is work for the miner of this queue.
  [[nodiscard]] bool has_work_for(std::size_t queue);
  /// Takes that work. \param most shards, ≥ 1; a backup has those of its chunk.
  [[nodiscard]] Offer take(std::size_t queue, std::uint64_t most);
  /// A copy of the chunk has arrived. Returns whether it is the first.
  [[nodiscard]] bool deliver(std::size_t chunk);
  /// A copy is overdue. If it was the last one, the chunk returns to the queues or is lost.
  void give_up(std::size_t chunk);
  /// The miner is overdue or has left. From now on, others may take its queue.
  void abandon(std::size_t queue);

  [[nodiscard]] bool is_empty(std::size_t queue) const { return queues_[queue].shards.count == 0; }
  [[nodiscard]] bool is_open(std::size_t chunk) const { return chunks_[chunk].awaited > 0; }
  /// Whether every shard has been delivered or is lost.
  [[nodiscard]] bool is_settled() const { return waiting_shards_ == 0 && open_chunks_ == 0; }

 private:
  struct Queue {
    ShardRange shards{};
    std::uint32_t returns = 0;  // how often these shards were overdue
  };
  struct Chunk : Queue {
    std::uint16_t backups = 0;  // that were sent
    std::uint16_t awaited = 1;  // copies; 0 once one has arrived
  };
  struct Length {
    std::uint64_t shards = 0;  // The queue may have become shorter since.
    std::size_t queue = 0;

    bool operator<(const Length& other) const {
      return shards != other.shards ? shards < other.shards : queue > other.queue;
    }
  };

  void let_others_take(std::size_t queue);
  [[nodiscard]] std::optional<std::size_t> longest_queue();
  [[nodiscard]] bool finds_chunk_to_copy();
  [[nodiscard]] Offer cut(Queue& queue, std::uint64_t most, Source source);

  DispatchConfig rules_;
  std::uint32_t most_returns_;
  std::vector<Queue> queues_;            // of the miners, and then one for each chunk that has returned
  std::priority_queue<Length> lengths_;  // of the queues that others may take from
  std::vector<Chunk> chunks_;            // the oldest first
  std::size_t oldest_ = 0;               // No earlier chunk can get a backup.
  std::uint64_t waiting_shards_ = 0, open_chunks_ = 0;
};

}  // namespace stakemine::protocol
