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

  /// These two return nothing if no miner is available.
  [[nodiscard]] std::optional<std::uint32_t> route() {
    ++now_.requests;
    count_draw();
    return draw(first_draws_);
  }
  /// This one is for a request whose miner has failed. Requests are numbered from 0, in the order of their arrival.
  [[nodiscard]] std::optional<std::uint32_t> route_again(std::uint32_t request, std::uint32_t from) {
    const bool was_counted = request < periods_[from].heard.requests;
    if (!was_counted) count_draw();
    return draw(further_draws_);
  }

  /// Call this whenever the miner is heard.
  void include(std::uint32_t place) {
    ServicePeriods& periods = periods_[place];
    periods.heard = now_;
    if (available_[place] == weights_[place]) return;
    available_.set(place, weights_[place]);
    periods.began = now_;
  }
  void exclude(std::uint32_t place) {
    if (available_[place] == 0) return;
    available_.set(place, 0);
    periods_[place].ended += latest_period(place);
  }

  /// Returns the figures of each place so far. O(n).
  [[nodiscard]] std::vector<Routing> routing() const {
    const std::uint64_t total = std::max<std::uint64_t>(1, std::reduce(weights_.begin(), weights_.end()));
    const double per_weight = static_cast<double>(now_.requests) / static_cast<double>(total);
    std::vector<Routing> all;
    all.reserve(weights_.size());
    for (std::uint32_t place = 0; place < weights_.size(); ++place) {
      Routing& routing = all.emplace_back(periods_[place].ended);
      routing.by_weight = per_weight * static_cast<double>(weights_[place]);
      if (available_[place] > 0) routing += latest_period(place);
    }
    return all;
  }

 private:
  /// The traffic since the window began.
  struct Progress {
    std::uint64_t requests = 0;
    double draws_per_weight = 0;  // that a miner could expect if it had always been available
  };
  /// The periods in which one miner was in service.
  struct ServicePeriods {
    Routing ended{};
    Progress began{};  // the latest one
    Progress heard{};  // last
  };

  [[nodiscard]] Routing latest_period(std::uint32_t place) const {
    const ServicePeriods& periods = periods_[place];
    const double draws_per_weight = periods.heard.draws_per_weight - periods.began.draws_per_weight;
    return {.expected = draws_per_weight * static_cast<double>(weights_[place]),
            .offered = periods.heard.requests - periods.began.requests};
  }

  void count_draw() {
    if (available_.total() > 0) now_.draws_per_weight += 1 / static_cast<double>(available_.total());
  }

  [[nodiscard]] std::optional<std::uint32_t> draw(KeyedRandom& random) {
    if (available_.total() == 0) return std::nullopt;
    return static_cast<std::uint32_t>(available_.index_at(random.below(available_.total())));
  }

  std::vector<std::uint64_t> weights_;
  WeightTree available_;
  std::vector<ServicePeriods> periods_;  // [places]
  KeyedRandom first_draws_, further_draws_;
  Progress now_;
};

}  // namespace stakemine::protocol
