// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/working_shares.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

double time_between_failures_s(network::Availability& outages, MinerIndex miner, double setup_s, VirtualTime end) {
  double total_s = 0;
  VirtualTime back{};
  while (back < end) {
    outages.forget_before(miner, back);
    const VirtualTime fails = std::min(outages.fails_at(miner, back), end);
    const double unready_s = back == VirtualTime{} ? 0 : setup_s;
    total_s += std::max(0.0, seconds(fails - back) - unready_s);
    back = std::max(outages.next_up(miner, fails), fails + Duration{1});
  }
  return total_s;
}

}  // namespace

std::vector<WorkingShare> working_shares(network::Availability outages, const protocol::Population& population,
                                         const protocol::MinerSetup* setup, VirtualTime end) {
  std::vector<WorkingShare> shares(population.size());
  if (end == VirtualTime{}) return shares;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    double setup_s = 0;
    if (setup != nullptr) setup_s = population.transmission_s(miner, {.to_node = setup->size_bytes}) + setup->time_s;
    outages.forget_before(miner, {});
    // Pauses are taken to be independent of failures.
    const double paused_share = seconds(outages.time_down(miner, network::WhenDown::pause, {{}, end})) / seconds(end);
    const double ready_share = time_between_failures_s(outages, miner, setup_s, end) / seconds(end);
    shares[miner] = {.share = ready_share * (1 - paused_share), .is_gone = outages.next_up(miner, end) == kNever};
  }
  return shares;
}

}  // namespace stakemine::experiment
