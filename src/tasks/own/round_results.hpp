// SPDX-License-Identifier: Apache-2.0
/// Computes, holds and merges the results of one round, in bounded memory.
///
/// A result waits until the round has decided which ones count. If too many wait, they are merged ahead, in the hope
/// that all will count. If that turns out wrong, or a result had to be dropped, it is computed again. In every case the
/// merged result is the same fold from the left.
///
/// Under the wall clock, results come in any order, so those beyond the budget are dropped. Making their miners wait
/// instead would let only one thread compute, and would make them miss deadlines.
#pragma once

#include "stakemine/core/ranks.hpp"
#include "stakemine/tasks/shard_code.hpp"

#include "protocol/books/result_merger.hpp"
#include "tasks/own/fingerprints.hpp"

#include <map>
#include <mutex>

namespace stakemine::tasks {

/// compute() and known() are thread-safe. The rest belongs to the coordinator's thread. \throws WorkFault
class RoundResults {
 public:
  static constexpr double kBytesPerRange = 250;  ///< of memory, besides the result

  struct Setup {
    const ShardCode* code = nullptr;
    BlockRunner runner;
    Ranks* ranks = nullptr;
    std::uint64_t most_held_bytes = 0;
    const Fingerprints* fingerprints = nullptr;
    bool measures_time = false;
  };
  /// Covers all rounds.
  struct Observed {
    double compute_s = 0, shards = 0;
    double waited_s = 0;     ///< by calls of `compute`, for a core or for the interpreter
    double imbalance_s = 0;  ///< by which the slowest range of each round exceeds what equal shards would take
    std::uint64_t computed_again = 0;  ///< results that did not fit into the memory
    double computed_again_s = 0;       ///< the real time of that
    std::string unequal_at;            ///< the first range that had two different results; empty if there is none
  };

  explicit RoundResults(Setup setup) : setup_(std::move(setup)) {}

  void begin_round(Round round);
  /// Computes the result on this thread, even if it is known.
  Fingerprint compute(const protocol::MinerShards& part);
  [[nodiscard]] std::optional<Fingerprint> known(protocol::ShardRange shards) const;
  /// Collective: computes the unknown results on all threads and ranks, each range once.
  void compute_all(std::vector<protocol::MinerShards> parts);
  /// Collective. \param accepted in the order of their shards. \param merge_s gains the time in the user's `merge`, if
  /// time is measured. \return null if there are no results.
  [[nodiscard]] ShardResult merge(std::span<const protocol::MinerShards> accepted, double& merge_s);
  [[nodiscard]] const Observed& observed() const { return observed_; }

 private:
  using Key = std::pair<std::uint64_t, std::uint64_t>;
  struct Entry {
    Fingerprint figures{};
    ShardResult result{};  // null if it is not held
    double busy_s = 0;
  };

  [[nodiscard]] static Key key_of(const protocol::MinerShards& part) { return {part.shards.first, part.shards.count}; }
  [[nodiscard]] Entry make(const protocol::MinerShards& part);
  [[nodiscard]] std::span<const protocol::MinerShards> next_batch(std::span<const protocol::MinerShards>& rest) const;
  void compute_batch(std::span<const protocol::MinerShards> batch);
  void keep(const protocol::MinerShards& part, Entry entry);
  [[nodiscard]] ShardResult take(const protocol::MinerShards& part);
  void append(const protocol::MinerShards& part, const ShardResult& result);
  void merge_ahead(std::span<const protocol::MinerShards> parts);
  [[nodiscard]] bool is_full() const;
  void note_imbalance();

  Setup setup_;
  Round round_ = 0;
  ShardResult merged_;
  std::vector<Key> merged_ranges_;
  mutable std::mutex mutex_;  // guards the members below
  std::map<Key, Entry> entries_;
  std::uint64_t held_bytes_ = 0, largest_bytes_ = 0;
  Observed observed_;
};

}  // namespace stakemine::tasks
