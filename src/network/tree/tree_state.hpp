// SPDX-License-Identifier: Apache-2.0
/// Carries the two batches of a round through a tree, level by level.
#pragma once

#include "stakemine/network/availability.hpp"

#include "network/message_queue.hpp"
#include "network/tree/tree_forwarding.hpp"
#include "network/tree/tree_hops.hpp"
#include "network/tree/tree_network.hpp"
#include "network/tree/tree_path.hpp"

namespace stakemine::network {

class TreeNetwork::State {
 public:
  class Relay;

  explicit State(const TreeSetup& tree);

  void plan(const TransferBatch& batch);
  [[nodiscard]] bool carry_down(const TransferBatch& batch, std::span<VirtualTime> arrivals);
  [[nodiscard]] bool carry_up(const TransferBatch& batch, std::span<VirtualTime> arrivals);
  /// \param aggregator that of the miner with this index in the batch.
  [[nodiscard]] TreePassage passage_of(std::uint32_t aggregator, std::uint32_t index) const;

  // tree_path.cpp has these two. The child is the number of a miner or of an aggregator.
  [[nodiscard]] TreeLeg leg_down(std::uint32_t parent, std::uint32_t child) const;
  [[nodiscard]] TreeLeg leg_up(std::uint32_t parent, std::uint32_t child) const;

  /// The answer that has ended a parent's wait, or that was missing then.
  struct Awaited {
    std::optional<std::uint32_t> child{};  ///< as in `children`
    bool is_lost = false;
    VirtualTime passed = kNever, handled = kNever;  ///< as in TreeLeg
    Duration delay{};                               ///< by faults
    std::uint64_t bytes = 0;
  };
  /// A parent in the current round.
  struct Parent {
    std::uint32_t first = 0, count = 0;  ///< its children with participants, in `children`
    std::uint64_t shard_bytes = 0;       ///< of all participants below it
    VirtualTime received = kNever;       ///< its message; kNever also if it was down then
    VirtualTime falls_silent = kNever;   ///< it fails, or the deadline ends the round
    VirtualTime gives_up = kNever;       ///< the same, or its time to wait ends
    VirtualTime answers = kNever;        ///< its update departs
    VirtualTime arrives = kNever;        ///< its parent takes the update; in the end: the coordinator does
    std::uint64_t updates = 0;           ///< of miners, in its own; if 0, it can only answer with an empty message
    std::uint64_t missing = 0;           ///< answers that it still wanted at `gives_up`
    bool has_lost_answer = false;
    bool has_lost_request = false;
    VirtualTime fails = kNever;                           ///< it goes down, after its parent has sent its message
    VirtualTime taken = kNever;                           ///< its parent takes the update
    VirtualTime stops = kNever;                           ///< it waits no longer
    bool needs_model = false, needs_whole_model = false;  ///< for a participant below it, as in TreeRound
    TreeTraffic traffic;
    Awaited awaited;
  };
  /// Returns the parent that stops waiting first, among `from` and those above it.
  [[nodiscard]] const Parent& first_to_stop(std::uint32_t from) const;

  TreeShape shape;
  std::vector<std::uint32_t> home_of_miner;  ///< [miners] its parent while that has not left
  TreeHops hops;
  Availability availability;
  std::optional<double> wait_s;
  std::optional<Duration> deadline;
  std::function<std::uint64_t(std::uint64_t)> required;
  std::optional<std::uint64_t> quorum;
  std::function<MessageFate(const TreeMessage&)> fate;                    ///< null: no message is lost
  std::function<VirtualTime(std::uint32_t, VirtualTime)> miner_fails_at;  ///< null: no miner fails
  std::function<VirtualTime(const TreeMessage&, MessageFate&, Duration)> arrival_with_cuts;  ///< null: no hop is cut
  bool keeps_response_times, relays_updates;
  std::unique_ptr<Network> attached;
  HubConfig hub;      ///< its usable part
  double usable_bps;  ///< of an aggregator's link
  Duration message_time;
  std::optional<TreeForwarding> forwarding;  ///< absent with a `wait`, or without a deadline

  /// A message from a parent to a child.
  struct Download {
    VirtualTime ends = kNever;  ///< on the links, unless it is cancelled
    std::uint64_t bytes = 0;
  };
  /// What has happened between a miner and its aggregator.
  struct OwnHop {
    bool was_taken = false, lost_request = false, lost_response = false;
  };

