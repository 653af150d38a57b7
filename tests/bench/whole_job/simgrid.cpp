// SPDX-License-Identifier: Apache-2.0
// Simulates the job with SimGrid. Usage: whole_job_simgrid MINERS [--cfg=…]. It prints the round's time in seconds.
//
// A host and a link for each miner would be slower. Here all miners share one host, computing is a sleep, and TCP's
// window limits each transfer to the bandwidth of a miner.
#include "job.hpp"

#include <cstdio>
#include <string>

#include <simgrid/s4u.hpp>

namespace stakemine::bench {
namespace {

namespace s4u = simgrid::s4u;

void add_job(std::vector<Miner>& miners, GuidedQueue& queue) {
  s4u::Engine::set_config("network/model:CM02");
  s4u::Engine::set_config("network/crosstraffic:0");
  s4u::Engine::set_config("network/TCP-gamma:" + std::to_string(2 * kLatency_s * kLink_Bps));
  s4u::NetZone* const zone = s4u::create_full_zone("star");
  s4u::Host *const hub = zone->create_host("hub", 1), *const far = zone->create_host("miners", 1);
  auto* const link = zone->create_split_duplex_link("link", kHubPerMiner_Bps * static_cast<double>(miners.size()));
  link->set_latency(kLatency_s)->seal();
  zone->add_route(hub->get_netpoint(), far->get_netpoint(), nullptr, nullptr, {{link, s4u::LinkInRoute::Direction::UP}},
                  true);
  zone->seal();
  for (Miner& miner : miners)
    s4u::Actor::create("miner", far, [&miner, &queue, hub, far, first = queue.take(miner)] {
      for (std::uint64_t shards = first; shards > 0; shards = queue.take(miner)) {
        s4u::Comm::sendto(hub, far, shards * kShardBytes);
        s4u::this_actor::sleep_for(static_cast<double>(shards) / miner.shards_per_s);
        s4u::Comm::sendto(far, hub, kResultBytes);
      }
    });
}

}  // namespace
}  // namespace stakemine::bench

int main(int argc, char** argv) try {
  const simgrid::s4u::Engine engine{&argc, argv};
  if (argc != 2) return 2;
  auto miners = stakemine::bench::draw_miners(std::stoull(argv[1]));
  stakemine::bench::GuidedQueue queue{miners};
  stakemine::bench::add_job(miners, queue);
  engine.run();
  std::printf("%.9f\n", simgrid::s4u::Engine::get_clock());
  return 0;
} catch (const std::exception& error) {
  std::fputs(error.what(), stderr);
  return 2;
}
