// SPDX-License-Identifier: Apache-2.0
/// Lists the members of "cost" and "regions" in summary.json (members_io.hpp).
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/report/graph_members.hpp"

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
}

template <class Io>
void regions_and_cost_of(Io& io, typename Io::template Of<experiment::Summary>& summary) {
  io.unless_empty("regions", summary.regions);
  io("graph", summary.graph);
  io("cost", summary.cost);
  io.unless_empty("currency", summary.currency);
}

}  // namespace stakemine::report
