// SPDX-License-Identifier: Apache-2.0
/// Orders the updates that reach an asynchronous coordinator at the same moment.
#pragma once

#include "stakemine/core/random.hpp"
#include "stakemine/engine/message.hpp"
#include "stakemine/protocol/protocol_run.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace stakemine::protocol {

/// Under a bound on staleness, only the first of the updates that arrive together may count.
[[nodiscard]] inline bool draws_ties(const ProtocolSetup& setup) {
  return setup.protocol.asynchronous && setup.protocol.asynchronous->max_staleness && setup.real_time == nullptr;
}

/// Moves the last update to a random place among those that arrived with it. Timers of that time stay before them.
inline void draw_place_of_last(std::deque<engine::Message>& inbox, std::uint64_t seed) {
  constexpr std::uint64_t kTiesNode = std::uint64_t{1} << 38U;  // No miner's own draws use this key.
  engine::Message& last = inbox.back();
  const auto first = std::ranges::partition_point(
      inbox, [&](const engine::Message& one) { return one.time < last.time || one.origin != last.origin; });
  KeyedRandom random{seed, Purpose::allocation_order, kTiesNode, last.body.as<std::uint64_t>()};
  std::swap(last, first[static_cast<std::ptrdiff_t>(random.below(static_cast<std::uint64_t>(inbox.end() - first)))]);
}

}  // namespace stakemine::protocol
