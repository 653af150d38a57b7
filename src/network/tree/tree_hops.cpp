// SPDX-License-Identifier: Apache-2.0
#include "network/tree/tree_hops.hpp"

#include "core/interruption.hpp"
#include "core/tie_rank.hpp"
#include "network/carried_bytes.hpp"
#include "network/fluid_units.hpp"
#include "network/link_clock.hpp"
#include "network/message_queue.hpp"
#include "network/sharing/flow_batch.hpp"
#include "network/sharing/shared_routes.hpp"
#include "network/star.hpp"
#include "network/tcp_network.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace stakemine::network {

/// A transfer that shares links with those of other parents.
struct BorderFlow {
  VirtualTime begins{}, cancelled{};
  Activity activity;
  std::vector<ResourceUse> uses;   ///< from the parent to the child
  VirtualTime* arrival = nullptr;  ///< kNever until the flow ends
};

struct BorderTraffic {
  std::vector<double> capacities_Bps;      ///< region r has 2 r and 2 r + 1; the links of the parents follow
  std::vector<double> down_hops, up_hops;  ///< [2 · regions] how many use each border in that direction
  std::vector<BorderFlow> flows;
  Penalties penalties;

  [[nodiscard]] std::vector<double>& hops(Direction way) { return way == Direction::to_node ? down_hops : up_hops; }
};

namespace {

// A star has a few kilobytes of its own, so smaller ones are built again whenever they are needed.
constexpr std::size_t kMinChildrenOfKeptStar = 32;

bool repeats_children(const HopTransfers& transfers) {
  return std::ranges::adjacent_find(transfers.children) != transfers.children.end();
}

// Does the work of run_border_flows() for many flows. Returns false if a number is extreme.
bool share_borders(std::span<const double> capacities, std::span<BorderFlow> flows) {
  const VirtualTime origin = std::ranges::min_element(flows, {}, &BorderFlow::begins)->begins;
  std::vector<Flow> from_origin;
  std::vector<VirtualTime> cancelled;
  for (BorderFlow& flow : flows) {
    flow.activity.uses = flow.uses;
    from_origin.push_back({.begins = VirtualTime{flow.begins - origin},
                           .handle = static_cast<std::uint32_t>(from_origin.size()),
                           .activity = flow.activity});
    cancelled.push_back(flow.cancelled == kNever ? kNever : VirtualTime{flow.cancelled - origin});
  }
  std::vector<FlowEnd> ended;
  if (!finish_on_shared_links({capacities, from_origin}, cancelled, ended)) return false;
  for (const FlowEnd& end : ended) *flows[end.handle].arrival = later(origin, end.time.time_since_epoch());
  return true;
}

// Sets the arrivals of the flows that end before they are cancelled.
void run_border_flows(std::span<const double> capacities, std::span<BorderFlow> flows) {
  if (flows.empty() || (flows.size() >= kMinSharedStreams && share_borders(capacities, flows))) return;
  // The beginning and the cancellation of each flow, in the order of time.
  std::vector<std::pair<VirtualTime, std::size_t>> events;
  for (std::size_t flow = 0; flow < flows.size(); ++flow) {
    events.emplace_back(flows[flow].begins, flow);
    events.emplace_back(flows[flow].cancelled, flow);
  }
  std::sort(events.begin(), events.end());
  const VirtualTime origin = events.front().first;
  FluidSystem system{capacities};
  std::vector<FluidSystem::Id> id_of(flows.size()), finished;
  std::vector<std::size_t> flow_of(flows.size());
  for (const auto& [time, index] : events) {
    for (const double time_s = seconds(time - origin); system.now_s() < time_s; finished.clear()) {
      interruption_point();
      system.advance(std::min(time_s, system.next_finish_s()), finished);
      for (const FluidSystem::Id id : finished)
        *flows[flow_of[id]].arrival = later(origin, duration_from_seconds(system.now_s()));
    }
    BorderFlow& flow = flows[index];
    if (time == flow.begins) {
      flow.activity.uses = flow.uses;
      id_of[index] = system.start(flow.activity);
      flow_of[id_of[index]] = index;
    } else if (*flow.arrival == kNever && time != kNever) {
      system.cancel(id_of[index]);
    }
  }
}

double capacity_of_hub_link(const HubConfig& link, Direction direction) {
  return (direction == Direction::to_node ? link.from_hub_bps() : link.to_hub_bps()) / kBitsPerByte;
}

// Returns the order in which the transfers start. With fewer than two entries, it is the order of the children.
std::vector<KeyedIndex> starting_order(Direction direction, const HopTransfers& transfers, const TcpConnections& tcp) {
  if (direction != Direction::to_node) return {};
  auto turns = in_order_of_time(transfers.starts);
  if (turns.size() == 1 && tcp.config != nullptr)
    turns = in_drawn_order(transfers.children.size(), {.tie_seed = transfers.tie_seed});
  return turns;
}

// Returns the link that all transfers of one child share. The child's first transfer adds it to the capacities.
ResourceUse link_of_child(const HopTransfers& transfers, std::size_t transfer, double capacity_Bps,
                          std::vector<double>& capacities_Bps) {
  if (transfer == 0 || transfers.children[transfer] != transfers.children[transfer - 1])
    capacities_Bps.push_back(capacity_Bps);
  return {static_cast<std::uint32_t>(capacities_Bps.size() - 1)};
}

// The time that TCP's slow start adds to a transfer between a parent and this child.
Duration restart_delay(const TcpConnections& tcp, Direction direction, std::uint32_t child, double bytes,
                       const TcpPath& down, const TcpPath& up) {
  const Halvings halvings = halvings_of(tcp, child, down, up);
  return duration_from_seconds(direction == Direction::to_node ? restart_s(*tcp.config, bytes, down, halvings.to_node)
                                                               : restart_s(*tcp.config, bytes, up, halvings.to_hub));
}

}  // namespace

