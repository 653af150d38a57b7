// SPDX-License-Identifier: Apache-2.0
/// Draws the miner of each request by weight, among those that the coordinator takes to be available.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/core/random.hpp"

#include "protocol/checks/weight_tree.hpp"

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <optional>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// A miner is identified by its place in the round's drawn order. Each call takes O(log n).
class RequestRouter {
 public:
  /// At first, all miners are available. \param weights [places], whose sum fits into 64 bits.
  RequestRouter(std::vector<std::uint64_t> weights, std::uint64_t seed, Round round)
      : weights_(std::move(weights)),
        available_(weights_.size()),
        first_draws_(seed, Purpose::routing, 0, round),
        further_draws_(seed, Purpose::routing, 1, round) {
    for (std::uint32_t place = 0; place < weights_.size(); ++place) available_.set(place, weights_[place]);
  }

  /// These two return nothing if no miner is available. The second is for a request whose miner has failed.
  [[nodiscard]] std::optional<std::uint32_t> route() { return draw(first_draws_); }
  [[nodiscard]] std::optional<std::uint32_t> route_again() { return draw(further_draws_); }

  void include(std::uint32_t place) { set_weight(place, weights_[place]); }
  void exclude(std::uint32_t place) { set_weight(place, 0); }

  /// Divides so many requests among all places, by their weights. Unlike the draws, this has no noise.
  [[nodiscard]] std::vector<double> divide(double requests) const {
    const std::uint64_t total = std::reduce(weights_.begin(), weights_.end());
    const double per_weight = requests / static_cast<double>(std::max<std::uint64_t>(total, 1));
    std::vector<double> parts;
    parts.reserve(weights_.size());
    for (const std::uint64_t weight : weights_) parts.push_back(per_weight * static_cast<double>(weight));
    return parts;
  }

 private:
  [[nodiscard]] std::optional<std::uint32_t> draw(KeyedRandom& random) const {
    if (available_.total() == 0) return std::nullopt;
    return static_cast<std::uint32_t>(available_.index_at(random.below(available_.total())));
  }
  void set_weight(std::uint32_t place, std::uint64_t weight) {
    if (available_[place] != weight) available_.set(place, weight);
  }

  std::vector<std::uint64_t> weights_;
  WeightTree available_;
  KeyedRandom first_draws_, further_draws_;
};

}  // namespace stakemine::protocol
