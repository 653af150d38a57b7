// SPDX-License-Identifier: Apache-2.0
#include "network/sharing/flow_batch.hpp"

#include "core/index_blocks.hpp"
#include "core/interruption.hpp"
#include "core/radix_sort.hpp"
#include "network/sharing/shared_routes.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::network {
namespace {

struct BatchStart {
  double time_s = 0;
  SharedLinks::Stream stream;
  std::uint32_t flow = 0, route = 0;
};

// Returns the flows in the order of their starts, and gives their streams these numbers, which saves cache misses.
std::vector<BatchStart> number_by_start(const FlowBatch& batch, RouteBranch& branch) {
  SharedRoutes& routes = branch.routes;
  std::vector<double> times_s(branch.streams.size());
  std::ranges::transform(branch.streams, times_s.begin(),
                         [&](std::uint32_t flow) { return seconds(batch.flows[flow].begins); });
  const std::vector<KeyedIndex> order = ascending_keys(times_s);
  std::vector<BatchStart> starts(order.size());
  run_index_blocks(batch.runner, starts.size(), [&](IndexBlock block) {
    for (std::size_t i = block.first; i < block.end; ++i) {
      const std::uint32_t stream = order[i].index, flow = branch.streams[stream];
      const Activity& activity = batch.flows[flow].activity;
      starts[i] = {.time_s = times_s[stream],
                   .stream = {.weight = 1 / activity.penalty,
                              .level = std::min(activity.bound, routes.narrowest[stream]) * activity.penalty,
                              .need = activity.work * activity.penalty},
                   .flow = flow,
                   .route = routes.route_of_stream[stream]};
    }
  });
  std::ranges::transform(starts, routes.route_of_stream.begin(), &BatchStart::route);
  routes.narrowest = std::vector<double>();
  return starts;
}

// Writes the ends of the branch's flows to `of_flows`.
void finish_branch(const FlowBatch& batch, RouteBranch branch, std::span<const VirtualTime> cancelled,
                   std::span<VirtualTime> of_flows) {
  const std::vector<BatchStart> starts = number_by_start(batch, branch);
  std::vector<std::pair<double, SharedLinks::Id>> stops;  // the next one is last
  for (SharedLinks::Id id = 0; !cancelled.empty() && id < starts.size(); ++id)
    stops.emplace_back(seconds(cancelled[starts[id].flow]), id);
  std::sort(stops.rbegin(), stops.rend());
  const std::unique_ptr<SharedLinks> links = make_shared_links(branch.routes);
  std::vector<VirtualTime> ends(starts.size(), kNever);  // [streams]
  for (SharedLinks::Id next = 0;;) {
    interruption_point();
    const double end_s = links->next_end_s();
    const double now_s = std::min({end_s, next < starts.size() ? starts[next].time_s : kLastFlowTime_s,
                                   stops.empty() ? kLastFlowTime_s : stops.back().first});
    if (now_s >= kLastFlowTime_s) break;
    links->advance(now_s);
    if (end_s == now_s) {
      const SharedLinks::Id id = links->first_to_end();
      links->stop(id);
      ends[id] = rounded_flow_time(now_s);
      continue;
    }
    for (; next < starts.size() && starts[next].time_s == now_s; ++next) {
      interruption_point();
      links->start(next, starts[next].stream);
    }
    for (; !stops.empty() && stops.back().first == now_s; stops.pop_back())
      if (const SharedLinks::Id id = stops.back().second; ends[id] == kNever) links->stop(id);
  }
  for (std::size_t id = 0; id < ends.size(); ++id) of_flows[starts[id].flow] = ends[id];
}

void finish_with_all_resources(const FlowBatch& batch, std::vector<FlowEnd>& ended) {
  if (batch.flows.size() >= kMinSharedStreams && finish_on_shared_links(batch, {}, ended)) return;
  FluidTraffic traffic{batch.capacities};
  for (const Flow& flow : batch.flows) traffic.add(flow);
  traffic.run_until(kNever, ended);
}

// The used resources keep their order, so the results keep their bits.
void finish_with_used_resources(const FlowBatch& batch, std::vector<FlowEnd>& ended) {
  std::vector<ResourceUse> uses;
  for (const Flow& flow : batch.flows) uses.insert(uses.end(), flow.activity.uses.begin(), flow.activity.uses.end());
  std::vector<std::uint32_t> used(uses.size());
  std::ranges::transform(uses, used.begin(), &ResourceUse::resource);
  std::sort(used.begin(), used.end());
  used.erase(std::unique(used.begin(), used.end()), used.end());
  std::vector<double> capacities;
  for (const std::uint32_t resource : used) capacities.push_back(batch.capacities[resource]);
  for (ResourceUse& use : uses)
    use.resource = static_cast<std::uint32_t>(std::ranges::lower_bound(used, use.resource) - used.begin());
  std::vector<Flow> flows(batch.flows.begin(), batch.flows.end());
  std::size_t first = 0;
  for (Flow& flow : flows) {
    flow.activity.uses = std::span{uses}.subspan(first, flow.activity.uses.size());
    first += flow.activity.uses.size();
  }
  finish_with_all_resources({capacities, flows, batch.direction}, ended);
}

}  // namespace

bool finish_on_shared_links(const FlowBatch& batch, std::span<const VirtualTime> cancelled,
                            std::vector<FlowEnd>& ended) {
  const std::span<const Flow> flows = batch.flows;
  auto routes = find_shared_routes(batch.capacities, flows.size(), [&](std::size_t flow) {
    return StreamPath{flows[flow].activity, batch.direction};
  });
  if (!routes) return false;
  if (routes->form_tree()) routes->drop_wide_links();
  std::vector<RouteBranch> branches = independent_branches(std::move(*routes), index_block_count(flows.size()));
  std::vector<VirtualTime> of_flows(flows.size());
  if (branches.size() == 1) {
    finish_branch(batch, std::move(branches.front()), cancelled, of_flows);
  } else {
    run_blocks(batch.runner, branches.size(), [&](std::size_t branch) {
      finish_branch({batch.capacities, flows, batch.direction}, std::move(branches[branch]), cancelled, of_flows);
    });
  }
  for (std::size_t i = 0; i < flows.size(); ++i)
    if (of_flows[i] != kNever) ended.push_back({of_flows[i], flows[i].source, flows[i].sequence, flows[i].handle});
  return true;
}

void finish_flows(const FlowBatch& batch, std::vector<FlowEnd>& ended) {
  constexpr std::size_t kMaxResourcesPerFlow = 64;
  const bool uses_few = batch.capacities.size() > kMaxResourcesPerFlow * batch.flows.size();
  if (uses_few) {
    finish_with_used_resources(batch, ended);
  } else {
    finish_with_all_resources(batch, ended);
  }
}

}  // namespace stakemine::network
