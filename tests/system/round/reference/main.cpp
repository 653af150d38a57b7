// SPDX-License-Identifier: Apache-2.0
// Reads a network from standard input, as tests/system/round/networks.py writes it, and prints its history.
#include "system/round/reference/reference.hpp"

#include <cmath>
#include <cstdlib>
#include <iostream>
#include <map>

namespace reference {
namespace {

// Unlike a stream, it reads "inf".
double read_number() {
  std::string word;
  std::cin >> word;
  return std::stod(word);
}

std::size_t read_count() {
  return static_cast<std::size_t>(read_number());
}

std::vector<Node> read_nodes(sg::NetZone& zone) {
  std::vector<Node> nodes(read_count());
  std::uint64_t shards = 0;
  for (Node& node : nodes) {
    for (double* number : {&node.speed_flops, &node.latency_s, &node.bandwidth_bps, &node.down_s, &node.up_s})
      *number = read_number();
    node.shards = {shards, read_count()};
    shards += node.shards.count;
    std::cin >> node.cores >> node.leaves;
    const std::string name = std::to_string(sg::Engine::get_instance()->get_host_count());
    node.host = zone.create_host(name, node.speed_flops);
    sg::SplitDuplexLink* const link = zone.create_split_duplex_link(name, node.bandwidth_bps / 8);
    link->set_latency(node.latency_s)->seal();
    zone.add_route(node.host->get_netpoint(), nullptr, nullptr, nullptr, {{link, sg::LinkInRoute::Direction::UP}},
                   true);
  }
  return nodes;
}

Network read_network() {
  Network network;
  std::cin >> network.way >> network.switches_off >> network.rounds >> network.copies >> network.reassign >>
      network.buffer >> network.update_bytes;
  for (double* number : {&network.quorum, &network.deadline_s, &network.wait_s}) *number = read_number();
  sg::NetZone* const zone = sg::create_star_zone("zone");
  network.hub = read_nodes(*zone).at(0);
  network.miners = read_nodes(*zone);
  network.levels.resize(read_count());
  for (std::vector<Node>& level : network.levels) level = read_nodes(*zone);
  zone->seal();
  std::cin >> network.message_s >> network.chunk >> network.backups >> network.steals >> network.probes;
  std::cin >> network.prefetch >> network.per_core >> network.shares_queue >> network.notices_leave >>
      network.has_plain_retries >> network.has_whole_retries;
  // Ordered messages spend their latency before SimGrid gets them. It must still weigh their shares of a link.
  if (network.prefetch > 0) sg::Engine::set_config("network/latency-factor:1e-8");
  network.shard_flops.resize(read_count());
  std::ranges::generate(network.shard_flops, read_number);
  network.shard_bytes.resize(network.shard_flops.size());
  std::ranges::generate(network.shard_bytes, read_count);
  network.drawn.assign(read_count(), std::vector<std::size_t>(network.miners.size()));
  for (std::vector<std::size_t>& order : network.drawn) std::ranges::generate(order, read_count);
  network.shuffles.assign(read_count(), std::vector<double>(network.miners.size()));
  for (std::vector<double>& draws : network.shuffles) std::ranges::generate(draws, read_number);
  return network;
}

void switch_off_and_on(const Node& miner) {
  sg::this_actor::sleep_until(miner.down_s);
  miner.host->turn_off();
  if (miner.up_s == kNever) return;
  sg::this_actor::sleep_until(miner.up_s);
  miner.host->turn_on();
}

void coordinate(const Network& network) {
  // No two transfers of a ring share a link, so a host that is switched off would free nothing.
  for (const Node& miner : network.miners)
    if (network.switches_off && network.way != "ring" && miner.down_s != kNever)
      sg::Actor::create("switch", network.hub.host, [&miner] { switch_off_and_on(miner); });
  const std::map<std::string, void (*)(const Network&)> ways{{"hub", run_hub},
                                                             {"asynchronous", run_asynchronously},
                                                             {"tree", run_tree},
                                                             {"ring", run_ring},
                                                             {"dispatch", run_dispatch}};
  std::cout.precision(12);
  std::cout << "round,miner,first_shard,shards,sent_s,began_s,done_s,arrived_s,ended_s,outcome\n";
  ways.at(network.way)(network);
  std::cout.flush();
  std::_Exit(0);
}

}  // namespace

std::size_t quorum_of(const Network& network, std::size_t asked) {
  return static_cast<std::size_t>(std::ceil(network.quorum * static_cast<double>(asked)));
}

void print_row(const Network& network, std::size_t round, const Node& miner, const Range& range, const Times& times) {
  // A range that continues at shard 0 has two rows.
  const std::uint64_t shards = network.shard_flops.size(), first = range.first % shards;
  const std::uint64_t count = std::min(range.count, shards - first);
  std::cout << round << ',' << &miner - network.miners.data() << ',' << first << ',' << count << ',';
  for (const double time_s : {times.sent_s, times.began_s, times.done_s, times.arrived_s, times.ended_s}) {
    if (time_s != kNever) std::cout << time_s;
    std::cout << ',';
  }
  std::cout << times.outcome << '\n';
  if (count < range.count) print_row(network, round, miner, {0, range.count - count}, times);
}

}  // namespace reference

int main() {
  namespace sg = simgrid::s4u;
  const sg::Engine engine{"round"};
  // Transfers are plain fluids, without SimGrid's corrections for TCP. With its lazy updates, release 3.32 ends
  // some transfers on equal links too early.
  for (const char* setting :
       {"network/model:CM02", "network/optim:Full", "network/TCP-gamma:0", "network/crosstraffic:0",
        "contexts/stack-size:128", "surf/precision:1e-12", "maxmin/precision:1e-8"})
    sg::Engine::set_config(setting);
  const reference::Network network = reference::read_network();
  sg::Actor::create("coordinator", network.hub.host, [&] { reference::coordinate(network); });
  engine.run();
  return 1;  // The coordinator ends the process, unless it waits forever.
}
