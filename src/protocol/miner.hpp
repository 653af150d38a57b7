// SPDX-License-Identifier: Apache-2.0
/// A miner takes four steps:
///
///     1. It gets an assignment.                                              assignment()
///     2. It works for as long as its machine needs, and may fail meanwhile.  work()
///     3. It computes the update.                                             compute()
///     4. It responds.
///
/// In a plain round, respond() takes these steps in order. Chunks and asynchronous runs call work() when an assignment
/// arrives, and let the pool compute the updates later. Simulated time never depends on step 3.
#pragma once

#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/workload.hpp"

#include "protocol/books/node_faults.hpp"
#include "protocol/books/open_assignment.hpp"
#include "protocol/round_state.hpp"

#include <cstddef>
#include <optional>

namespace stakemine::protocol {

class MinerClocks;
class Releases;
class ShardAmounts;

/// The objects that all miners of a run share. They hold the miners' data, in arrays with one entry for each miner.
struct MinerParts {
  const Population& population;
  const Workload& workload;
  const NodeFaults& faults;
  const ShardAmounts* unequal_work = nullptr;  ///< null if all shards have the same work
  MinerClocks* clocks = nullptr;               ///< null if a request begins and ends each miner's work
  Releases* releases = nullptr;                ///< null without differential privacy
  bool is_live = false;                        ///< miners compute in errands of their own (live/live_post.hpp)
};

/// A handle on one miner. It has no state, so make one wherever you need it. Different miners may work in parallel.
class Miner {
 public:
  /// \param parts must outlive this.
  Miner(const MinerParts& parts, MinerIndex index) : parts_(parts), index_(index) {}

  /// Handles assignment `target` of the request, which arrives `now`. If the request may end early, the miner leaves
  /// out step 3: the coordinator calls compute() when it knows which miners have finished.
  /// \return the time until the response departs, or nothing if the miner does not respond.
  [[nodiscard]] std::optional<Duration> respond(RoundState& round, WorkRequest& request, std::size_t target,
                                                VirtualTime now) const;

  /// Returns the work that assignment `target` of the round's current request asks for.
  [[nodiscard]] AssignedWork assignment(const RoundState& round, std::size_t target) const;
  /// Returns the work on one range. \param shards must outlive the result. \param share is AssignedWork::share.
  [[nodiscard]] AssignedWork assignment(const ShardRange& shards, double share) const {
    return {.miner = index_,
            .flops = parts_.workload.flops(index_, shards),
            .shards = shards.count,
            .share = share,
            .ranges = {&shards, 1}};
  }
  /// The share of its assigned work that the miner really does in this round. A lazy miner does less than all, unless
  /// it pauses its attack.
  [[nodiscard]] double work_share(const RoundState& round) const {
    return round.is_paused_attacker(index_) ? 1 : parts_.population.work_share(index_);
  }

  struct Start {
    VirtualTime sent{};    ///< From this time on, a crash or a leave destroys the work.
    VirtualTime begins{};  ///< when the miner has all that it needs
  };
  /// Returns when the miner begins and finishes. A pause delays it, and after a failure it never finishes.
  /// \param round is the key for the random draw of the miner's slowdown.
  [[nodiscard]] OpenAssignment work(const AssignedWork& assigned, Round round, const Start& start) const;
  /// Returns what the miner's machine needs for this work without outages.
  [[nodiscard]] Effort effort(const AssignedWork& assigned, Round round) const;

  /// Computes these updates of the round's plan, and stores them in `round.updates`.
  void compute(RoundState& round, IndexRange updates) const;

 private:
  [[nodiscard]] OpenAssignment work_by_own_clock(const AssignedWork& assigned, Round round, const WorkRequest& request,
                                                 VirtualTime now) const;
  /// Returns when the response departs, or kNever. \param done is the end of the work, or kNever.
  [[nodiscard]] VirtualTime departure(const WorkRequest& request, VirtualTime done) const;

  const MinerParts& parts_;
  MinerIndex index_;
};

}  // namespace stakemine::protocol
