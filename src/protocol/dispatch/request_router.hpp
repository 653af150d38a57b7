// SPDX-License-Identifier: Apache-2.0
/// Draws the miner of each request by weight, among those that the coordinator takes to be available.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/core/random.hpp"

#include "protocol/checks/weight_tree.hpp"

#include <cstdint>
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
        further_draws_(seed, Purpose::routing, 1, round),
        expected_(weights_.size()),
        counted_until_(weights_.size()) {
    for (std::uint32_t place = 0; place < weights_.size(); ++place) available_.set(place, weights_[place]);
  }

  /// These two return nothing if no miner is available. The second is for a request whose miner has failed.
  [[nodiscard]] std::optional<std::uint32_t> route() {
    if (available_.total() > 0) requests_per_weight_ += 1 / static_cast<double>(available_.total());
    return draw(first_draws_);
  }
  [[nodiscard]] std::optional<std::uint32_t> route_again() { return draw(further_draws_); }

  void include(std::uint32_t place) { set_weight(place, weights_[place]); }
  void exclude(std::uint32_t place) { set_weight(place, 0); }

  /// Returns for each place how many calls of route() should have named it. Unlike their number, this has no noise.
  [[nodiscard]] const std::vector<double>& expected_requests() {
    for (std::uint32_t place = 0; place < weights_.size(); ++place) count_expected(place);
    return expected_;
  }

 private:
  [[nodiscard]] std::optional<std::uint32_t> draw(KeyedRandom& random) const {
    if (available_.total() == 0) return std::nullopt;
    return static_cast<std::uint32_t>(available_.index_at(random.below(available_.total())));
  }
  void set_weight(std::uint32_t place, std::uint64_t weight) {
    if (available_[place] == weight) return;
    count_expected(place);
    available_.set(place, weight);
  }
  void count_expected(std::uint32_t place) {
    expected_[place] += static_cast<double>(available_[place]) * (requests_per_weight_ - counted_until_[place]);
    counted_until_[place] = requests_per_weight_;
  }

  std::vector<std::uint64_t> weights_;
  WeightTree available_;
  KeyedRandom first_draws_, further_draws_;
  double requests_per_weight_ = 0;     // what one unit of weight could expect so far
  std::vector<double> expected_;       // [places]
  std::vector<double> counted_until_;  // [places] the value of `requests_per_weight_` that `expected_` includes
};

}  // namespace stakemine::protocol
