// SPDX-License-Identifier: Apache-2.0
/// Decides which shards a free worker gets under `dispatch`. It sends nothing.
#pragma once

#include "system/round/reference/reference.hpp"

#include <deque>
#include <set>

namespace reference {

struct Chunk {
  Range shards;
  std::size_t returns = 0;
  std::size_t unsent_replicas = 0, backups = 0, further_paid = 0;
  std::set<const Node*> holders{};  ///< the miners that compute it, or have delivered it
  std::set<const Node*> with_backup{};
  std::set<const Node*> failed{};
  bool has_arrived = false;

  [[nodiscard]] bool is_open() const { return !has_arrived && (!holders.empty() || unsent_replicas > 0); }
};

class Queues {
 public:
  Queues(const Network& network, std::size_t round);

  /// Tells which miners have a worker that is neither overdue nor known to be away.
  void set_usable(const std::set<const Node*>& miners) { usable_ = miners; }
  [[nodiscard]] bool has_own_shards(const Node& miner);
  /// Returns null if there is no work for the worker. \param open the number of chunks that it has.
  Chunk* take(const Node& miner, std::uint64_t most_shards, std::size_t open);
  /// Returns whether this copy counts.
  bool deliver(Chunk& chunk, const Node& miner);
  /// \param retries the number that it uses if it returns.
  void give_up(Chunk& chunk, const Node& miner, std::size_t retries);
  /// From now on, others may take the queue of this miner.
  void abandon(const Node& miner);
  void excuse(const Node& miner);
  [[nodiscard]] bool is_settled() const;

 private:
  struct Queue {
    const Node* miner = nullptr;  // null: the shared queue, or a chunk that has returned
    Range shards;
    std::size_t returns = 0;
    bool is_for_all = true;
    std::set<const Node*> failed{};
  };

  [[nodiscard]] bool shards_wait() const;
  [[nodiscard]] bool may_take(const Node& miner, const Queue& queue) const;
  [[nodiscard]] Queue& own_queue(const Node& miner);
  [[nodiscard]] Chunk* cut(const Node& miner, std::uint64_t most_shards);

  const Network& network_;
  std::deque<Queue> queues_;
  std::deque<Chunk> chunks_;  // the oldest first
  std::set<const Node*> usable_;
  std::uint64_t delivered_ = 0;
};

}  // namespace reference
