// SPDX-License-Identifier: Apache-2.0
/// Carries the messages of a round through a tree of aggregators (tree.hpp). Every parent and its children form a star.
///
///  1. A parent sends one message to each child that has participants: the model once, and all their shards. An
///     aggregator does so when its own message has arrived.
///  2. An aggregator stops when all children have answered, when its time to wait is over or, at the lowest level, when
///     enough updates have arrived. It cancels the rest, and sends one update if it has received any. Without a
///     `wait`, its time ends when that update must leave to meet the deadline (src/network/tree/tree_forwarding.hpp).
///  3. An aggregator that is down during its transfers or between them cancels them all and stays silent.
///     The children of one that has left when the round begins move to the next one of its level that has not.
///  4. A child of the coordinator that has received no update says so in an empty message.
///  5. Each hop of a message has its own MessageFate. An aggregator that pauses sends nothing until its pause ends.
///  6. If responses are relayed, an aggregator passes each on as it arrives, and leaves the quorum to the coordinator.
///     If its time to wait ends first, it says so in an empty message.
#pragma once

#include "stakemine/network/faults_config.hpp"
#include "stakemine/network/message_faults.hpp"

#include "network/regions.hpp"
#include "network/tree/tree.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::network {

struct TreePath;

struct TreeSetup {
  TreeOptions options{};  ///< must have the bandwidth and the latency
  HubConfig hub{};
  /// The miners' links, which must outlive the network. With regions, `place` is required; it is copied. `tcp` applies
  /// to every hop, and an aggregator's connection pauses while the slowest miner below it receives, computes and sends.
  LinkColumns miners{};
  const Regions::Options* regions = nullptr;  ///< must outlive the network; null: a star
  std::vector<ChurnConfig> churn{};           ///< only the entries with aggregators count
  std::optional<Duration> deadline{};         ///< of the coordinator; it ends all transfers
  /// The number of updates at which a lowest aggregator with so many participants stops. Null: all.
  std::function<std::uint64_t(std::uint64_t participants)> required{};
  bool keeps_response_times = false;
  /// Replaces `required` by a number of updates for the whole tree. A lowest aggregator with n of the N participants
  /// then stops at ⌈quorum · n / N⌉.
  std::optional<std::uint64_t> quorum{};
  bool relays_updates = false;  ///< the coordinator needs single updates, so that all responses are relayed
  Duration message_time{};      ///< Each parent handles one message at a time, and needs so long for it.
};

/// The sizes in a round that its batches do not have.
struct TreeRound {
  std::uint64_t model_bytes = 0;   ///< the part of every assignment that is the same for all miners
  std::uint64_t result_bytes = 0;  ///< an aggregator's update
  std::uint64_t request = 0;       ///< the number of the round's request, by which faults are drawn
  /// If `model_bytes` is the size of the model's change: the size of the model itself, which replaces it for each miner
  /// with a 1 in `lacks_model`. An aggregator receives the model instead of the change if a miner below it does.
  std::uint64_t whole_model_bytes = 0;
  std::span<const std::uint8_t> lacks_model{};  ///< [miners], valid during the round; empty: all have the model
  std::uint64_t tie_seed = 0;  ///< draws which of simultaneous updates complete a quorum; 0: those of the first miners
  /// [batch] how often each assignment contains the model; empty: once.
  std::vector<std::uint32_t> models{};
  /// The number of updates that the request needs. Unless the setup gives this number, it is divided like its `quorum`.
  std::optional<std::uint64_t> required{};
  bool is_relayed = false;  ///< the responses cannot be combined
};

/// A message between a parent and one of its children.
struct TreeMessage {
  std::uint32_t child = 0;  ///< the number of a miner or of an aggregator
  bool child_is_miner = true;
  Direction direction = Direction::to_node;
  std::uint64_t request = 0;
  VirtualTime departure{};
  std::optional<std::uint32_t> relayed_for{};  ///< the miner whose response an aggregator passes on
};

/// The messages of a round, on all hops. Those to children count when they are sent, and updates when they are taken.
/// Bytes count as far as they were carried.
struct TreeTraffic {
  std::uint64_t messages = 0, bytes = 0;
  std::uint64_t cancelled = 0;  ///< messages in either direction that their parent no longer waited for
};

/// The bytes that have passed between the aggregators of one level and their children, in the whole run.
struct TreeLoad {
  std::uint64_t to_children = 0, from_children = 0;
  double busy_to_children_s = 0, busy_from_children_s = 0;  ///< time at full bandwidth, of the busiest aggregator
};

/// The updates of miners that time limits have cost in the whole run. Those that a quorum, a lost message or a failed
/// aggregator has cost are not among them.
struct TreeLateness {
  std::uint64_t after_wait = 0;  ///< an aggregator's wait ended before they arrived there
  std::uint64_t held = 0;        ///< at the deadline, an aggregator had them, and still waited for others
  std::uint64_t on_the_way = 0;  ///< at the deadline, an aggregator had sent them on
};

