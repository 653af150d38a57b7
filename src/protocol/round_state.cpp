// SPDX-License-Identifier: Apache-2.0
#include "protocol/round_state.hpp"

#include "protocol/transport/request_gate.hpp"

namespace stakemine::protocol {

std::uint64_t response_bytes(const Request& request, const engine::Responses& responses) {
  if (request.response_bytes.size() == 1) return responses.count * request.response_bytes.front();
  std::uint64_t bytes = 0;
  for (std::size_t target = 0; target < responses.arrivals.size(); ++target)
    if (responses.arrivals[target] != kNever) bytes += request.response_bytes[target];
  return bytes;
}

RoundState::RoundState(Workload& workload, UpdateStorage storage)
    : gate(std::make_shared<RequestGate>()), updates(workload, storage) {}

void RoundState::begin_next(VirtualTime now) {
  number = finished + 1;
  began = now;
  stage = 0;
  one_update_per_miner = true;
  if (few_have_worked()) {
    for (const MinerIndex miner : workers) accepted_work[miner] = 0;
  } else {
    accepted_work = std::vector<std::uint64_t>();  // frees its memory while the network needs most
  }
  workers.clear();
  offences.clear();
  missed_votes.clear();
  copies.reset();
  refusal.clear();
  why_no_update = {};
  combine = nullptr;
  new_identities.clear();
  consensus_rewards.clear();
  contributions.clear();
  record.round = number;
  record.metrics.reset();
  record.digest.clear();
  record.first_request = record.requests = 0;
}

}  // namespace stakemine::protocol
