// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/fetch_updates.hpp"

#include "stakemine/protocol/messages.hpp"

#include "aggregation/pre/best_rated.hpp"
#include "protocol/exchange/exchange_members.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::vector<MinerIndex> FetchUpdates::wanted_senders(const WorkPlan& plan) const {
  std::vector<MinerIndex> senders = distinct_miners(plan);
  if (!parts_.setup.best_rated_count) return senders;
  const std::size_t count = *parts_.setup.best_rated_count;
  const std::span<const double> ratings = parts_.aggregator.ratings();
  if (std::ranges::none_of(ratings, [](double rating) { return rating > 0; })) {
    // Before the first ratings, the step keeps all updates. A task without numbers applies no step, and its few rounds
    // stand for a long training, so it has the usual number of downloads from the start.
    if (parts_.workload.update_size() == 0) senders.resize(std::min(count, senders.size()));
    return senders;
  }
  const std::vector<double> equal_weights(senders.size(), 1);
  std::vector<MinerIndex> best;
  for (const std::size_t row : aggregation::best_rated_rows(senders, equal_weights, ratings, count))
    best.push_back(senders[row]);
  return best;
}

std::optional<Request> FetchUpdates::begin(RoundState& round, engine::Context& /*context*/) {
  if (round.plan.size() == 0) return std::nullopt;
  std::vector<std::uint32_t> sent(parts_.population.size());
  for (const MinerIndex miner : round.plan.miner) ++sent[miner];
  const std::vector<MinerIndex> senders = wanted_senders(round.plan);
  std::uint64_t wanted = 0;
  for (const MinerIndex sender : senders) wanted += sent[sender];
  actors_.clear();
  bytes_.clear();
  for (const MinerIndex miner : exchange_members(round)) {
    const std::uint64_t own = std::ranges::binary_search(senders, miner) ? sent[miner] : 0;
    actors_.push_back(actor_of(miner));
    bytes_.push_back((wanted - own) * parts_.workload.update_message_bytes());
  }
  return Request{.targets = actors_,
                 .bytes = bytes_,
                 .response_bytes = kNoBytes,
                 .timeout = parts_.setup.protocol.deadline(),
                 .travelling = engine::Travelling::requests,
                 .waits_for = WaitKind::upload};
}

}  // namespace stakemine::protocol
