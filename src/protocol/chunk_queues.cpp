// SPDX-License-Identifier: Apache-2.0
#include "protocol/chunk_queues.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>

namespace stakemine::protocol {

// Only the last chunk of a queue is short. Backups begin when the queues are empty, with at most one open chunk for
// each miner. With `reassign`, they can begin again, and an overdue chunk leaves its place to the next one.
std::uint64_t most_chunks(const ProtocolConfig& protocol, std::uint64_t shards, std::uint64_t miners) {
  const DispatchConfig& rules = *protocol.dispatch;
  const std::uint64_t first = std::min(shards, shards / rules.chunk + miners);
  return first + rules.backups * (protocol.reassign == 0 ? std::min(first, miners) : first);
}

ChunkQueues::ChunkQueues(const ProtocolConfig& protocol, std::span<const ShardRange> own)
    : rules_(*protocol.dispatch), most_returns_(protocol.reassign) {
  for (const ShardRange& shards : own) {
    queues_.push_back({shards});
    waiting_shards_ += shards.count;
    if (rules_.steal) let_others_take(queues_.size() - 1);
  }
}

void ChunkQueues::let_others_take(std::size_t queue) {
  if (!is_empty(queue)) lengths_.push({queues_[queue].shards.count, queue});
}

std::optional<std::size_t> ChunkQueues::longest_queue() {
  while (!lengths_.empty()) {
    const Length longest = lengths_.top();
    if (longest.shards == queues_[longest.queue].shards.count) return longest.queue;
    lengths_.pop();
    let_others_take(longest.queue);
  }
  return std::nullopt;
}

bool ChunkQueues::finds_chunk_to_copy() {
  if (waiting_shards_ > 0) return false;
  while (oldest_ < chunks_.size() && (!is_open(oldest_) || chunks_[oldest_].backups == rules_.backups)) ++oldest_;
  return oldest_ < chunks_.size();
}

bool ChunkQueues::has_work_for(std::size_t queue) {
  return !is_empty(queue) || longest_queue() || finds_chunk_to_copy();
}

ChunkQueues::Offer ChunkQueues::cut(Queue& queue, std::uint64_t most, Source source) {
  ShardRange shards{queue.shards.first, std::min(most, queue.shards.count)};
  queue.shards.count -= shards.count;
  if (source == Source::own) {
    queue.shards.first += shards.count;
  } else {
    shards.first += queue.shards.count;
  }
  waiting_shards_ -= shards.count;
  ++open_chunks_;
  chunks_.push_back({{shards, queue.returns}});
  return {chunks_.size() - 1, shards, source};
}

ChunkQueues::Offer ChunkQueues::take(std::size_t queue, std::uint64_t most) {
  if (!is_empty(queue)) return cut(queues_[queue], most, Source::own);
  if (const auto longest = longest_queue())
    return cut(queues_[*longest], most, queues_[*longest].returns > 0 ? Source::returned : Source::stolen);
  const bool is_found = finds_chunk_to_copy();
  STAKEMINE_ASSERT(is_found, "there is work for the miner");
  Chunk& chunk = chunks_[oldest_];
  ++chunk.backups;
  ++chunk.awaited;
  return {oldest_, chunk.shards, Source::backup};
}

bool ChunkQueues::deliver(std::size_t chunk) {
  if (!is_open(chunk)) return false;
  chunks_[chunk].awaited = 0;
  --open_chunks_;
  return true;
}

void ChunkQueues::give_up(std::size_t chunk) {
  Chunk& overdue = chunks_[chunk];
  if (overdue.awaited == 0) return;
  if (--overdue.awaited > 0) return;
  --open_chunks_;
  if (overdue.returns == most_returns_) return;
  queues_.push_back({overdue.shards, overdue.returns + 1});
  waiting_shards_ += overdue.shards.count;
  let_others_take(queues_.size() - 1);
}

void ChunkQueues::abandon(std::size_t queue) {
  if (!rules_.steal) let_others_take(queue);
}

}  // namespace stakemine::protocol
