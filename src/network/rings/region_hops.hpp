// SPDX-License-Identifier: Apache-2.0
/// Describes the hops of a ring whose nodes are in regions.
#pragma once

#include "stakemine/network/exchange_pattern.hpp"

#include "network/regions.hpp"

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::network {

/// A hop has the latency and the limit between the regions of its two ends. All hops of a ring are busy at the same
/// time, so those that leave a region share its uplink equally, and those that enter it its downlink. Immutable;
/// thread-safe.
class RegionHops {
 public:
  /// \param region_of [nodes] indices into the regions of the options.
  RegionHops(Regions::Options options, std::vector<std::uint32_t> region_of)
      : options_(std::move(options)), pairs_(options_), region_of_(std::move(region_of)) {}

  /// Orders nodes so that their ring enters each region once. Regions follow each other as their first nodes do.
  [[nodiscard]] std::vector<std::uint32_t> in_ring_order(std::span<const std::uint32_t> nodes) const;

  /// [regions] how many hops enter each region, if each node of the ring sends to the one `distance` places after it.
  /// As many leave it. \param distance at most the size of the ring.
  [[nodiscard]] std::vector<double> crossings(std::span<const std::uint32_t> ring, std::size_t distance) const;
  /// [ring] the hop to each node in this case. \param others [regions] the crossings of other rings; may be empty.
  [[nodiscard]] std::vector<RingHop> of_step(std::span<const std::uint32_t> ring, std::size_t distance,
                                             std::span<const double> others) const;

 private:
  Regions::Options options_;
  RegionPairs pairs_;
  std::vector<std::uint32_t> region_of_;
};

}  // namespace stakemine::network
