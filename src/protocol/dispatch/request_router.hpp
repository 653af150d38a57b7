// SPDX-License-Identifier: Apache-2.0
/// Draws the miner of each request by weight, among those that the coordinator takes to be available.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/core/random.hpp"

#include "protocol/books/routing.hpp"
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
        periods_(weights_.size()),
        first_draws_(seed, Purpose::routing, 0, round),
        further_draws_(seed, Purpose::routing, 1, round) {
    for (std::uint32_t place = 0; place < weights_.size(); ++place) available_.set(place, weights_[place]);
  }

  /// These two return nothing if no miner is available. The second is for a request whose miner has failed.
  [[nodiscard]] std::optional<std::uint32_t> route() {
    ++requests_;
    return draw(first_draws_);
  }
  [[nodiscard]] std::optional<std::uint32_t> route_again() { return draw(further_draws_); }

  void include(std::uint32_t place) {
    if (available_[place] == weights_[place]) return;
    available_.set(place, weights_[place]);
    periods_[place].since = requests_;
  }
  void exclude(std::uint32_t place) {
    if (available_[place] == 0) return;
    available_.set(place, 0);
    AvailablePeriods& periods = periods_[place];
    periods.ended.offered += requests_ - periods.since;
    if (std::exchange(periods.was_drawn, false)) ++periods.ended.handovers;
  }

  /// Returns the figures of each place so far. O(n).
  [[nodiscard]] std::vector<Routing> routing() const {
    const std::uint64_t total = std::reduce(weights_.begin(), weights_.end());
    const double per_weight = static_cast<double>(requests_) / static_cast<double>(std::max<std::uint64_t>(total, 1));
    std::vector<Routing> all;
    all.reserve(weights_.size());
    for (std::uint32_t place = 0; place < weights_.size(); ++place) {
      Routing& routing = all.emplace_back(periods_[place].ended);
      routing.by_weight = per_weight * static_cast<double>(weights_[place]);
      if (available_[place] > 0) routing.offered += requests_ - periods_[place].since;
    }
    return all;
  }

 private:
  /// The periods in which one miner was available.
  struct AvailablePeriods {
    Routing ended{};
    std::uint64_t since = 0;  // the number of requests before the latest one
    bool was_drawn = false;   // in it
  };

  [[nodiscard]] std::optional<std::uint32_t> draw(KeyedRandom& random) {
    if (available_.total() == 0) return std::nullopt;
    const auto place = static_cast<std::uint32_t>(available_.index_at(random.below(available_.total())));
    periods_[place].was_drawn = true;
    return place;
  }

  std::vector<std::uint64_t> weights_;
  WeightTree available_;
  std::vector<AvailablePeriods> periods_;  // [places]
  KeyedRandom first_draws_, further_draws_;
  std::uint64_t requests_ = 0;
};

}  // namespace stakemine::protocol
