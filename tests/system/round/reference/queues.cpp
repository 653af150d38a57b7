// SPDX-License-Identifier: Apache-2.0
#include "system/round/reference/queues.hpp"

namespace reference {

Queues::Queues(const Network& network, std::size_t round) : network_(network) {
  if (network.shares_queue) {
    queues_.push_back({nullptr, {0, network.shard_flops.size()}});
    return;
  }
  const std::vector<Range> allocated = allocate(network, round);
  for (const std::size_t miner : network.drawn[round - 1])
    queues_.push_back({&network.miners[miner], allocated[miner], 0, network.steals});
}

bool Queues::shards_wait() const {
  return std::ranges::any_of(queues_, [](const Queue& queue) { return queue.shards.count > 0; });
}

bool Queues::is_settled() const {
  return delivered_ >= quorum_of(network_, network_.shard_flops.size()) ||
         (!shards_wait() && std::ranges::none_of(chunks_, &Chunk::is_open));
}

bool Queues::may_take(const Node& miner, const Queue& queue) const {
  return queue.is_for_all && (!queue.failed.contains(&miner) || std::ranges::includes(queue.failed, usable_));
}

// A shared queue is everybody's own, but chunks that have returned come before it.
Queues::Queue& Queues::own_queue(const Node& miner) {
  if (!network_.shares_queue) return *std::ranges::find(queues_, &miner, &Queue::miner);
  const auto returned = std::find_if(queues_.begin() + 1, queues_.end(), [&](const Queue& queue) {
    return queue.shards.count > 0 && may_take(miner, queue);
  });
  return returned == queues_.end() ? queues_.front() : *returned;
}

bool Queues::has_own_shards(const Node& miner) {
  return own_queue(miner).shards.count > 0;
}

// A miner takes the beginning of its own queue, or the end of the longest one or of a chunk that has returned.
Chunk* Queues::cut(const Node& miner, std::uint64_t most_shards) {
  Queue& home = own_queue(miner);
  Queue* from = &home;
  for (Queue& other : queues_)
    if (home.shards.count == 0 && may_take(miner, other) && other.shards.count > from->shards.count) from = &other;
  if (std::min(most_shards, from->shards.count) == 0) return nullptr;
  const bool takes_beginning = from == &home && (home.miner != nullptr || from == &queues_.front());
  // A queue may continue at shard 0, but a chunk does not.
  const std::uint64_t all = network_.shard_flops.size(), first = from->shards.first;
  const std::uint64_t end = (first + from->shards.count - 1) % all + 1;
  const std::uint64_t count = std::min({most_shards, from->shards.count, takes_beginning ? all - first : end});
  from->shards.count -= count;
  chunks_.push_back({{takes_beginning ? first : end - count, count}, from->returns, network_.copies - 1});
  chunks_.back().failed = from->failed;
  if (takes_beginning) home.shards.first = (first + count) % all;
  return &chunks_.back();
}

Chunk* Queues::take(const Node& miner, std::uint64_t most_shards, std::size_t open) {
  const auto oldest = [&](const auto& is_wanted) -> Chunk* {
    for (Chunk& chunk : chunks_)
      if (chunk.is_open() && !chunk.holders.contains(&miner) && is_wanted(chunk)) return &chunk;
    return nullptr;
  };
  Chunk* chunk = oldest([](const Chunk& candidate) { return candidate.unsent_replicas > 0; });
  if (chunk != nullptr) --chunk->unsent_replicas;
  if (chunk == nullptr) chunk = cut(miner, most_shards);
  if (chunk == nullptr && open == 0 && !shards_wait()) {
    chunk = oldest([this](const Chunk& candidate) { return candidate.backups < network_.backups; });
    if (chunk == nullptr) return nullptr;
    ++chunk->backups;
    chunk->with_backup.insert(&miner);
  }
  if (chunk != nullptr) chunk->holders.insert(&miner);
  return chunk;
}

bool Queues::deliver(Chunk& chunk, const Node& miner) {
  if (chunk.has_arrived) return !chunk.with_backup.contains(&miner) && ++chunk.further_paid < network_.copies;
  chunk.has_arrived = true;
  delivered_ += chunk.shards.count;
  return true;
}

void Queues::give_up(Chunk& chunk, const Node& miner, std::size_t retries) {
  chunk.holders.erase(&miner);
  chunk.failed.insert(&miner);
  chunk.with_backup.erase(&miner);
  if (!chunk.has_arrived && !chunk.is_open() && chunk.returns + retries <= network_.reassign)
    queues_.push_back({nullptr, chunk.shards, chunk.returns + retries, true, chunk.failed});
}

void Queues::excuse(const Node& miner) {
  for (Queue& queue : queues_) queue.failed.erase(&miner);
  for (Chunk& chunk : chunks_) chunk.failed.erase(&miner);
}

void Queues::abandon(const Node& miner) {
  own_queue(miner).is_for_all = true;
}

}  // namespace reference