void HopTransfers::break_off(std::size_t index, VirtualTime time) {
  const double share = carried_share(starts[index], arrivals[index], time);
  if (share > 0) broken.push_back({starts[index], time, byte_count(share * static_cast<double>(bytes[index]))});
  starts[index] = arrivals[index] = kNever;
}

VirtualTime keep_first_arrivals(std::span<VirtualTime> arrivals, std::size_t wanted, VirtualTime limit,
                                std::uint64_t tie_seed) {
  std::size_t in_time = 0;
  VirtualTime last = VirtualTime::min();
  for (VirtualTime& arrival : arrivals) {
    if (arrival >= limit) {
      arrival = kNever;
    } else {
      ++in_time;
      last = std::max(last, arrival);
    }
  }
  if (in_time <= wanted) return in_time == wanted ? last : limit;
  std::vector<std::pair<VirtualTime, std::size_t>> order;
  for (std::size_t child = 0; child < arrivals.size(); ++child) order.emplace_back(arrivals[child], child);
  const auto last_wanted = order.begin() + static_cast<std::ptrdiff_t>(wanted) - 1;
  std::ranges::nth_element(order, last_wanted, {}, [&](const auto& entry) {
    return std::pair{entry.first, tie_rank(tie_seed, entry.second)};
  });
  for (auto late = last_wanted + 1; late != order.end(); ++late) arrivals[late->second] = kNever;
  return last_wanted->first;
}

