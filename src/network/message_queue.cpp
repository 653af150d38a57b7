// SPDX-License-Identifier: Apache-2.0
#include "network/message_queue.hpp"

#include "core/tie_rank.hpp"

namespace stakemine::network {

void MessageQueue::send_all(VirtualTime due, const SendingOrder& order, std::span<VirtualTime> departures) {
  if (order.tie_seed != 0) {
    for (const KeyedIndex& next : in_drawn_order(departures.size(), order)) departures[next.index] = handle(due);
    return;
  }
  constexpr std::uint64_t kGoldenRatio = 0x9E3779B9, kWhole = std::uint64_t{1} << 32U;
  const std::size_t first = (order.request - 1) * kGoldenRatio % kWhole * departures.size() / kWhole;
  for (VirtualTime& departure : departures.subspan(first)) departure = handle(due);
  for (VirtualTime& departure : departures.first(first)) departure = handle(due);
}

void MessageQueue::receive_all(std::span<VirtualTime> arrivals, const BlockRunner& runner, QueueDepth* depth) {
  for (const KeyedIndex& next : in_order_of_time(arrivals, runner)) {
    const VirtualTime arrival{Duration{static_cast<Duration::rep>(next.key)}};
    if (arrival == kNever) break;
    arrivals[next.index] = receive(arrival, depth);
  }
}

std::vector<KeyedIndex> in_drawn_order(std::size_t messages, const SendingOrder& order) {
  std::vector<KeyedIndex> drawn(messages);
  for (std::uint32_t i = 0; i < drawn.size(); ++i) drawn[i] = {tie_rank(order.tie_seed, i), i};
  radix_sort(drawn);
  return drawn;
}

std::vector<KeyedIndex> in_order_of_time(std::span<const VirtualTime> times, const BlockRunner& runner) {
  std::vector<KeyedIndex> order(times.size());
  for (std::uint32_t i = 0; i < order.size(); ++i)
    order[i] = {static_cast<std::uint64_t>(times[i].time_since_epoch().count()), i};
  sort_by_time(order, runner);
  return order;
}

void sort_by_time(std::vector<KeyedIndex>& times, const BlockRunner& runner) {
  const auto key_of = [](const KeyedIndex& entry) {
    return entry.key;
  };  // A reference to a packed member is misaligned.
  const auto first = std::ranges::is_sorted_until(times, {}, key_of);
  if (first == times.end()) return;
  if (times.back().key < times.front().key && std::ranges::is_sorted(first, times.end(), {}, key_of)) {
    std::rotate(times.begin(), first, times.end());
  } else {
    radix_sort(times, runner);
  }
}

}  // namespace stakemine::network
