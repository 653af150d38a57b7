// SPDX-License-Identifier: Apache-2.0
/// Says what the miners of a ring must send each other, so that they can apply the aggregation rule.
#pragma once

#include "stakemine/protocol/exchange_config.hpp"

#include "aggregation/rule/location_rules.hpp"
#include "aggregation/rule/rules.hpp"

namespace stakemine::protocol {

struct RingPattern {
  network::RingRules rules;
  /// In step k of the first n − 1, each miner sends a slice directly to the miner k positions after it, which combines
  /// this slice of all updates. The combined slices then go around the ring.
  bool sends_slices = false;
};

/// Only the mean can be made of partial sums. A rule that treats each coordinate by itself can work on slices. All
/// other rules need whole updates, and so do the members of a gossip group. \pre The exchange has rings.
[[nodiscard]] inline RingPattern ring_pattern(const ExchangeConfig& exchange, const aggregation::Aggregator& rule) {
  RingPattern pattern{.rules = exchange.pattern.make()->ring_rules().value_or(network::RingRules{})};
  if (rule.is_weighted_mean()) return pattern;  // The exchange's own rules fit the mean.
  const bool is_coordinate_wise = dynamic_cast<const aggregation::CoordinateMedian*>(&rule) != nullptr ||
                                  dynamic_cast<const aggregation::TrimmedMean*>(&rule) != nullptr ||
                                  dynamic_cast<const aggregation::ClosestToMedian*>(&rule) != nullptr;
  pattern.sends_slices = is_coordinate_wise && exchange.is_all_reduce();
  // `adds_up` sets the size of a piece: 1 / n of an update if it is true, as a slice has, and else a whole update.
  pattern.rules.adds_up = pattern.sends_slices;
  return pattern;
}

}  // namespace stakemine::protocol