TreeHops::TreeHops(const TreeSetup& setup, const TreeShape& shape, std::span<const std::uint32_t> parent_of_miner)
    : shape_(shape),
      options_(setup.options),
      hub_(setup.hub),
      miners_(setup.miners),
      region_of_miner_(setup.miners.place.begin(), setup.miners.place.end()),
      stars_(shape.aggregators() + 1) {
  miners_.place = region_of_miner_;
  if (const std::span<const double> of_miners = miners_.tcp.pause_s; !of_miners.empty()) {
    pause_s_.resize(stars_.size());
    const auto pass_on = [&](double pause_s, std::uint32_t to) { pause_s_[to] = std::max(pause_s_[to], pause_s); };
    const UsualBytes& bytes = miners_.tcp.usual_bytes;
    for (std::size_t miner = 0; miner < parent_of_miner.size(); ++miner) {
      const double on_link_s =
          2 * miners_.latency_s[miner] + kBitsPerByte * (bytes.to_node / miners_.bandwidth_bps[miner] +
                                                         bytes.to_hub / miners_.from_nodes_bps()[miner]);
      pass_on(of_miners[miner] - miners_.tcp.rest_s + on_link_s, parent_of_miner[miner]);
    }
    for (std::uint32_t child = 0; child < shape.aggregators(); ++child)
      pass_on(pause_s_[child], shape.parent_of(child));
  }
  if (setup.regions == nullptr) return;
  regions_ = setup.regions->regions;
  pairs_.emplace(*setup.regions);
  for (const RegionConfig& region : regions_) has_borders_ = has_borders_ || region.uplink_bps || region.downlink_bps;
}

HubConfig TreeHops::replace_hub(const HubConfig& hub) {
  hub_ = hub;
  stars_.back().reset();
  return usable_hub(hub, miners_);
}

Duration TreeHops::shortest_latency() const {
  return whole_latency(*std::min_element(miners_.latency_s.begin(), miners_.latency_s.end()) + *options_.latency_s);
}

std::uint32_t TreeHops::region_of(std::uint32_t parent) const {
  return pairs_ ? shape_.region_of(parent).value_or(static_cast<std::uint32_t>(pairs_->hub_region())) : 0;
}

TreeHops::ParentEnd TreeHops::end_of(std::uint32_t parent) const {
  ParentEnd end{.link = hub_, .region = region_of(parent), .has_miners = parent < shape_.first_of(2)};
  if (parent == shape_.coordinator()) return end;
  end.link = {};
  end.link.bandwidth_bps = *options_.bandwidth_bps;
  end.latency_s = *options_.latency_s;
  return end;
}

TreeHops::Hop TreeHops::hop(Direction direction, const ParentEnd& parent, std::uint32_t child) const {
  const bool is_downward = direction == Direction::to_node;
  Hop hop{.latency_s = *options_.latency_s, .bandwidth_bps = *options_.bandwidth_bps};
  if (parent.has_miners)
    hop = {.latency_s = miners_.latency_s[child],
           .bandwidth_bps = is_downward ? miners_.bandwidth_bps[child] : miners_.from_nodes_bps()[child]};
  hop.latency_s += parent.latency_s;
  if (!pairs_) return hop;
  const std::uint32_t region = parent.has_miners ? region_of_miner_[child] : region_of(child);
  hop.from = is_downward ? parent.region : region;
  hop.to = is_downward ? region : parent.region;
  hop.latency_s += pairs_->latency_s(hop.from, hop.to);
  hop.bandwidth_bps = std::min(hop.bandwidth_bps, pairs_->limit_bps(hop.from, hop.to));
  return hop;
}

std::vector<ResourceUse> TreeHops::borders_of(const Hop& way) const {
  std::vector<ResourceUse> borders;
  if (way.from != way.to && regions_[way.from].uplink_bps) borders.push_back({2 * way.from});
  if (way.from != way.to && regions_[way.to].downlink_bps) borders.push_back({2 * way.to + 1});
  return borders;
}

double TreeHops::border_bps(const ResourceUse& border) const {
  const RegionConfig& region = regions_[border.resource / 2];
  return share_of_common_links(miners_) * *(border.resource % 2 == 0 ? region.uplink_bps : region.downlink_bps);
}

Duration TreeHops::time_alone(Direction direction, std::uint32_t parent, std::uint32_t child,
                              std::uint64_t bytes) const {
  HopTransfers single;
  single.parent = parent;
  single.children = {child};
  const auto star = star_of(single);
  const Network& links = direction == Direction::to_hub && star->upward ? *star->upward : *star->network;
  Duration alone = links.time_alone({.bytes = bytes, .direction = direction}).value();
  const Hop way = hop(direction, end_of(parent), child);
  for (const ResourceUse& border : borders_of(way))
    alone = std::max(
        alone, duration_from_seconds(way.latency_s + kBitsPerByte * static_cast<double>(bytes) / border_bps(border)));
  return alone;
}

