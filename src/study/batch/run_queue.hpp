// SPDX-License-Identifier: Apache-2.0
/// Decides which run of a batch a process starts next, and with how many threads.
#pragma once

#include "study/batch/batch.hpp"

#include <cstddef>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::study {

struct RankResources {
  unsigned threads = 1;
  double memory_bytes = 0;
  std::string machine{};
  double machine_bytes = std::numeric_limits<double>::infinity();  ///< for all ranks of that machine

  void serialize(Archive& archive) { archive(threads, memory_bytes, machine, machine_bytes); }
};

/// A run takes at least as large a share of its rank's threads as of its memory, so the runs of a rank fit together.
/// If there are fewer runs than threads, each gets several. Runs start by their priority and then in their order, but
/// those that need more than one thread come last. A run that exceeds the memory starts when it is alone. Not
/// thread-safe.
class RunQueue {
 public:
  RunQueue(const std::vector<RunNeeds>& runs, std::vector<RankResources> ranks);

  /// The runs get the next indices.
  void add(const std::vector<RunNeeds>& runs);
  /// Returns the next run if the rank has room for it. While many runs are left, the ranks after the first get two for
  /// each thread, so that they do not wait for a message between runs.
  [[nodiscard]] std::optional<RunGrant> take(std::size_t rank);
  /// Frees what a run has taken.
  void end(std::size_t rank, const RunGrant& grant);

  [[nodiscard]] std::size_t size() const { return runs_.size(); }
  [[nodiscard]] bool has_waiting_runs() const { return taken_ < order_.size(); }
  [[nodiscard]] bool is_busy(std::size_t rank) const { return rank_use_[rank].runs > 0; }

 private:
  struct RankUse {
    unsigned runs = 0;
    unsigned threads = 0;
  };
  struct MachineUse {
    std::size_t runs = 0;
    double memory_share = 0;
  };
  /// The threads that the run must take on this rank: the same share of them as of the memory, or all if it is
  /// isolated.
  [[nodiscard]] unsigned min_threads(std::size_t run, std::size_t rank) const;
  /// The run's share of the memory of the rank's machine. It is over 1 if the run must be alone there.
  [[nodiscard]] double share_of_machine(std::size_t run, std::size_t rank) const;
  /// The threads of the rank that a run gets if it needs no more: an equal share, as far as they are idle.
  [[nodiscard]] unsigned fair_threads(std::size_t rank) const;
  /// Whether the rank can take a further run with so many threads.
  [[nodiscard]] bool has_threads_for(std::size_t rank, unsigned threads) const;

  std::vector<RunNeeds> runs_;
  std::vector<RankResources> ranks_;
  std::vector<std::size_t> order_;  // the indices of the runs, in the order in which they start
  std::size_t taken_ = 0;           // so many at the front of `order_` have been granted
  std::size_t all_threads_ = 0;
  std::size_t open_runs_ = 0;  // the waiting and the running runs, as counted by the last add()
  std::vector<RankUse> rank_use_;
  std::map<std::string, MachineUse> machine_use_;
};

}  // namespace stakemine::study
