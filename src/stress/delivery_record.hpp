// SPDX-License-Identifier: Apache-2.0
/// Checks rounds with faults by an independent record of the delivered messages.
#pragma once

#include "stakemine/experiment/simulate.hpp"
#include "stakemine/stress/verdicts.hpp"

#include "engine/event_log.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>

namespace stakemine::stress {

/// Records the messages that are delivered in a network in virtual time, and compares the results of the run with them.
class DeliveryRecord final : public engine::EventObserver {
 public:
  using Key = std::pair<std::uint64_t, std::uint64_t>;  ///< the tag of the request, and the index of the node in it

  /// \param shard_bytes size of an assignment per shard, if it contains nothing else. Shards are then counted by the
  /// size of the messages. Empty: shards are not counted.
  explicit DeliveryRecord(std::optional<std::uint64_t> shard_bytes = {}) : shard_bytes_(shard_bytes) {}

  void committed(std::span<const engine::Message> events) override;
  /// Every difference is reported as a violation of an invariant.
  void compare_with(const experiment::RunResult& result, Verdicts& verdicts) const;

  std::map<Key, std::uint64_t> assigned;  ///< delivered assignments and their sizes in bytes
  std::map<Key, VirtualTime> responses;   ///< delivered responses and their arrival times
  std::uint64_t doubled = 0;              ///< assignments and responses that arrived twice

 private:
  std::optional<std::uint64_t> shard_bytes_;
};

}  // namespace stakemine::stress
