// SPDX-License-Identifier: Apache-2.0
/// Lists the members of "cost" and "regions" in summary.json (members_io.hpp).
#pragma once

#include "stakemine/experiment/result.hpp"

#include "report/store/graph_members.hpp"

#include <type_traits>

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::CostReport>& cost) {
  io("servers", cost.servers);
  io("aggregators", cost.aggregators);
  io("miners", cost.miners);
  io("bandwidth", cost.bandwidth);
  io("traffic", cost.traffic);
  io("total", cost.total);
  io("per_round", cost.per_round);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::RegionReport>& region) {
  io("name", region.name);
  io("miners", region.miners);
  io("response_s", region.response_s);
  io("lost_share", region.lost_share);
  io.only_if(region.has_coordinator, "has_coordinator", region.has_coordinator);
}

template <class Io>
void regions_and_cost_of(Io& io, typename Io::template Of<experiment::Summary>& summary) {
  io.unless_empty("regions", summary.regions);
  io("graph", summary.graph);
  io("cost", summary.cost);
  io.unless_empty("currency", summary.currency);
}

/// A sum of bytes is a count, or a real number if it exceeds 2^63.
template <class Io, class Count, class Huge>
void bytes_of(Io& io, std::string_view key, Count& count, Huge& huge) {
  if constexpr (!std::is_const_v<Huge>) {
    io(key, huge);
    if (!(huge >= 0x1p63)) huge.reset();
    if (huge) count = INT64_MAX;
  }
  if (huge) {
    io(key, huge);
  } else {
    io(key, count);
  }
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::HubUse>& hub) {
  bytes_of(io, "bytes_to_nodes", hub.bytes_to_nodes, hub.huge_to_nodes);
  bytes_of(io, "bytes_to_hub", hub.bytes_to_hub, hub.huge_to_hub);
  io("utilisation_to_nodes", hub.utilisation_to_nodes);
  io("utilisation_to_hub", hub.utilisation_to_hub);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<protocol::OutcomeShards>& outcomes) {
  for (std::size_t i = 0; i < outcomes.shards.size(); ++i) io(protocol::kWorkOutcomeNames[i], outcomes.shards[i]);
}

}  // namespace stakemine::report
