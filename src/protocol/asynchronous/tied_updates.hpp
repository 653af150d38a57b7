// SPDX-License-Identifier: Apache-2.0
/// Orders the updates that reach an asynchronous coordinator at the same moment.
#pragma once

#include "stakemine/core/random.hpp"
#include "stakemine/engine/message.hpp"

#include "protocol/protocol_run.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace stakemine::protocol {

/// Returns whether updates that arrive together are put in a random order. That matters under a bound on staleness,
/// where only the first of them may count.
[[nodiscard]] inline bool draws_ties(const ProtocolSetup& setup) {
  return setup.protocol.asynchronous && setup.protocol.asynchronous->max_staleness && setup.real_time == nullptr;
}

/// Moves the last update to a random position among those that arrived with it. Timers of that time stay before them.
inline void draw_place_of_last(std::deque<engine::Message>& inbox, std::uint64_t seed) {
  engine::Message& last = inbox.back();
  // Find the tied updates at the end of the inbox.
  const auto precedes_ties = [&](const engine::Message& message) {
    const bool is_timer = message.origin != last.origin;  // All updates have the same origin.
    return message.time < last.time || is_timer;
  };
  const auto first_tied = std::ranges::partition_point(inbox, precedes_ties);
  const auto tied = static_cast<std::uint64_t>(inbox.end() - first_tied);
  const auto tag = last.body.as<std::uint64_t>();
  KeyedRandom random{seed, Purpose::tied_updates, 0, tag};
  const auto position = static_cast<std::ptrdiff_t>(random.below(tied));
  std::swap(last, first_tied[position]);
}

}  // namespace stakemine::protocol