std::string TreeHops::fullest_link(Direction direction, Ends ends, std::span<const Ends> all) const {
  const auto [parent, child] = ends;
  const ParentEnd end = end_of(parent);
  const HubConfig parent_link = usable_hub(end.link, miners_);
  double least_bps = (direction == Direction::to_node ? parent_link.from_hub_bps() : parent_link.to_hub_bps()) /
                     static_cast<double>(std::ranges::count(all, parent, &Ends::parent));
  std::string name = parent == shape_.coordinator() ? "hub" : "aggregator " + std::to_string(parent);
  for (const ResourceUse& border : borders_of(hop(direction, end, child))) {
    const auto users = std::ranges::count_if(all, [&](Ends other) {
      const std::vector<ResourceUse> crossed = borders_of(hop(direction, end_of(other.parent), other.child));
      return std::ranges::count(crossed, border.resource, &ResourceUse::resource) > 0;
    });
    const double share_bps = border_bps(border) / static_cast<double>(users);
    if (share_bps >= least_bps) continue;
    least_bps = share_bps;
    name = (border.resource % 2 == 0 ? "uplink of " : "downlink of ") + regions_[border.resource / 2].name;
  }
  return name;
}

TcpConnections TreeHops::connections_of(const ParentEnd& parent) const {
  return {.config = miners_.tcp.config,
          .pause_s = parent.has_miners ? miners_.tcp.pause_s : pause_s_,
          .usual_bytes = miners_.tcp.usual_bytes};
}

bool TreeHops::crosses_border(Direction direction, const HopTransfers& transfers) const {
  const ParentEnd parent = end_of(transfers.parent);
  return std::ranges::any_of(transfers.children,
                             [&](std::uint32_t child) { return !borders_of(hop(direction, parent, child)).empty(); });
}

std::unique_ptr<TreeHops::ParentStar> TreeHops::star_of(const HopTransfers& transfers) const {
  const ParentEnd parent = end_of(transfers.parent);
  const std::size_t count = transfers.children.size();
  std::vector<double> down_s(count), up_s(count), down_bps(count), up_bps(count), pause_s;
  const TcpConnections tcp = connections_of(parent);
  for (std::size_t i = 0; i < count; ++i) {
    const Hop down = hop(Direction::to_node, parent, transfers.children[i]);
    const Hop up = hop(Direction::to_hub, parent, transfers.children[i]);
    down_s[i] = down.latency_s;
    down_bps[i] = down.bandwidth_bps;
    up_s[i] = up.latency_s;
    up_bps[i] = up.bandwidth_bps;
    if (!tcp.pause_s.empty()) pause_s.push_back(tcp.pause_s[transfers.children[i]]);
  }
  Star::Options options;
  options.hub = parent.link;
  options.tcp.reset();  // The columns say whether the hops have TCP.
  const Star model{options};
  LinkColumns links{.latency_s = down_s, .bandwidth_bps = down_bps, .tcp = tcp};
  links.tcp.pause_s = pause_s;
  if (up_bps != down_bps) links.upload_bps = up_bps;
  auto star = std::make_unique<ParentStar>();
  star->children = transfers.children;
  star->network = model.build(links);
  links.latency_s = up_s;
  if (up_s != down_s) star->upward = model.build(links);
  return star;
}

