// SPDX-License-Identifier: Apache-2.0
/// The workers of a round under /protocol/dispatch, and the order in which idle ones get work.
///
/// A *worker* fetches chunks. It is a miner, or with `per_core` one of the miner's cores. It has one *slot* for each
/// chunk that it can hold. A miner's *place* is its position in the round's drawn order, which decides all ties.
#pragma once

#include "stakemine/core/ids.hpp"

#include <cstdint>
#include <deque>
#include <span>
#include <vector>

namespace stakemine::protocol {

struct RunParts;

/// The first worker of each miner has the index of the miner's place. The second workers follow, and so on.
using WorkerIndex = std::uint32_t;
inline constexpr WorkerIndex kNoWorker = ~WorkerIndex{0};

struct Worker {
  MinerIndex miner = 0;
  std::uint32_t place = 0;
  WorkerIndex next_of_miner = kNoWorker;
  std::uint32_t ticket = 0;    ///< numbers its entries in the idle lists; only the latest one is valid
  std::uint8_t open = 0;       ///< the number of its chunks that have not ended
  std::uint8_t idle_list = 0;  ///< 1 + the index of the idle list in which it waits, or 0
  bool is_trusted = true;      ///< its reputation allows it to take the work of others
  bool is_usable = false;      ///< it may get chunks now
};

class WorkerPool {
 public:
  /// At first, all workers are usable. \param miners in the order of their places.
  WorkerPool(const RunParts& parts, std::vector<MinerIndex> miners);

  /// Returns the miner at each place.
  [[nodiscard]] std::span<const MinerIndex> miners() const { return miners_; }
  [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(workers_.size()); }
  [[nodiscard]] const Worker& operator[](WorkerIndex index) const { return workers_[index]; }

  /// The number of slots of each worker.
  [[nodiscard]] std::uint32_t depth() const { return depth_; }
  [[nodiscard]] std::uint32_t first_slot(WorkerIndex index) const { return index * depth_; }
  [[nodiscard]] WorkerIndex owner_of(std::uint32_t slot) const { return slot / depth_; }

  /// Counts a chunk that was sent, and removes its worker from the idle lists.
  void open_chunk(WorkerIndex index) {
    ++open_chunks_;
    ++workers_[index].open;
    workers_[index].idle_list = 0;
  }
  void close_chunk(WorkerIndex index) {
    --open_chunks_;
    --workers_[index].open;
  }
  [[nodiscard]] std::uint64_t open_chunks() const { return open_chunks_; }

  /// These two allow or forbid new chunks for the worker. Both remove it from the idle lists.
  void enable(WorkerIndex index);
  void disable(WorkerIndex index);
  [[nodiscard]] bool has_trusted_workers() const { return trusted_ > 0; }
  /// Whether a miner outside these distinct places may take a retry, now or after its present work.
  [[nodiscard]] bool others_can_work(std::span<const std::uint32_t> places) const;

  /// Appends the worker to an idle list, if it is usable and has a free slot.
  void mark_idle(WorkerIndex index);
  void clear_idle_lists();

  enum class Wake : std::uint8_t { served, skipped, no_work_left };
  /// Calls `wake(index)` for the idle workers. Those with fewer open chunks come first, and then those that have waited
  /// longer. Untrusted workers are called only if no trusted one is usable. Returns whether any worker was served.
  template <class WakeWorker>
  bool wake_idle(const WakeWorker& wake) {
    bool has_served = false;
    for (std::uint32_t open = 0; open < depth_; ++open) {
      has_served |= wake_list(idle_[open], open, wake);
      if (trusted_ == 0) has_served |= wake_list(untrusted_idle_[open], open, wake);
    }
    return has_served;
  }

 private:
  struct IdleEntry {
    WorkerIndex worker = 0;
    std::uint32_t ticket = 0;
  };

  void add_workers_of_cores(const RunParts& parts);
  void toggle_usable(Worker& worker);

  template <class WakeWorker>
  bool wake_list(std::deque<IdleEntry>& list, std::uint32_t open, const WakeWorker& wake) {
    bool has_served = false;
    for (auto next = list.begin(); next != list.end();) {
      const WorkerIndex index = next->worker;
      const Worker& worker = workers_[index];
      if (next->ticket != worker.ticket || worker.idle_list != open + 1 || worker.open != open) {
        next = list.erase(next);
        continue;
      }
      const Wake result = wake(index);
      if (result == Wake::no_work_left) break;
      if (result == Wake::skipped) {
        ++next;
        continue;
      }
      has_served = true;
      next = list.erase(next);
      mark_idle(index);
    }
    return has_served;
  }

  std::vector<MinerIndex> miners_;
  std::uint32_t depth_;
  std::vector<Worker> workers_;
  std::uint64_t open_chunks_ = 0;
  std::size_t usable_ = 0, trusted_ = 0;                      // the usable workers, and the trusted ones among them
  std::vector<std::uint32_t> usable_of_place_;                // empty without `per_core`
  std::vector<std::deque<IdleEntry>> idle_, untrusted_idle_;  // one list for each number of open chunks
};

}  // namespace stakemine::protocol
