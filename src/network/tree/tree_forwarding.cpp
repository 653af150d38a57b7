// SPDX-License-Identifier: Apache-2.0
#include "network/tree/tree_forwarding.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::network {

void TreeForwarding::begin_request(std::vector<HopTransfers> sums, VirtualTime began) {
  began_ = began;
  const auto are_alike = [](const HopTransfers& first, const HopTransfers& second) {
    return first.parent == second.parent && first.children == second.children && first.bytes == second.bytes;
  };
  if (std::ranges::equal(sums, sums_, are_alike)) return;
  sums_ = std::move(sums);
  cutoff_s_.assign(shape_.levels() + 2, deadline_s_);
  last_moment_s_.assign(shape_.aggregators() + 1, deadline_s_);
  const auto level_of_children = [this](const HopTransfers& hops) { return shape_.level_of(hops.parent) - 1; };
  for (std::uint32_t level = shape_.levels(); level > 0; --level) {
    const std::span<HopTransfers> of_level{std::ranges::equal_range(sums_, level, {}, level_of_children)};
    find_cutoff(level, of_level);
    find_last_moments(of_level);
  }
}

void TreeForwarding::find_cutoff(std::uint32_t level, std::span<HopTransfers> of_level) {
  constexpr double kMargin = 0.05;  // This share of the deadline is left for jitter and repeated messages.
  hops_.carry_together(Direction::to_hub, of_level);
  double longest_s = 0;
  for (const HopTransfers& sums : of_level) {
    // A child handles its own message, and the parent handles those of all children.
    const double handling_s = static_cast<double>(1 + sums.children.size()) * message_s_;
    longest_s = std::max(longest_s, seconds(std::ranges::max(sums.arrivals)) + handling_s);
  }
  cutoff_s_[level] = cutoff_s_[level + 1] - longest_s - kMargin * deadline_s_ / shape_.levels();
}

void TreeForwarding::find_last_moments(std::span<HopTransfers> of_level) {
  hops_.carry_each_alone(Direction::to_hub, of_level);
  for (const HopTransfers& sums : of_level)
    for (std::size_t i = 0; i < sums.children.size(); ++i)
      last_moment_s_[sums.children[i]] = last_moment_s_[sums.parent] - seconds(sums.arrivals[i]) - 2 * message_s_;
}

VirtualTime TreeForwarding::end_of_wait(std::uint32_t aggregator, std::span<const VirtualTime> arrivals,
                                        std::size_t wanted) const {
  const auto time_of = [this](double time_s) { return later(began_, duration_from_seconds(std::max(0.0, time_s))); };
  const VirtualTime cutoff = time_of(cutoff_s_[shape_.level_of(aggregator)]);
  const VirtualTime last_moment = time_of(last_moment_s_[aggregator]);
  std::size_t in_time = 0;
  VirtualTime earliest = kNever;
  VirtualTime latest{};
  for (const VirtualTime arrival : arrivals) {
    if (arrival > last_moment) continue;
    ++in_time;
    earliest = std::min(earliest, arrival);
    latest = std::max(latest, arrival);
  }
  if (in_time == 0 || in_time >= wanted) return kNever;
  if (earliest < cutoff) return cutoff;
  return later(latest, Duration{1});  // Only the updates before the end of a wait count.
}

}  // namespace stakemine::network
