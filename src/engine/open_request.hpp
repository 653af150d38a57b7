// SPDX-License-Identifier: Apache-2.0
/// A scatter request that waits for responses.
#pragma once

#include "stakemine/engine/actor.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::engine {

struct OpenRequest {
  ScatterRequest request;
  ActorId requester = 0;
  VirtualTime sent_at{};
  std::uint64_t first_sequence = 0;  ///< of its first message; the others follow
  std::optional<TimerId> deadline;
  std::vector<VirtualTime> arrivals;  ///< of the responses, by target; kNever: none yet; see await_responses
  std::uint64_t count = 0;            ///< responses that have arrived
  std::uint64_t cancelled = 0;        ///< cancelled messages and responses
  CutTransfers cut;

  /// Number of responses that end the request.
  [[nodiscard]] std::uint64_t quorum() const { return request.quorum == 0 ? request.targets.size() : request.quorum; }

  /// Whether some responses can end the request without the others.
  [[nodiscard]] bool needs_only_some() const {
    return quorum() < request.targets.size() || request.condition != nullptr;
  }

  /// Returns message i as it departs.
  [[nodiscard]] Message message(std::uint64_t index) const {
    Message message;
    message.time = sent_at;
    message.sequence = first_sequence + index;
    message.bytes = request.bytes[index];
    message.source = requester;
    message.target = request.targets[index];
    message.kind = request.kind;
    message.body = Body::of(ScatterItem{request.tag, index});
    return message;
  }

  /// Must be called before responses can arrive one by one.
  void await_responses() { arrivals.assign(request.targets.size(), kNever); }

  /// Returns the target index that a response belongs to; empty if it is not the first response of a target of this
  /// request.
  [[nodiscard]] std::optional<std::uint64_t> awaits(const Message& message) const {
    if (message.target != requester || message.kind != request.response_kind) return std::nullopt;
    const auto item = message.body.as<ScatterItem>();
    if (item.tag != request.tag || item.index >= arrivals.size()) return std::nullopt;
    if (request.targets[item.index] != message.source || arrivals[item.index] != kNever) return std::nullopt;
    return item.index;
  }

  /// A range [first, last) of target indices.
  struct Range {
    std::uint64_t first = 0, last = 0;
  };
  [[nodiscard]] Range range(ActorId first, ActorId end) const {
    const auto& targets = request.targets;
    const auto begin = std::ranges::lower_bound(targets, first);
    return {static_cast<std::uint64_t>(begin - targets.begin()),
            static_cast<std::uint64_t>(std::lower_bound(begin, targets.end(), end) - targets.begin())};
  }
};

}  // namespace stakemine::engine
