// SPDX-License-Identifier: Apache-2.0
/// Simulates lost, duplicated and delayed messages. It stands between the engine and the actual transport. In
/// a network, the coordinator's place is called the hub.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/engine/transport.hpp"
#include "stakemine/network/message_faults.hpp"
#include "stakemine/protocol/round_record.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// Counts the faults of some messages.
struct MessageTally {
  std::uint64_t lost = 0;
  std::uint64_t retransmissions = 0;
  std::uint64_t duplicates = 0;
  std::uint64_t reordered = 0;
  Duration retransmission_delay{};  ///< total time before retransmissions
  Duration reordering_delay{};      ///< total delay of reordered messages

  void add(const MessageTally& other);
  /// Counts one message.
  void count(const network::MessageFate& fate);
};

/// The faults of each request and its responses, by the request's tag. Requests without faults have no entry.
using RequestFaults = std::map<std::uint64_t, MessageTally>;
/// Writes the faults of a round's requests into its record.
void note(const RequestFaults& tallies, RoundRecord& round);

/// The faults of a message depend on its miner, its direction and its request's tag, which is in every body
/// (engine::ScatterItem). A message to the hub that is lost for good does not use the hub's link, but one to a miner
/// does. A message that is duplicated or sent again uses the links for each of its copies (MessageFate::copies), but
/// its receiver sees it once. A transfer that is cut, or fails with one of its ends, keeps its share of the links, but
/// the bytes of an upload count only until then.
/// If the inner transport stops a transfer (NetworkTransport::stop), the bytes that it has carried count.
class FaultyTransport final : public engine::Transport {
 public:
  /// \param inner, \param faults, \param by_tag must outlive this. \param by_tag receives the counts of each request.
  FaultyTransport(engine::Transport& inner, network::MessageFaults& faults, RequestFaults& by_tag)
      : inner_(inner), faults_(faults), by_tag_(by_tag) {}
  /// From now on, a message to the hub fails if its sender crashes or leaves before it has arrived. (The nodes
  /// themselves ignore messages that have failed on the way to them.) \param nodes must outlive this.
  void fail_with(const network::Availability& nodes) { nodes_ = &nodes; }

  [[nodiscard]] Duration lookahead() const override { return inner_.lookahead(); }
  void send(std::span<const engine::Message> departures) override;
  [[nodiscard]] VirtualTime next_event() const override;
  void advance(VirtualTime until, std::vector<engine::Message>& arrivals) override;
  [[nodiscard]] std::uint64_t dropped() const override { return inner_.dropped() + total_.lost + broken_; }
  bool carry(const engine::Batch& batch, VirtualTime before, std::span<VirtualTime> arrivals) override;
  void cancel_late(engine::Batch::Way way, VirtualTime at, std::uint64_t bytes) override {
    inner_.cancel_late(way, at, bytes);
  }
  void begin_request(std::uint64_t tie_seed) override;
  [[nodiscard]] bool couples_directions() const override { return inner_.couples_directions(); }
  engine::CutTransfers end_request(VirtualTime end) override;
  /// Outside such requests, the coordinator counts each message once, and an upload only if it arrives. This returns
  /// the other bytes of the transfers that have ended before `now`: broken uploads and further copies. It returns each
  /// byte once.
  [[nodiscard]] double take_uncounted_bytes(VirtualTime now);

  /// Saves or restores the state.
  void serialize(Archive& archive) { archive(total_, by_tag_, broken_, changed_, held_, uncounted_); }

  [[nodiscard]] const MessageTally& total() const { return total_; }

 private:
  using Key = std::array<std::uint64_t, 2>;  // source and sequence number, unique for each message
  /// The original size of a message in the inner transport, and the faults to apply when it arrives.
  struct Changed {
    std::uint64_t bytes = 0;
    network::MessageFate fate;
    VirtualTime departure{}, sender_fails = kNever;
    void serialize(Archive& archive) { archive(bytes, fate, departure, sender_fails); }
  };

  /// A hash table with linear probing. Under churn, every upload passes through it.
  class ChangedTable {
   public:
    [[nodiscard]] bool empty() const { return size_ == 0; }
    void insert(const Key& key, const Changed& value);
    /// Removes the entry and returns it; absent if there is none.
    [[nodiscard]] std::optional<Changed> take(const Key& key);
    /// Only for speed: the key will be needed soon.
    void prefetch(const Key& key) const;
    void serialize(Archive& archive);

   private:
    static constexpr std::uint64_t kNoSource = ~std::uint64_t{0};
    struct Slot {
      Key key{kNoSource, 0};
      Changed value{};
      [[nodiscard]] bool is_used() const { return key[0] != kNoSource; }
    };
    [[nodiscard]] std::size_t home_of(const Key& key) const;
    /// The slot that has the key, or else the free slot that would get it.
    [[nodiscard]] std::size_t find(const Key& key) const;

    std::vector<Slot> slots_;  // none, or a power of two
    std::size_t size_ = 0;
  };
  /// An upload that breaks. The inner transport counts all its copies as if they had gone on.
  struct Upload {
    VirtualTime start{}, end{}, breaks = kNever;
    double bytes = 0, copies = 1;

    /// What one copy would have carried at this time, if it had not broken.
    [[nodiscard]] double bytes_at(VirtualTime time) const;
  };
  /// See take_uncounted_bytes().
  struct Uncounted {
    VirtualTime end{};
    double bytes = 0;
    void serialize(Archive& archive) { archive(end, bytes); }
  };

  void note_broken_upload(const Upload& upload);
  /// Notes the further copies of a message that the inner transport has taken.
  void note_copies_in_request(engine::Batch::Way way, const Changed& sent);
  /// Notes the further copies of a message that has passed the links at `carried`.
  void note_copies_outside_request(const Changed& sent, VirtualTime carried);
  [[nodiscard]] Changed depart(engine::Batch::Way way, engine::ActorId node, std::uint64_t tag, VirtualTime departure);
  /// When a message arrives that the inner transport has delivered at `carried`; kNever if it does not.
  /// \param stopped_bytes what the inner transport has not carried, of all copies.
  [[nodiscard]] VirtualTime arrive(engine::Batch::Way way, engine::ActorId node, const Changed& sent, std::uint64_t tag,
                                   VirtualTime carried, std::uint64_t stopped_bytes = 0);
  void note(const network::MessageFate& fate, std::uint64_t tag);

  engine::Transport& inner_;
  network::MessageFaults& faults_;
  RequestFaults& by_tag_;
  MessageTally total_;
  const network::Availability* nodes_ = nullptr;
  std::uint64_t broken_ = 0;           // messages that have failed with their senders
  ChangedTable changed_;               // messages with faults that are in transit
  std::vector<engine::Message> held_;  // heap: messages that the inner transport has delivered and faults still delay
  std::vector<engine::Message> departing_, arriving_;
  std::vector<VirtualTime> departures_;  // [batch], like the next two
  std::vector<std::uint64_t> bytes_;
  std::vector<Changed> sent_;
  bool is_in_request_ = false;          // between begin_request() and end_request()
  std::vector<Upload> broken_uploads_;  // of the request
  double repeated_bytes_ = 0;           // of the further copies of the request's messages to the nodes
  std::vector<Uncounted> uncounted_;
};

}  // namespace stakemine::protocol
