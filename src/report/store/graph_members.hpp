// SPDX-License-Identifier: Apache-2.0
/// Lists the members of "graph" in summary.json (members_io.hpp).
#pragma once

#include "stakemine/experiment/graph_report.hpp"

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::PlaceReport>& place) {
  io("name", place.name);
  io("miners", place.miners);
  io("latency_s", place.latency_s);
  io("x", place.x);
  io("y", place.y);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::LinkReport>& link) {
  io("name", link.name);
  io("from", link.from);
  io("to", link.to);
  io("bandwidth_bps", link.bandwidth_bps);
  io("latency_s", link.latency_s);
  io("bytes_forward", link.bytes_forward);
  io("bytes_back", link.bytes_back);
  io("busy_forward", link.busy_forward);
  io("busy_back", link.busy_back);
  io("busy_share", link.busy_share);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::GraphReport>& graph) {
  io("hub", graph.hub);
  io("link_count", graph.link_count);
  io("places", graph.places);
  io("links", graph.links);
}

}  // namespace stakemine::report
