// SPDX-License-Identifier: Apache-2.0
// Miners that fetch equal chunks until none is left, on SimGrid, with one actor for each. dispatch_bench.py writes the
// network to standard input. It prints the simulated time. Arguments are SimGrid's.
#include <iostream>
#include <string>

#include <simgrid/s4u.hpp>

namespace {

namespace sg = simgrid::s4u;

sg::Host* read_host(sg::NetZone& zone, const std::string& name) {
  double speed_flops = 0, latency_s = 0, bandwidth_bps = 0;
  std::cin >> speed_flops >> latency_s >> bandwidth_bps;
  sg::Host* const host = zone.create_host(name, speed_flops);
  sg::SplitDuplexLink* const link = zone.create_split_duplex_link(name, bandwidth_bps / 8);
  link->set_latency(latency_s)->seal();
  zone.add_route(host->get_netpoint(), nullptr, nullptr, nullptr, {{link, sg::LinkInRoute::Direction::UP}}, true);
  return host;
}

}  // namespace

int main(int count, char** words) {
  const sg::Engine engine{&count, words};
  for (const char* setting : {"network/model:CM02", "network/TCP-gamma:0", "network/crosstraffic:0",
                              "contexts/stack-size:128", "maxmin/precision:1e-8"})
    sg::Engine::set_config(setting);
  std::uint64_t miners = 0, chunks = 0, chunk_bytes = 0, update_bytes = 0;
  double chunk_flop = 0;
  std::cin >> miners >> chunks >> chunk_bytes >> update_bytes >> chunk_flop;
  sg::NetZone* const zone = sg::create_star_zone("zone");
  sg::Host* const hub = read_host(*zone, "hub");
  std::vector<sg::Host*> hosts;
  for (std::uint64_t miner = 0; miner < miners; ++miner) hosts.push_back(read_host(*zone, std::to_string(miner)));
  zone->seal();
  for (sg::Host* const host : hosts)
    sg::Actor::create("miner", host, [&, host] {
      while (chunks > 0) {
        --chunks;
        sg::Comm::sendto(hub, host, chunk_bytes);
        sg::this_actor::execute(chunk_flop);
        sg::Comm::sendto(host, hub, update_bytes);
      }
    });
  engine.run();
  std::cout.precision(12);
  std::cout << sg::Engine::get_clock() << '\n';
}
