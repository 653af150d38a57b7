// SPDX-License-Identifier: Apache-2.0
/// Counts useful work: work that was really computed, and whose true result has reached the model.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"

#include <algorithm>
#include <span>
#include <vector>

namespace stakemine::protocol {

class UsefulTally {
 public:
  struct Work {
    double shards = 0, flop = 0;

    void add(const Work& more) {
      shards += more.shards;
      flop += more.flop;
    }
    void serialize(Archive& archive) { archive(shards, flop); }
  };

  /// Adds an update that no rule of aggregation will examine.
  void add(const Work& work) { of_round_.add(work); }
  /// Adds an update that counts unless reject() names its miner.
  void add_unless_rejected(MinerIndex miner, const Work& work) { examined_.push_back({miner, work}); }
  /// Adds to a separate sum of all work that the current round has accepted, whether it is useful or not.
  void add_accepted_in_round(double flop) { accepted_in_round_flop_ += flop; }
  /// Returns that sum. It is 0 once the round is closed or discarded.
  [[nodiscard]] double accepted_in_round_flop() const { return accepted_in_round_flop_; }
  /// Removes the updates of these miners, which are in ascending order.
  void reject(std::span<const MinerIndex> miners) {
    std::erase_if(examined_, [&](const Update& update) { return std::ranges::binary_search(miners, update.miner); });
  }
  /// Discards the work of the current round, because none of it reaches the model.
  void discard_round() {
    of_round_ = {};
    accepted_in_round_flop_ = 0;
    examined_.clear();
  }
  void close_round() {
    for (const Update& update : examined_) of_round_.add(update.work);
    of_run_.add(of_round_);
    discard_round();
  }

  /// The sum over the closed rounds.
  [[nodiscard]] const Work& total() const { return of_run_; }
  void serialize(Archive& archive) { archive(of_run_, accepted_in_round_flop_); }

 private:
  struct Update {
    MinerIndex miner;
    Work work;
  };

  Work of_run_, of_round_;
  double accepted_in_round_flop_ = 0;
  std::vector<Update> examined_;  // of the current round
};

}  // namespace stakemine::protocol
