// SPDX-License-Identifier: Apache-2.0
/// The transport of a tree with validators: miners are reached through the aggregators, and validators directly.
#pragma once

#include "stakemine/core/assert.hpp"
#include "stakemine/engine/transport.hpp"

#include "protocol/messages.hpp"

#include <algorithm>

namespace stakemine::protocol {

/// One request travels at a time, so the two ways never compete for the hub's link. A tree carries only batches.
class TreeTransport final : public engine::Transport {
 public:
  /// Both transports must outlive this.
  TreeTransport(engine::Transport& tree, MinerIndex miners, engine::Transport& direct)
      : tree_(tree), direct_(direct), miners_(miners) {}

  [[nodiscard]] Duration lookahead() const override { return std::min(tree_.lookahead(), direct_.lookahead()); }
  void send(std::span<const engine::Message> departures) override { direct_.send(departures); }
  [[nodiscard]] VirtualTime next_event() const override { return direct_.next_event(); }
  void advance(VirtualTime until, std::vector<engine::Message>& arrivals) override { direct_.advance(until, arrivals); }
  [[nodiscard]] std::uint64_t dropped() const override { return tree_.dropped() + direct_.dropped(); }

  bool carry(const engine::Batch& batch, VirtualTime before, std::span<VirtualTime> arrivals) override {
    is_in_tree_ = miner_of(batch.nodes.front()) < miners_;
    STAKEMINE_ASSERT(is_in_tree_ == (miner_of(batch.nodes.back()) < miners_), "a request is for miners or validators");
    return used().carry(batch, before, arrivals);
  }
  void cancel_late(engine::Batch::Way way, VirtualTime at, std::uint64_t bytes) override {
    used().cancel_late(way, at, bytes);
  }
  [[nodiscard]] bool completes_request() const override { return used().completes_request(); }
  [[nodiscard]] VirtualTime request_ends_at() const override { return used().request_ends_at(); }

  void begin_request(std::uint64_t tie_seed) override {
    is_in_tree_ = false;
    tree_.begin_request(tie_seed);
    direct_.begin_request(tie_seed);
  }
  engine::CutTransfers end_request(VirtualTime end) override {
    engine::Transport& unused = is_in_tree_ ? direct_ : tree_;
    unused.end_request(end);
    return used().end_request(end);
  }

 private:
  [[nodiscard]] engine::Transport& used() const { return is_in_tree_ ? tree_ : direct_; }

  engine::Transport &tree_, &direct_;
  MinerIndex miners_;
  bool is_in_tree_ = false;  // whether the last batch went to miners
};

}  // namespace stakemine::protocol
