// SPDX-License-Identifier: Apache-2.0
#include "network/node_shares.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <tuple>

namespace stakemine::network {
namespace {

// At this rate, a byte takes longer than the range of virtual time. Lower rates would only lead to infinities.
constexpr double kSlowest_B_per_ns = 1e-30;

std::vector<double> per_nanosecond(std::span<const double> per_second) {
  std::vector<double> rates(per_second.begin(), per_second.end());
  for (double& rate : rates) rate = std::max(kSlowest_B_per_ns, rate * 1e-9);
  return rates;
}

}  // namespace

NodeShares::NodeShares(double capacity_B_per_ns, std::span<const double> bandwidth_Bps, std::span<const double> penalty)
    : NodeShares(WaterFilling(std::max(kSlowest_B_per_ns, capacity_B_per_ns), per_nanosecond(bandwidth_Bps), penalty)) {
}

NodeShares NodeShares::make_idle_copy() const {
  return NodeShares(filling_.make_idle_copy(node_count_));
}

// Slots are created when they are first needed. This depends only on the transfers, not on when they are submitted.
// The solver then sorts all slots again. So a block of neighbouring nodes gets the slots for k in (w, 2w] at once, and
// the number of such blocks does not grow with the nodes. A single busy node adds only one block for each w.
std::uint32_t NodeShares::slot(std::uint32_t node, std::uint32_t active) {
  if (active == 1) return node;
  constexpr std::uint32_t kLeastBlockSlots = 1U << 16U;
  const std::uint32_t width = std::bit_floor(active - 1);
  const std::uint32_t block_nodes = 1 + std::max(kLeastBlockSlots, 2 * node_count_) / width;
  const std::uint32_t first = node - node % block_nodes;
  const auto [block, is_new] =
      first_slots_.try_emplace(std::uint64_t{width} << 32U | first, static_cast<std::uint32_t>(filling_.slots()));
  if (is_new) add_slots(first, std::min(node_count_, first + block_nodes), width);
  return block->second + (node - first) * width + (active - 1 - width);
}

void NodeShares::add_slots(std::uint32_t first_node, std::uint32_t end_node, std::uint32_t width) {
  std::vector<WaterFilling::Variant> slots;
  for (std::uint32_t node = first_node; node < end_node; ++node) {
    node_of_.insert(node_of_.end(), width, node);
    for (std::uint32_t k = width + 1; k <= 2 * width; ++k) slots.push_back({node, static_cast<double>(k)});
  }
  filling_.grow(slots);
}

NodeShares::Finish NodeShares::next() {
  const auto [time, slot] = filling_.next();
  return {time, slot < node_count_ ? slot : node_of_[slot - node_count_]};
}

void NodeShares::join(std::uint32_t index, double bytes, std::uint32_t transfer) {
  if (nodes_.empty()) nodes_.resize(node_count_);
  Node& node = nodes_[index];
  if (node.active == 0) {
    node = {1, transfer, bytes};
    filling_.start(index, bytes);
    return;
  }
  const double k = node.active;
  const double done = node.mark - filling_.stop(slot(index, node.active)) / k;
  std::pair<double, std::uint32_t> other{done + bytes, transfer};
  if (other < std::pair{node.mark, node.transfer}) {
    std::swap(node.mark, other.first);
    std::swap(node.transfer, other.second);
  }
  auto& others = overlaps_[index].others;
  others.push_back(other);
  std::push_heap(others.begin(), others.end(), std::greater<>{});
  ++node.active;
  filling_.start(slot(index, node.active), (k + 1) * (node.mark - done));
}

std::uint32_t NodeShares::finish(std::uint32_t index) {
  Node& node = nodes_[index];
  filling_.finish(slot(index, node.active));
  const double done = node.mark;
  const std::uint32_t finished = node.transfer;
  if (--node.active == 0) return finished;
  auto& others = overlaps_[index].others;
  std::pop_heap(others.begin(), others.end(), std::greater<>{});
  std::tie(node.mark, node.transfer) = others.back();
  others.pop_back();
  filling_.start(slot(index, node.active), node.active * (node.mark - done));
  return finished;
}

}  // namespace stakemine::network
