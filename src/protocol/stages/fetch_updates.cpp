// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/fetch_updates.hpp"

#include "aggregation/pre/best_rated.hpp"
#include "core/tie_rank.hpp"
#include "protocol/exchange/exchange_members.hpp"
#include "protocol/messages.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::vector<MinerIndex> FetchUpdates::wanted_senders(const RoundState& round) const {
  std::vector<MinerIndex> senders = distinct_miners(round.plan);
  if (!parts_.setup.best_rated_count) return senders;  // Aggregation does not begin with "best_rated".
  const std::size_t count = *parts_.setup.best_rated_count;
  const std::span<const double> ratings = parts_.aggregator.ratings();
  const std::uint64_t tie_seed = parts_.aggregator.tie_seed(round.number);
  const bool has_ratings = std::ranges::any_of(ratings, [](double rating) { return rating > 0; });
  if (!has_ratings) {
    const bool trains_model = parts_.workload.update_size() > 0;
    if (trains_model) return senders;  // Before the first ratings, "best_rated" keeps all updates.

    // Draw `count` senders. A run without a model stands for a long training, in which most rounds have ratings and
    // fetch that many.
    std::ranges::sort(senders, {}, [tie_seed](MinerIndex miner) { return tie_rank(tie_seed, miner); });
    senders.resize(std::min(count, senders.size()));
    std::ranges::sort(senders);
    return senders;
  }

  const std::vector<double> equal_weights(senders.size(), 1);
  std::vector<MinerIndex> best;
  for (const std::size_t row : aggregation::best_rated_rows(senders, equal_weights, ratings, count, tie_seed))
    best.push_back(senders[row]);
  return best;
}

std::optional<Request> FetchUpdates::begin(RoundState& round, engine::Context& /*context*/) {
  if (round.plan.size() == 0) return std::nullopt;
  std::vector<std::uint32_t> updates_sent(parts_.population.size());  // [miners]
  for (const MinerIndex miner : round.plan.miner) ++updates_sent[miner];
  const std::vector<MinerIndex> senders = wanted_senders(round);
  std::uint64_t wanted_updates = 0;
  for (const MinerIndex sender : senders) wanted_updates += updates_sent[sender];

  // Each miner in the exchange downloads all wanted updates, except those that it has sent itself.
  actors_.clear();
  bytes_.clear();
  for (const MinerIndex miner : exchange_members(round)) {
    std::uint64_t downloads = wanted_updates;
    if (std::ranges::binary_search(senders, miner)) downloads -= updates_sent[miner];
    actors_.push_back(actor_of(miner));
    bytes_.push_back(downloads * parts_.workload.update_message_bytes());
  }
  return Request{.targets = actors_,
                 .bytes = bytes_,
                 .response_bytes = kNoBytes,
                 .timeout = parts_.setup.protocol.deadline(),
                 .travelling = engine::Travelling::requests,
                 .waits_for = WaitKind::upload};
}

}  // namespace stakemine::protocol