bool TreeHops::carry_relayed(HopTransfers& transfers) const {
  HopTransfers distinct;
  distinct.parent = transfers.parent;
  std::vector<Transfer> started;
  for (std::size_t i = 0; i < transfers.children.size(); ++i) {
    if (i == 0 || transfers.children[i] != transfers.children[i - 1])
      distinct.children.push_back(transfers.children[i]);
    if (transfers.starts[i] == kNever) continue;
    started.push_back({.id = i,
                       .start = transfers.starts[i],
                       .sequence = i,
                       .bytes = transfers.bytes[i],
                       .node = static_cast<std::uint32_t>(distinct.children.size() - 1),
                       .direction = Direction::to_hub});
  }
  const std::unique_ptr<ParentStar> star = star_of(distinct);
  Network& network = star->upward ? *star->upward : *star->network;
  network.submit(started);
  std::vector<Arrival> arrivals;
  network.advance(kNever, arrivals);
  transfers.arrivals.assign(transfers.children.size(), kNever);
  for (const Arrival& arrival : arrivals) transfers.arrivals[arrival.id] = arrival.time;
  return arrivals.size() == started.size();
}

// It rounds as WaterFilling::time_alone() does, so that the times are those of a star. Extreme numbers are left to
// that.
[[gnu::flatten]] bool TreeHops::carry_at_own_rates(Direction direction, HopTransfers& transfers) const {
  constexpr double kSurelyFree = 0.999;  // of the link, whatever the order of the sum
  if (miners_.tcp.config != nullptr) return false;
  const ParentEnd parent = end_of(transfers.parent);
  double free_bps =
      kSurelyFree * (direction == Direction::to_node ? parent.link.from_hub_bps() : parent.link.to_hub_bps());
  transfers.arrivals.resize(transfers.children.size());
  for (std::size_t i = 0; i < transfers.children.size(); ++i) {
    const Hop way = hop(direction, parent, transfers.children[i]);
    free_bps -= way.bandwidth_bps;
    if (free_bps <= 0 || way.bandwidth_bps < 1 || way.latency_s < 1e-9 || way.latency_s >= kLongestLatency_s)
      return false;
    const VirtualTime start = transfers.starts[transfers.starts.size() == 1 ? 0 : i];
    const double rate = way.bandwidth_bps / kBitsPerByte * 1e-9, mark = rate * way.latency_s;
    LinkClock clock;
    clock.begin(seconds_later(start, way.latency_s));
    transfers.arrivals[i] = clock.at(static_cast<double>(transfers.bytes[i]) * mark / rate / mark);
    if (transfers.arrivals[i] == kNever && start != kNever) return false;
  }
  return true;
}

bool TreeHops::carry(Direction direction, HopTransfers& transfers, const BlockRunner& runner) {
  if (repeats_children(transfers)) return carry_relayed(transfers);
  if (carry_at_own_rates(direction, transfers)) return true;
  std::unique_ptr<ParentStar>& star = stars_[transfers.parent];
  if (star == nullptr || star->children != transfers.children) star = star_of(transfers);
  std::vector<std::uint32_t> nodes(transfers.children.size());
  std::iota(nodes.begin(), nodes.end(), 0U);
  transfers.arrivals.resize(nodes.size());
  Network& network = direction == Direction::to_hub && star->upward ? *star->upward : *star->network;
  const TransferBatch batch{.direction = direction,
                            .nodes = nodes,
                            .starts = transfers.starts,
                            .bytes = transfers.bytes,
                            .runner = runner,
                            .tie_seed = transfers.tie_seed};
  LastBatch& last = direction == Direction::to_hub ? star->last_up : star->last_down;
  const bool ends = miners_.tcp.config != nullptr ? network.carry(batch, kNever, transfers.arrivals)
                                                  : last.carry(network, batch, transfers.arrivals);
  if (nodes.size() < kMinChildrenOfKeptStar) star.reset();
  return ends;
}

