// SPDX-License-Identifier: Apache-2.0
/// Estimates how much of a retry a miner can return within the deadline. One late reply loses all its shards.
///
/// The *declared* time follows from the config: the miner's speed, its link, and its part of the hub's link. The
/// *observed* time also counts what the declared one has missed in the round's first request, such as a slowdown, TCP's
/// window, or a full link between regions.
#pragma once

#include "stakemine/core/ids.hpp"

#include <cstddef>
#include <cstdint>

namespace stakemine::protocol {

struct RunParts;

struct RetryLoad {
  std::uint64_t shards = 0;
  std::uint64_t results = 0;  ///< one for each range of shards
};

/// A miner that may get a retry.
struct RetryHelper {
  MinerIndex miner = 0;
  std::uint64_t allocation = 1;  ///< its own shards in this round, but at least 1
  double first_response_s = 0;   ///< how long these have taken; 0: not known
  bool is_doubted = false;       ///< Its observed time must fit too.
  RetryLoad load{};              ///< what it has got so far
};

/// It serves one retry. A *sharer* is a miner that uses the hub's link in that retry.
class RetryTimes {
 public:
  /// \param parts must outlive this. \param any_miner is one whose route passes the hub's link.
  RetryTimes(const RunParts& parts, MinerIndex any_miner);

  [[nodiscard]] double declared_s(MinerIndex miner, const RetryLoad& load, std::size_t sharers) const;
  /// Whether the declared time leaves so much room that a slower miner would be in time too.
  [[nodiscard]] bool is_far_from_deadline(MinerIndex miner, const RetryLoad& load, std::size_t sharers) const;
  /// Returns how many of the offered shards the helper can add to its load, as one further result.
  [[nodiscard]] std::uint64_t shards_that_fit(const RetryHelper& helper, std::uint64_t offered,
                                              std::size_t sharers) const;

 private:
  /// Returns the time of the two messages. Without sharers, only the miner's own link counts.
  [[nodiscard]] double messages_s(MinerIndex miner, const RetryLoad& load, std::size_t sharers) const;
  [[nodiscard]] double observed_s(const RetryHelper& helper, const RetryLoad& load) const;

  const RunParts& parts_;
  double deadline_s_;
  double from_hub_Bps_;  // This and the next are infinite if the network does not tell them, as in a tree.
  double to_hub_Bps_;
};

}  // namespace stakemine::protocol