/// What became of one miner's messages in a round.
struct TreePassage {
  enum class Fate : std::uint8_t {
    missed,      ///< its aggregator waited for it until a time limit
    not_needed,  ///< its aggregator or the coordinator had enough other updates
    held_up,     ///< it depended on the aggregators alone whether the update was in time
    failed,      ///< an aggregator failed, or a message between aggregators was lost
  } fate = Fate::missed;
  bool was_taken = false;                            ///< its aggregator has read the update
  VirtualTime stopped = kNever;                      ///< when its aggregator ended the wait
  double received_share = 0;                         ///< of the assignment, at that time
  bool lost_request = false, lost_response = false;  ///< between the miner and its aggregator
  VirtualTime due{};  ///< the deadline, if that has set the aggregator's wait; the miner may take so long without blame
};

/// A round is begin_round(), one batch to the nodes, and one from the same nodes to the hub. An update arrives when the
/// message that contains it reaches the coordinator. submit() is not supported. traffic() is that of the coordinator's
/// link. Cost and memory: those of a star, and 29 B per miner and about 150 B per aggregator.
class TreeNetwork final : public Network {
 public:
  explicit TreeNetwork(const TreeSetup& setup);
  ~TreeNetwork() override;

  /// From now on, asks `fate` once for each message what happens to it, one call at a time.
  void lose_messages(std::function<MessageFate(const TreeMessage&)> fate);

  /// From now on, asks `arrival` about each message that was not lost at its departure, one call at a time. It is like
  /// MessageFaults::arrival_on.
  void cut_transfers(std::function<VirtualTime(const TreeMessage&, MessageFate&, Duration takes)> arrival);
  /// From now on, an update fails if its miner does before it has arrived. \param fails_at returns the miner's first
  /// failure from a time on, and is called in parallel for different miners.
  void fail_with_miners(std::function<VirtualTime(std::uint32_t miner, VirtualTime from)> fails_at);
  /// When the miner's aggregator sent the assignment of this round; kNever if it did not. Thread-safe.
  [[nodiscard]] VirtualTime sent_to(std::uint32_t miner) const;
  /// \param miner one of the last batch.
  [[nodiscard]] TreePassage passage_of(std::uint32_t miner) const;
  /// The index in the last batch of the miner for which the coordinator has waited longest. Absent if responses are
  /// relayed, since their arrivals then tell that.
  [[nodiscard]] std::optional<std::uint32_t> awaited_index() const;
  /// The hops of that miner (src/network/tree/tree_path.hpp). Call it once, before end_round().
  [[nodiscard]] TreePath path_of(std::uint32_t miner, VirtualTime end);

  /// Takes the links of the nodes that talk to the coordinator directly. They count in traffic(), lookahead() and
  /// serialize(), but the caller carries their messages.
  void attach(std::unique_ptr<Network> direct_links);
  /// Null if there are none.
  [[nodiscard]] Network* attached() const;
  [[nodiscard]] std::uint32_t miners() const;
  [[nodiscard]] bool relays_updates() const;
  void begin_round(const TreeRound& round);
  /// TreeRound::request of the last round.
  [[nodiscard]] std::uint64_t request() const;
  /// Tells when the coordinator has stopped waiting. Passages and traffic of relayed responses are known only then.
  void end_round(VirtualTime end);
  [[nodiscard]] bool carry(const TransferBatch& batch, VirtualTime before, std::span<VirtualTime> arrivals) override;
  [[nodiscard]] bool completes_request() const override;
  [[nodiscard]] VirtualTime request_ends_at() const override;
  [[nodiscard]] TreeTraffic round_traffic() const;
  /// For each miner of the last batch whose update has arrived: the time from when its aggregator sent the assignment
  /// until it had the update. Empty unless the setup asks for it.
  [[nodiscard]] std::span<const Duration> response_times() const;

  [[nodiscard]] const TreeShape& shape() const;
  /// The parents in the last round.
  [[nodiscard]] std::uint32_t parent_of_miner(std::uint32_t miner) const;
  [[nodiscard]] std::uint32_t parent_of(std::uint32_t aggregator) const;

  /// Returns the link of the aggregator that was the miner's parent in the last round.
  [[nodiscard]] RouteLink link_of_aggregator(std::uint32_t miner, Direction direction) const;
  /// Returns how long the lowest aggregators could wait in the last round. That is their `wait`, or the time until
  /// their cutoff. It is infinite if they have neither.
  [[nodiscard]] double longest_wait_s() const;

  [[nodiscard]] TreeLoad load_of(std::uint32_t level) const;
  /// The messages between aggregators and their children in the whole run. They are counted only with a `message_time`.
  [[nodiscard]] std::optional<std::uint64_t> messages_of_aggregators() const;
  [[nodiscard]] TreeLateness lateness() const;
  [[nodiscard]] HubTraffic traffic() const override;
  /// The attached links must support it too.
  void replace_hub(const HubConfig& hub) override;
  [[nodiscard]] std::uint64_t dropped() const override;
  [[nodiscard]] Duration lookahead() const override;
  [[nodiscard]] VirtualTime next_event() const override { return kNever; }
  void serialize(Archive& archive) override;

 private:
  void do_submit(std::span<const Transfer> transfers) override;
  void do_advance(VirtualTime, std::vector<Arrival>&) override {}

  class State;
  std::unique_ptr<State> state_;
};

}  // namespace stakemine::network