void TreeHops::add_flows(Direction direction, HopTransfers& transfers, BorderTraffic& traffic) const {
  const bool is_downward = direction == Direction::to_node;
  const ParentEnd parent = end_of(transfers.parent);
  TcpConnections tcp = connections_of(parent);
  const TcpConfig of_all_servers =
      side_by_side(tcp.config != nullptr ? *tcp.config : TcpConfig{}, parent.link.servers.value_or(1));
  if (tcp.config != nullptr) tcp.config = &of_all_servers;
  const HubConfig link = usable_hub(parent.link, miners_);
  const double link_Bps = capacity_of_hub_link(link, direction);
  const ResourceUse own_link{static_cast<std::uint32_t>(traffic.capacities_Bps.size())};
  traffic.capacities_Bps.push_back(link_Bps);
  FirstWindows windows{of_all_servers, link_Bps};
  const auto path_of = [&](Direction way, std::uint32_t child) -> TcpPath {
    const Hop child_hop = hop(way, parent, child);
    double part_Bps = capacity_of_hub_link(link, way) / static_cast<double>(transfers.children.size());
    for (const ResourceUse& border : borders_of(child_hop))
      part_Bps = std::min(part_Bps, traffic.capacities_Bps[border.resource] / traffic.hops(way)[border.resource]);
    return {child_hop.latency_s,
            std::min(connection_rate_Bps(of_all_servers, {child_hop.latency_s, child_hop.bandwidth_bps / kBitsPerByte}),
                     part_Bps)};
  };
  transfers.arrivals.assign(transfers.children.size(), kNever);
  const bool shares_links_of_children = repeats_children(transfers);
  const std::vector<KeyedIndex> turns = starting_order(direction, transfers, tcp);
  for (std::size_t turn = 0; turn < transfers.children.size(); ++turn) {
    const std::size_t i = turns.size() > 1 ? turns[turn].index : turn;
    const Hop way = hop(direction, parent, transfers.children[i]);
    const auto bytes = static_cast<double>(transfers.bytes[i]);
    VirtualTime start = transfers.starts[transfers.starts.size() == 1 ? 0 : i];
    double rate_Bps = way.bandwidth_bps / kBitsPerByte;
    if (tcp.config != nullptr) {
      rate_Bps = connection_rate_Bps(*tcp.config, {way.latency_s, rate_Bps});
      if (is_downward) start = windows.start(start, bytes);
      const TcpPath down = path_of(Direction::to_node, transfers.children[i]);
      const TcpPath up = path_of(Direction::to_hub, transfers.children[i]);
      start = later(start, restart_delay(tcp, direction, transfers.children[i], bytes, down, up));
    }
    BorderFlow flow{.begins = later(start, whole_latency(way.latency_s)),
                    .cancelled = transfers.cancelled,
                    .activity = {.work = bytes, .bound = rate_Bps, .penalty = way.latency_s, .uses = {}},
                    .uses = {own_link},
                    .arrival = &transfers.arrivals[i]};
    for (const ResourceUse& border : borders_of(way)) flow.uses.push_back(border);
    if (!is_downward) std::reverse(flow.uses.begin() + 1, flow.uses.end());
    if (shares_links_of_children)
      flow.uses.push_back(link_of_child(transfers, i, payload_share(miners_) * way.bandwidth_bps / kBitsPerByte,
                                        traffic.capacities_Bps));
    traffic.penalties.include(way.latency_s);
    if (flow.begins < flow.cancelled) traffic.flows.push_back(std::move(flow));
  }
}

void TreeHops::carry_together(Direction direction, std::span<HopTransfers> parents) const {
  BorderTraffic traffic;
  for (const RegionConfig& region : regions_)
    for (const std::optional<double>& limit_bps :
         {region.uplink_bps, region.downlink_bps})  // No flow uses an absent one.
      traffic.capacities_Bps.push_back(share_of_common_links(miners_) * limit_bps.value_or(1) / kBitsPerByte);
  for (const Direction way : {Direction::to_node, Direction::to_hub}) {
    traffic.hops(way).resize(traffic.capacities_Bps.size());
    for (const HopTransfers& transfers : parents)
      for (const std::uint32_t child : transfers.children)
        for (const ResourceUse& border : borders_of(hop(way, end_of(transfers.parent), child)))
          ++traffic.hops(way)[border.resource];
  }
  for (HopTransfers& transfers : parents) add_flows(direction, transfers, traffic);
  for (BorderFlow& flow : traffic.flows) flow.activity.penalty = traffic.penalties.of(flow.activity.penalty);
  run_border_flows(traffic.capacities_Bps, traffic.flows);
}

}  // namespace stakemine::network
