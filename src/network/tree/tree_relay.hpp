// SPDX-License-Identifier: Apache-2.0
/// Carries the responses of one request up a tree without combining them.
#pragma once

#include "network/tree/tree_state.hpp"

#include <limits>
#include <vector>

namespace stakemine::network {

/// Later transfers cannot change earlier arrivals. So it carries all responses, and learns afterwards when the
/// coordinator has stopped waiting. Memory: about 90 B for each response and level.
class TreeNetwork::State::Relay {
 public:
  explicit Relay(State& tree) : tree_(tree) {}

  [[nodiscard]] bool carry_up(const TransferBatch& batch, std::span<VirtualTime> arrivals);
  /// Stops all parents at this time, and counts their traffic.
  void end_at(VirtualTime end);
  /// Why the coordinator has not taken the response with this index. \param passage as far as its aggregator.
  [[nodiscard]] TreePassage::Fate fate_of(std::uint32_t index, const TreePassage& passage) const;
  /// The message that takes this response to the parent. Valid until end_at().
  [[nodiscard]] TreeLeg leg_up(std::uint32_t parent, std::uint32_t index) const;

 private:
  /// The empty message with which an aggregator says that no more responses will come.
  static constexpr std::uint32_t kNotice = std::numeric_limits<std::uint32_t>::max();

  /// A message to a parent.
  struct Upload {
    std::uint32_t index = kNotice;  ///< of the response in the batch
    VirtualTime departure{};
    MessageFate fate{};
  };
  /// All messages to one parent, by child.
  struct Inbox {
    HopTransfers transfers;
    std::vector<Upload> uploads;  ///< like the transfers
    bool hears_from_all = true;   ///< each child sends all of its responses, or a notice
    bool gets_notice = false;
    std::vector<VirtualTime> passed_on;     ///< like the transfers; empty unless messages take time
    std::vector<VirtualTime> before_queue;  ///< the same; the arrivals before the parent has handled them
    MessageQueue queue;
  };
  /// Says where a response has stopped below the coordinator.
  struct Drop {
    VirtualTime time = kNever;
    bool has_failed = false;  ///< else a time limit has passed
  };

  void send(const TransferBatch& batch, std::uint32_t parent, std::uint32_t child, Upload upload);
  [[nodiscard]] bool carry_level(std::uint32_t level, const BlockRunner& runner);
  /// Applies the faults to the parent's arrivals, and finds when it stops.
  void receive(std::uint32_t parent);
  /// Delays the arrivals until the parent has handled them, and returns the last one. tree_queues.cpp has it.
  VirtualTime queue_uploads(std::uint32_t parent);
  void pass_on(const TransferBatch& batch, std::uint32_t aggregator);
  void count_traffic(std::uint32_t parent);
  [[nodiscard]] bool is_lowest(std::uint32_t parent) const { return parent < tree_.shape.first_of(2); }

  State& tree_;
  std::vector<Inbox> inboxes_;  // [parents]
  std::vector<Drop> drops_;     // [batch]
  VirtualTime end_ = kNever;
  bool had_enough_ = false;  // The coordinator has stopped although more could have come.
};

}  // namespace stakemine::network
