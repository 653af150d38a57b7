// SPDX-License-Identifier: Apache-2.0
#include "network/changing_hub.hpp"

#include "stakemine/core/assert.hpp"

#include "network/carried_bytes.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::network {

ChangingHub::ChangingHub(std::uint32_t nodes, Builder build)
    : Network(nodes), build_(std::move(build)), links_(build_(nullptr)) {}

void ChangingHub::replace_hub(const HubConfig& hub) {
  if (hub_ && hub_->from_hub_bps() == hub.from_hub_bps() && hub_->to_hub_bps() == hub.to_hub_bps()) return;
  STAKEMINE_ASSERT(links_->next_event() == kNever, "the hub changes while the links are idle");
  earlier_traffic_ = traffic();
  for (const Direction direction : {Direction::to_node, Direction::to_hub}) {
    const std::span<const std::uint64_t> bytes = bytes_of_nodes(direction);
    earlier_bytes_[static_cast<std::size_t>(direction)].assign(bytes.begin(), bytes.end());
  }
  hub_ = hub;
  links_ = build_(&hub);
}

HubTraffic ChangingHub::traffic() const {
  return sum_of(earlier_traffic_, links_->traffic());
}

// A sum ends at the largest integer.
std::span<const std::uint64_t> ChangingHub::bytes_of_nodes(Direction direction) const {
  const auto way = static_cast<std::size_t>(direction);
  const std::span<const std::uint64_t> latest = links_->bytes_of_nodes(direction);
  std::vector<std::uint64_t>& sums = all_bytes_[way];
  sums = earlier_bytes_[way];
  sums.resize(latest.size());
  for (std::size_t node = 0; node < sums.size(); ++node) sums[node] += std::min(latest[node], ~sums[node]);
  return sums;
}

void ChangingHub::serialize(Archive& archive) {
  archive(hub_, earlier_traffic_, earlier_bytes_[0], earlier_bytes_[1]);
  if (archive.reads()) links_ = build_(hub_ ? &*hub_ : nullptr);
  links_->serialize(archive);
}

}  // namespace stakemine::network
