// SPDX-License-Identifier: Apache-2.0
/// Finds the miners that were down in an epoch, which means that they missed too many of their assigned shards.
/// Copies and reassigned shards count like any others. A miner that was asked for nothing is not down.
#pragma once

#include "stakemine/protocol/round_record.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::protocol {

/// Only the coordinator's thread may use this class.
class Downtime {
 public:
  /// \param missed_share the largest share of its shards that a miner may miss.
  Downtime(MinerIndex miners, double missed_share) : missed_share_(missed_share), assigned_(miners), missed_(miners) {}

  void count_asked(MinerIndex miner, std::uint64_t shards) {
    if (assigned_[miner] == 0 && shards > 0) asked_.push_back(miner);
    assigned_[miner] += shards;
  }
  /// Counts shards that were passed to count_asked() as missed (AssignmentRecord::is_missed).
  void count_missed(MinerIndex miner, std::uint64_t shards) { missed_[miner] += shards; }
  /// Records whether the miner has missed its latest assignment. Asynchronous runs need this, because the miner's next
  /// time limit may be many epochs away.
  void set_silent(MinerIndex miner, bool is_silent) {
    silent_.resize(missed_.size());
    silent_[miner] = is_silent ? 1 : 0;
  }
  /// Returns the silent miners of which no assignment has ended in this epoch. O(n).
  [[nodiscard]] std::vector<MinerIndex> still_silent() const;
  /// Returns the miners that were down, ascending, and begins the next epoch. It visits only those that were asked.
  [[nodiscard]] std::vector<MinerIndex> end_epoch();

  void serialize(Archive& archive) { archive(assigned_, missed_, silent_, asked_); }

 private:
  double missed_share_;
  std::vector<std::uint64_t> assigned_, missed_;  // [miners] shards of this epoch
  std::vector<std::uint8_t> silent_;              // [miners]; empty in synchronous mode
  std::vector<MinerIndex> asked_;                 // in this epoch
};

}  // namespace stakemine::protocol
