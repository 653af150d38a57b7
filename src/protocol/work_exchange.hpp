// SPDX-License-Identifier: Apache-2.0
/// The exchange of assignments and updates between the coordinator and the miners, shared by collect_updates and
/// verify_updates.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/engine/scatter_gather.hpp"
#include "stakemine/network/availability.hpp"
#include "stakemine/network/tcp_config.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/round_stage.hpp"
#include "stakemine/protocol/round_state.hpp"
#include "stakemine/protocol/workload.hpp"

#include "protocol/miner_clocks.hpp"
#include "protocol/model_holders.hpp"
#include "protocol/releases.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::network {
class TreeNetwork;
}  // namespace stakemine::network

namespace stakemine::protocol {

class WorkExchange {
 public:
  struct Setup {
    const Population* population = nullptr;
    Workload* workload = nullptr;
    network::Availability* availability = nullptr;  ///< when miners are down; null: never
    MinerClocks* clocks = nullptr;                  ///< null: a request begins and ends each miner's work
    engine::Travelling travelling = engine::Travelling::both;
    const WorkObservers* observers = nullptr;
    network::TreeNetwork* tree = nullptr;  ///< null: messages travel between the coordinator and each miner
    network::TcpConnections tcp{};
  };
  /// The setup's parts must outlive this.
  explicit WorkExchange(const Setup& setup);
  /// From here on, each update is a release of a private run. \param releases must outlive this.
  void make_releases_in(Releases& releases) { releases_ = &releases; }

  /// Why miners get work.
  enum class Reason { round, reassignment, verification };

  // The coordinator's side, called on its thread.
  void begin_round(RoundState& round);
  /// Returns the request that sends the round's assignments.
  [[nodiscard]] Request request(RoundState& round, Reason reason, std::optional<Duration> timeout, VirtualTime now);
  /// Writes the metrics of a request that has ended.
  void on_responses(RoundState& round, const engine::Responses& responses, VirtualTime now);

  // The miners' side, called in parallel for different miners.
  /// Computes the updates of an assignment. Returns how long the miner works, or nothing if it fails before it is done.
  [[nodiscard]] std::optional<Duration> respond(RoundState& round, std::size_t assignment, VirtualTime now);
  /// Does the same without computing the updates.
  [[nodiscard]] std::optional<Duration> work(const AssignedWork& work, Round round, VirtualTime now);

  /// Counts these shards as assigned to the miner.
  void count_assigned(MinerIndex miner, std::uint64_t shards) { shards_assigned_[miner] += shards; }
  /// Counts the work that was done for the round's accepted updates. Call it before the updates of a miner are merged;
  /// further calls in the same round do nothing.
  void count_accepted(const RoundState& round);
  /// Returns the tag for a new request or asynchronous assignment.
  [[nodiscard]] std::uint64_t next_tag() { return ++tag_; }
  [[nodiscard]] std::uint64_t last_tag() const { return tag_; }

  void serialize(Archive& archive) {
    archive(tag_, shards_assigned_, updates_computed_, compute_s_, work_flops_, shards_done_);
    if (holders_) archive(*holders_);
  }
  void report(RunOutcome& outcome) const;

 private:
  /// The total work of an assignment, and the share of it that the miner does.
  [[nodiscard]] AssignedWork work_of(const RoundState& round, std::size_t assignment) const;
  void begin_round_of_tree() const;
  void deliver_releases(const RoundState& round, const engine::Responses& responses);
  void record_last_response(RoundState& round, const engine::Responses& responses) const;
  void record_waiting_time(MetricRow& metrics, const engine::Responses& responses, VirtualTime now) const;

  Setup setup_;
  Releases* releases_ = nullptr;  // null without differential privacy
  std::optional<ModelHolders> holders_;  // absent if all miners get the whole model
  std::uint64_t tag_ = 0;
  Round counted_round_ = 0;                      // the last one whose accepted work was counted
  std::vector<std::uint64_t> response_bytes_;    // [assignments] of the current request, or [1] if all are equal
  Reason reason_ = Reason::round;                // of the current request
  VirtualTime sent_at_{};                        // when the current request was sent
  WorkObservers observers_;                      // of this round
  std::vector<std::uint64_t> shards_assigned_;   // [miners] over all rounds
  std::vector<std::uint64_t> updates_computed_;  // [miners] over all rounds
  std::vector<double> compute_s_, work_flops_;   // [miners] simulated computing time, and accepted work in flop
  std::vector<double> shards_done_;              // [miners] shards that each really worked on
};

}  // namespace stakemine::protocol
