// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/working_shares.hpp"

#include "experiment/run/faulty_network.hpp"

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

// Pauses are taken to be independent of failures.
WorkingShare share_between_outages(network::Availability& outages, MinerIndex miner, double setup_s, VirtualTime end) {
  outages.forget_before(miner, {});
  const double paused_share = seconds(outages.time_down(miner, network::WhenDown::pause, {{}, end})) / seconds(end);
  const double ready_share = time_between_failures_s(outages, miner, setup_s, end) / seconds(end);
  WorkingShare working{.share = ready_share * (1 - paused_share)};
  working.note_absence(end, outages.next_up(miner, end));
  return working;
}

// Cuts are taken to be independent of outages.
void leave_out_cuts(network::MessageFaults& messages, MinerIndex miner, double held_work_s, VirtualTime end,
                    WorkingShare& working) {
  const network::MessageHop hop = messages.hop_of(miner);
  const Duration idle = messages.time_cut(hop, {{}, end}, /*bridged=*/duration_from_seconds(held_work_s));
  working.share *= 1 - seconds(idle) / seconds(end);
  working.note_absence(end, messages.end_of_cuts(hop, end));
}

}  // namespace

std::vector<WorkingShare> working_shares(FaultyNetwork& faults, const protocol::Population& population,
                                         const protocol::MinerSetup* setup, VirtualTime end,
                                         const std::function<double(MinerIndex)>& held_work_s) {
  network::Availability* const outages = faults.of_miners();
  network::MessageFaults* const messages = faults.of_messages();
  const bool has_cuts = messages != nullptr && messages->has_cuts();
  if (end == VirtualTime{} || (outages == nullptr && !has_cuts)) return {};
  std::vector<WorkingShare> shares(population.size());
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    double setup_s = 0;
    if (setup != nullptr) setup_s = population.transmission_s(miner, {.to_node = setup->size_bytes}) + setup->time_s;
    if (outages != nullptr) shares[miner] = share_between_outages(*outages, miner, setup_s, end);
    if (has_cuts) leave_out_cuts(*messages, miner, held_work_s(miner), end, shares[miner]);
  }
  return shares;
}

}  // namespace stakemine::experiment
