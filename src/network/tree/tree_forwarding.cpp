// SPDX-License-Identifier: Apache-2.0
#include "network/tree/tree_forwarding.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::network {

void TreeForwarding::begin_request(std::vector<HopTransfers> sums, VirtualTime began) {
  constexpr double kMargin = 0.02;  // This share of the deadline is left for jitter and repeated messages.
  began_ = began;
  const auto are_alike = [](const HopTransfers& first, const HopTransfers& second) {
    return first.parent == second.parent && first.children == second.children && first.bytes == second.bytes;
  };
  if (std::ranges::equal(sums, sums_, are_alike)) return;
  sums_ = std::move(sums);
  const auto level_of_children = [this](const HopTransfers& hops) { return shape_.level_of(hops.parent) - 1; };
  for (std::uint32_t level = shape_.levels(); level > 0; --level) {
    const std::span<HopTransfers> of_level{std::ranges::equal_range(sums_, level, {}, level_of_children)};
    cutoff_s_[level] = cutoff_s_[level + 1] - sending_s(of_level) - kMargin * deadline_s_ / shape_.levels();
  }
}

double TreeForwarding::sending_s(std::span<HopTransfers> of_level) const {
  hops_.carry_together(Direction::to_hub, of_level);
  double longest_s = 0;
  for (const HopTransfers& sums : of_level) {
    // A child handles its own message, and the parent handles those of all children.
    const double handling_s = static_cast<double>(1 + sums.children.size()) * message_s_;
    longest_s = std::max(longest_s, seconds(std::ranges::max(sums.arrivals)) + handling_s);
  }
  return longest_s;
}

VirtualTime TreeForwarding::end_of_wait(std::uint32_t aggregator, std::span<const VirtualTime> arrivals) const {
  const double cutoff_s = std::max(0.0, cutoff_s_[shape_.level_of(aggregator)]);
  const VirtualTime cutoff = later(began_, duration_from_seconds(cutoff_s));
  const bool has_update = std::ranges::min(arrivals) < cutoff;
  return has_update ? cutoff : kNever;
}

}  // namespace stakemine::network
