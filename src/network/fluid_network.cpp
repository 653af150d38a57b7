// SPDX-License-Identifier: Apache-2.0
#include "network/fluid_network.hpp"

#include "stakemine/core/assert.hpp"

#include "core/interruption.hpp"
#include "network/carried_bytes.hpp"
#include "network/fluid_units.hpp"
#include "network/sharing/flow_batch.hpp"
#include "network/sharing/lane_traffic.hpp"
#include "network/tcp_network.hpp"

#include <algorithm>
#include <limits>
#include <tuple>

namespace stakemine::network {
namespace {

bool arrives_sooner(const FlowEnd& a, const FlowEnd& b) {
  return std::tie(a.time, a.source, a.sequence) < std::tie(b.time, b.source, b.sequence);
}

bool share_resources(std::span<const ResourceUse> a, std::span<const ResourceUse> b, std::size_t resources) {
  std::vector<bool> used(resources);
  for (const ResourceUse& use : a) used[use.resource] = true;
  return std::ranges::any_of(b, [&](const ResourceUse& use) { return used[use.resource]; });
}

// A link that a part of the nodes use is shared by the same part of those that transfer together.
std::vector<TcpRoute> connect_platform(const Platform& platform, const FluidEnds& ends, Direction direction) {
  constexpr double kNoLimit = std::numeric_limits<double>::infinity();
  const auto transfer_of = [&](Platform::Host node) {
    return direction == Direction::to_node ? platform.transfer(ends.hub, node, kNoLimit)
                                           : platform.transfer(node, ends.hub, kNoLimit);
  };
  std::vector<double> users(platform.capacities().size());
  for (const Platform::Host node : ends.nodes)
    for (const ResourceUse& use : transfer_of(node).uses) users[use.resource] += use.load;
  std::vector<TcpRoute> routes;
  for (const Platform::Host node : ends.nodes) {
    const Platform::Transfer transfer = transfer_of(node);
    TcpRoute route{.alone = {.latency_s = transfer.latency_s, .rate_Bps = transfer.bound_Bps}, .common_Bps = kNoLimit};
    for (const ResourceUse& use : transfer.uses) {
      const double capacity = platform.capacities()[use.resource];
      route.alone.rate_Bps = std::min(route.alone.rate_Bps, capacity);
      route.common_Bps =
          std::min(route.common_Bps, capacity * static_cast<double>(ends.nodes.size()) / users[use.resource]);
    }
    routes.push_back(route);
  }
  return routes;
}

}  // namespace

Platform platform_for(const LinkColumns& links) {
  FluidModel model;
  if (links.tcp.config != nullptr) model.tcp_window_bytes = links.tcp.config->window_bytes();
  return Platform{model};
}

std::unique_ptr<Network> make_fluid_network(const Platform& platform, const FluidEnds& ends, const LinkColumns& links) {
  auto fluid = std::make_unique<FluidNetwork>(platform, ends);
  if (links.tcp.config == nullptr) return fluid;
  return std::make_unique<TcpNetwork>(std::move(fluid),
                                      TcpRoutes{.to_nodes = connect_platform(platform, ends, Direction::to_node),
                                                .to_hub = connect_platform(platform, ends, Direction::to_hub),
                                                .from_hub_Bps = ends.hub_link.from_hub_bps() / kBitsPerByte},
                                      links.tcp);
}

FluidNetwork::FluidNetwork(const Platform& platform, const FluidEnds& ends)
    : Network(static_cast<std::uint32_t>(ends.nodes.size())),
      capacities_(platform.capacities().begin(), platform.capacities().end()),
      shared_links_(ends.shared_links),
      offered_bytes_(shared_links_.size()),
      hub_link_(ends.hub_link),
      down_(routes_of(platform, ends, Direction::to_node)),
      up_(routes_of(platform, ends, Direction::to_hub)),
      directions_independent_(!share_resources(down_.uses, up_.uses, capacities_.size())),
      lookahead_(Duration::max()) {
  Penalties penalties;
  for (const DirectionState* each : {&down_, &up_})
    for (const Route& route : each->routes) {
      lookahead_ = std::min(lookahead_, route.latency);
      penalties.include(route.penalty);
    }
  for (DirectionState* each : {&down_, &up_})
    for (Route& route : each->routes) route.penalty = penalties.of(route.penalty);
}

FluidNetwork::DirectionState FluidNetwork::routes_of(const Platform& platform, const FluidEnds& ends,
                                                     Direction direction) {
  constexpr std::size_t kUsualUses = 4;
  DirectionState state;
  state.routes.reserve(ends.nodes.size());
  state.uses.reserve(kUsualUses * ends.nodes.size());
  state.of_nodes = NodeBytes{ends.nodes.size()};
  for (const Platform::Host node : ends.nodes) {
    interruption_point();
    const bool to_node = direction == Direction::to_node;
    const Platform::Transfer transfer = platform.transfer(to_node ? ends.hub : node, to_node ? node : ends.hub,
                                                          std::numeric_limits<double>::infinity());
    state.routes.push_back({.latency = whole_latency(transfer.latency_s),
                            .bound_Bps = transfer.bound_Bps,
                            .penalty = transfer.latency_s,
                            .first_use = state.uses.size(),
                            .uses = transfer.uses.size()});
    state.uses.insert(state.uses.end(), transfer.uses.begin(), transfer.uses.end());
  }
  return state;
}

Flow FluidNetwork::flow(const DirectionState& state, std::uint32_t node, VirtualTime start, std::uint64_t bytes) const {
  const Route& route = state.routes[node];
  return {.begins = later(start, route.latency),
          .activity = {.work = static_cast<double>(bytes),
                       .bound = route.bound_Bps,
                       .penalty = route.penalty,
                       .uses = std::span{state.uses}.subspan(route.first_use, route.uses)}};
}

// Lane 2 i leads to node i, and the next one back.
Traffic& FluidNetwork::singles() {
  if (singles_ == nullptr)
    singles_ = make_lane_traffic(capacities_, 2 * down_.routes.size(), [this](std::size_t lane) {
      const Direction direction = lane % 2 == 0 ? Direction::to_node : Direction::to_hub;
      return StreamPath{flow(state_of(direction), static_cast<std::uint32_t>(lane / 2), {}, 0).activity, direction};
    });
  return *singles_;
}

void FluidNetwork::do_submit(std::span<const Transfer> transfers) {
  for (const Transfer& transfer : transfers) {
    DirectionState& state = state_of(transfer.direction);
    Flow made = flow(state, transfer.node, transfer.start, transfer.bytes);
    ++state.in_transit;
    count_offered(state, transfer.node, static_cast<double>(transfer.bytes));
    handles_.set(transfer.id, HandleIndex::kNone);
    if (made.begins == kNever) continue;  // it stays in transit forever
    if (free_.empty()) {
      free_.push_back(static_cast<std::uint32_t>(in_transit_.size()));
      in_transit_.emplace_back();
    }
    made.handle = free_.back();
    free_.pop_back();
    in_transit_[made.handle] = {transfer.id, transfer.bytes, transfer.direction, transfer.node};
    handles_.set(transfer.id, made.handle);
    made.source = transfer.source;
    made.sequence = transfer.sequence;
    made.lane = 2 * transfer.node + (transfer.direction == Direction::to_node ? 0 : 1);
    singles().add(made);
  }
  note_next();
}

void FluidNetwork::do_advance(VirtualTime until, std::vector<Arrival>& arrivals) {
  until_ = until;
  if (singles_ != nullptr) singles_->run_until(until, ended_);
  for (FlowEnd& end : ended_) end.time = std::max(end.time, stopped_at_);  // Rounding must not put an end before it.
  std::ranges::sort(ended_, arrives_sooner);
  const auto held = std::ranges::lower_bound(ended_, until, {}, &FlowEnd::time);
  for (auto arrived = ended_.begin(); arrived != held; ++arrived) {
    const InTransit& transfer = in_transit_[arrived->handle];
    arrivals.push_back({arrived->time, transfer.id});
    DirectionState& state = state_of(transfer.direction);
    state.bytes += static_cast<double>(transfer.bytes);
    --state.in_transit;
    state.of_nodes.add(transfer.node, transfer.bytes);
    handles_.release(transfer.id);
    free_.push_back(arrived->handle);
  }
  ended_.erase(ended_.begin(), held);
  note_next();
}

std::uint64_t FluidNetwork::do_stop(std::uint64_t id, Direction direction) {
  if (!handles_.is_built()) handles_.build(in_transit_, free_);
  const std::uint32_t handle = handles_.find(id);
  if (handle == HandleIndex::kNone) return 0;  // It never reaches the links.
  InTransit& transfer = in_transit_[handle];
  STAKEMINE_ASSERT(transfer.id == id && transfer.direction == direction, "the transfer must be in transit");
  const std::uint64_t rest = std::min(transfer.bytes, byte_count(singles_->stop(handle, until_)));
  transfer.bytes -= rest;
  count_offered(state_of(direction), transfer.node, -static_cast<double>(rest));
  stopped_at_ = until_;
  if (until_ != VirtualTime::min()) next_ = until_;  // With this bound, many stops need only one solution.
  return rest;
}

void FluidNetwork::note_next() {
  next_ = singles_ != nullptr ? singles_->next() : kNever;
  for (const FlowEnd& end : ended_) next_ = std::min(next_, end.time);
  next_ = std::max(next_, until_);
}

bool FluidNetwork::carry(const TransferBatch& batch, VirtualTime before, std::span<VirtualTime> arrivals) {
  DirectionState& state = state_of(batch.direction);
  if (!directions_independent_ || state.in_transit > 0) return false;
  std::vector<Flow> flows;
  flows.reserve(batch.nodes.size());
  double bytes = 0;
  std::size_t departed = 0;
  for (std::uint32_t i = 0; i < batch.nodes.size(); ++i) {
    arrivals[i] = kNever;
    const VirtualTime start = batch.starts[batch.starts.size() == 1 ? 0 : i];
    if (start == kNever) continue;
    Flow made = flow(state, batch.nodes[i], start, batch.bytes[i]);
    ++departed;
    bytes += static_cast<double>(batch.bytes[i]);
    if (made.begins == kNever) continue;
    made.source = made.handle = i;
    flows.push_back(made);
  }
  batch_ended_.clear();
  finish_flows({capacities_, flows, batch.direction, batch.runner}, batch_ended_);
  for (const FlowEnd& end : batch_ended_) arrivals[end.handle] = end.time;
  const bool in_time = batch_ended_.size() == departed &&
                       std::ranges::all_of(batch_ended_, [&](const FlowEnd& end) { return end.time < before; });
  if (in_time) state.bytes += bytes;
  if (in_time) state.of_nodes.add(batch, arrivals);
  for (std::size_t i = 0; in_time && i < arrivals.size(); ++i)
    if (arrivals[i] != kNever) count_offered(state, batch.nodes[i], static_cast<double>(batch.bytes[i]));
  return in_time;
}

void FluidNetwork::count_offered(const DirectionState& state, std::uint32_t node, double bytes) {
  for (const ResourceUse& use : flow(state, node, {}, 0).activity.uses)
    if (use.resource < offered_bytes_.size()) offered_bytes_[use.resource] += use.load * bytes;
}

std::optional<Duration> FluidNetwork::time_alone(const Transfer& transfer) const {
  const Flow alone = flow(state_of(transfer.direction), transfer.node, {}, transfer.bytes);
  double rate_Bps = alone.activity.bound;
  for (const ResourceUse& use : alone.activity.uses) rate_Bps = std::min(rate_Bps, capacities_[use.resource] / use.load);
  return duration_from_seconds(seconds(alone.begins) + alone.activity.work / rate_Bps);
}

std::string FluidNetwork::fullest_link(std::uint32_t node, Direction direction) const {
  const auto busy_s = [&](std::uint32_t link) { return offered_bytes_[link] / capacities_[link]; };
  std::optional<std::uint32_t> fullest;
  for (const ResourceUse& use : flow(state_of(direction), node, {}, 0).activity.uses)
    if (use.resource < shared_links_.size() && (!fullest || busy_s(use.resource) > busy_s(*fullest)))
      fullest = use.resource;
  return fullest ? shared_links_[*fullest] : Network::fullest_link(node, direction);
}

void FluidNetwork::add_route(std::uint32_t node, Direction direction, std::vector<RouteLink>& links) const {
  for (const ResourceUse& use : flow(state_of(direction), node, {}, 0).activity.uses) {
    links.push_back({.id = use.resource, .bandwidth_Bps = capacities_[use.resource] / use.load});
    if (use.resource < shared_links_.size()) links.back().name = shared_links_[use.resource];
  }
}

HubTraffic FluidNetwork::traffic() const {
  return hub_traffic(down_.bytes, up_.bytes, hub_link_);
}

void FluidNetwork::do_rewind() {
  if (singles_ != nullptr) singles_->rewind();
  until_ = stopped_at_ = VirtualTime::min();
  // A flow that would end after the end of virtual time has kept its entry. Its id may be used again.
  if (free_.size() < in_transit_.size()) handles_.build();
  note_next();
}

void FluidNetwork::serialize(Archive& archive) {
  archive(down_.bytes, up_.bytes, down_.in_transit, up_.in_transit, in_transit_, free_, ended_, until_, next_);
  archive(down_.of_nodes, up_.of_nodes, offered_bytes_);
  if (archive.reads()) {
    handles_ = {};
    stopped_at_ = VirtualTime::min();
  }
  if (in_transit_.empty()) return;  // There have been only batches.
  singles().serialize(archive, [&](std::uint32_t handle) {
    const InTransit& transfer = in_transit_.at(handle);
    return flow(state_of(transfer.direction), transfer.node, {}, transfer.bytes).activity;
  });
}

}  // namespace stakemine::network
