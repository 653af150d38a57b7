// SPDX-License-Identifier: Apache-2.0
/// When each miner works, if miners do not begin a round together. After its last step of a round, a miner takes
/// `overlap_steps` more steps, which belong to the next rounds, and then needs the result of the exchange. It waits if
/// that has not arrived.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/engine/message.hpp"

#include "protocol/books/node_faults.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// The steps of a miner in a round.
struct MinerSteps {
  MinerIndex miner = 0;
  Round round = 0;  ///< from 1
  std::uint64_t count = 1;
  Duration takes{};  ///< all of them together
};

/// Only one exchange travels at a time. So the update of a round departs when everybody has the result of the round
/// before, or later; that is when the coordinator sends its request (`now` below). Memory: 32 B per miner, and 8 B per
/// miner for each result that some miner has yet to take over.
class MinerClocks {
 public:
  struct Options {
    std::uint64_t overlap_steps = 0;
    double backward = 0;  ///< in [0, 1): share of the last step during which the update is already being sent
  };
  MinerClocks(std::size_t miners, const Options& options, const NodeFaults& faults)
      : options_(options), faults_(faults), starts_(miners), ended_(miners, kNever), departed_(miners, kNever) {}

  /// The miner's side, called in parallel for different miners: computes when the steps begin and end.
  [[nodiscard]] WorkTimes work(const MinerSteps& steps, VirtualTime now);
  /// Takes its place if the miner's work has begun with an assignment. \param done kNever if it has failed.
  void set(MinerIndex miner, VirtualTime done) { ended_[miner] = departed_[miner] = done; }

  // The coordinator's side:
  /// Whether the miner has taken part in the last exchange, or has worked since.
  [[nodiscard]] bool has_kept_up(MinerIndex miner) const { return ended_[miner] != kNever; }
  /// How a miner's latest work() has begun.
  struct Start {
    VirtualTime free = kNever;  ///< from this time on, a failure costs that work
    Duration idle{};            ///< after the request, it has waited so long for a download that was cut off or lost
  };
  [[nodiscard]] Start start_of(MinerIndex miner) const { return starts_[miner]; }
  /// When the miner's update of this round departed, ≥ now.
  [[nodiscard]] VirtualTime departure(MinerIndex miner) const { return departed_[miner]; }
  /// The miner has the result of this round's exchange. The result of round 0 is the initial model, which it needs for
  /// its first step.
  void receive(Round round, MinerIndex miner, VirtualTime arrival);
  /// The same for all targets of a request that has ended. A download that it has cut off goes on, and a lost one is
  /// repeated.
  void receive(Round round, std::span<const engine::ActorId> actors, const engine::Responses& responses,
               VirtualTime sent, VirtualTime now);
  /// The same for the model of the round before, which the hub has sent as soon as all updates were in. If miners were
  /// still computing then, the request began later by that time, so its messages arrive earlier.
  void receive_model(Round round, std::span<const engine::ActorId> actors, const engine::Responses& responses,
                     VirtualTime sent, VirtualTime now);
  /// The round does not end before this time.
  void last_until(VirtualTime time) { earliest_end_ = std::max(earliest_end_, time); }
  /// Ends a round in which the updates of these miners counted; the others begin the next one with everybody. \return
  /// when all steps are done and all results have arrived, ≥ now.
  [[nodiscard]] VirtualTime finish(Round round, std::span<const MinerIndex> miners, VirtualTime now);
  /// After that: the miner whose last step ends last, and the time at which a miner's does.
  [[nodiscard]] std::optional<MinerIndex> last_to_end() const { return last_to_end_; }
  [[nodiscard]] VirtualTime ended(MinerIndex miner) const { return ended_[miner]; }

  void serialize(Archive& archive) { archive(ended_, results_, waited_); }

 private:
  [[nodiscard]] VirtualTime arrival(Round round, MinerIndex miner) const;

  Options options_;
  NodeFaults faults_;
  std::vector<Start> starts_;          // [miners]
  std::vector<VirtualTime> ended_;     // [miners] end of the last step; kNever: the miner begins with the next request
  std::vector<VirtualTime> departed_;  // [miners] departure of the latest update
  /// [miners] when each miner had the result of a round. Rounds whose results nobody can still wait for have no entry.
  std::map<Round, std::vector<VirtualTime>> results_;
  VirtualTime earliest_end_{};
  std::optional<MinerIndex> last_to_end_;
  Duration waited_{};  // between the last update of the last round and its end
};

}  // namespace stakemine::protocol