  // These members describe the current round.
  TreeRound round;
  VirtualTime began{};
  std::vector<std::uint32_t> substitute;  ///< [parents] who has the children of each
  std::vector<Parent> parents;            ///< [parents]
  std::vector<std::uint32_t> children;    ///< by parent: indices of the batch at the lowest level, else aggregators
  std::vector<Duration> response_times;   ///< [batch], if they are kept
  std::vector<std::uint8_t> was_queued;   ///< [batch] late only because of its queue; may be empty
  std::vector<MessageFate> fates;         ///< like `children`; empty without faults of messages
  std::vector<Download> of_miners, of_aggregators;  ///< [batch] and [parents]
  std::vector<OwnHop> own_hops;                     ///< [batch]
  std::vector<std::uint32_t> index_of_miner;        ///< [miners] in the batch, if it is there
  std::unique_ptr<Relay> relay;                     ///< null: the responses are combined
  bool has_all_updates = false;                     ///< each child of the coordinator has sent one
  VirtualTime ends_at = kNever;                     ///< the last answer to the coordinator, if some answers are empty
  QueueDepth hub_queue;

  // Of the whole run:
  std::vector<double> bytes_to_children, bytes_from_children;  ///< [parents]
  std::uint64_t dropped = 0;
  std::uint64_t messages_of_aggregators = 0;
  TreeLateness lateness;
  std::optional<HubConfig> replaced_hub;  ///< the coordinator's link, if it is no longer that of the setup
  HubTraffic earlier_hubs;                ///< how much longer earlier links were busy than this one would have been

 private:
  /// A batch on its way through one level.
  struct Pass {
    const TransferBatch& batch;
    std::span<VirtualTime> arrivals;
    std::uint32_t level = 1;
  };

  void choose_substitutes(std::uint32_t level);
  [[nodiscard]] std::span<const std::uint32_t> children_of(std::uint32_t parent) const {
    return std::span{children}.subspan(parents[parent].first, parents[parent].count);
  }
  /// Returns the transfers that follow if all aggregators with participants send their sums at the time 0.
  [[nodiscard]] std::vector<HopTransfers> all_sums() const;
  [[nodiscard]] bool carry_level(const Pass& pass);
  [[nodiscard]] VirtualTime departure_of(const Pass& pass, std::uint32_t parent, std::uint32_t child) const;
  void draw_fates(const Pass& pass, std::uint32_t parent);
  /// Concerns the message between the parent and its child `index`.
  [[nodiscard]] MessageFate fate_of(const Parent& parent, std::size_t index) const {
    return fates.empty() ? MessageFate{} : fates[parent.first + index];
  }
  // tree_queues.cpp has these two.
  /// Sets the departures [children] of a parent's messages, and returns its queue after them.
  MessageQueue queue_messages(std::uint32_t parent, std::vector<VirtualTime>& departures) const;
  /// Delays the arrivals until the parent has handled them.
  void queue_updates(const Pass& pass, HopTransfers& transfers);
  /// When transfer `index` arrives with these faults; kNever if it does not. A cut may change the fate.
  [[nodiscard]] VirtualTime arrival_of(Direction direction, const HopTransfers& transfers, std::size_t index,
                                       VirtualTime departure, MessageFate& its_fate) const;
  /// When the aggregator sends what is ready at this time; kNever if it has fallen silent by then.
  [[nodiscard]] VirtualTime sends_at(std::uint32_t aggregator, VirtualTime ready) const;
  /// Each parent draws its own order. With a common one, some miners would be first on all levels more often.
  [[nodiscard]] std::uint64_t sending_seed(std::uint32_t parent) const;
  [[nodiscard]] std::size_t wanted_updates(const Pass& pass, std::size_t participants) const;
  void describe(const Pass& pass, std::uint32_t parent, HopTransfers& transfers) const;
  void deliver_messages(const Pass& pass, const HopTransfers& transfers);
  void receive(std::uint32_t aggregator, std::uint32_t level, VirtualTime time);
  void delay_uploads(const Pass& pass, HopTransfers& transfers);
  void break_uploads(const Pass& pass, HopTransfers& transfers);
  void count_bytes(const HopTransfers& transfers, std::span<const VirtualTime> ends);
  void take_updates(const Pass& pass, HopTransfers& transfers);
  void note_awaited(const HopTransfers& transfers, std::span<const VirtualTime> ends);
  void count_late_updates(std::uint32_t aggregator);
};

}  // namespace stakemine::network
