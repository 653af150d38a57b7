// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/dispatch_chunks.hpp"

#include "stakemine/core/radix_sort.hpp"
#include "stakemine/protocol/round_state.hpp"

#include "core/tie_rank.hpp"
#include "protocol/dispatch/queue_properties.hpp"

#include <algorithm>
#include <functional>

namespace stakemine::protocol {

std::vector<MinerIndex> DispatchChunks::draw_order(std::span<const ShardRange> allocated, Round round,
                                                   VirtualTime now) const {
  const std::span<const std::uint64_t> weights = parts_.presence.weights();
  const std::uint64_t seed = parts_.tie_seed(RunParts::Tie::turn, round);
  std::vector<KeyedIndex> drawn;
  for (MinerIndex miner = 0; miner < weights.size(); ++miner)
    if (weights[miner] > 0 || allocated[miner].count > 0 || parts_.presence.may_join(miner, now))
      drawn.push_back({tie_rank(seed, miner), miner});
  radix_sort(drawn);
  std::vector<MinerIndex> miners;
  miners.reserve(drawn.size());
  for (const KeyedIndex& next : drawn) miners.push_back(next.index);
  if (queue_of(parts_.setup.protocol).serves_largest_first)
    std::ranges::stable_sort(miners, std::greater{}, [this](MinerIndex one) { return parts_.scheduler->weight(one); });
  return miners;
}

std::optional<Request> DispatchChunks::begin(RoundState& round, engine::Context& context) {
  const ProtocolConfig& protocol = parts_.setup.protocol;
  std::vector<ShardRange> allocated(parts_.population.size()), own;
  for (std::size_t i = 0; i < round.plan.size(); ++i) allocated[round.plan.miner[i]] = round.plan.shards[i];
  const std::uint64_t shards = round.plan.shard_count();
  parts_.dispatcher = &dispatcher_.emplace(parts_, round, totals_, draw_order(allocated, round.number, context.now()));
  for (const MinerIndex miner : dispatcher_->workers().miners()) own.push_back(allocated[miner]);
  round.plan.clear();
  Scheduler* const sizes = parts_.chunk_sizes();
  queues_.emplace(protocol, own, sizes != nullptr ? WorkQueue::Source::piece : WorkQueue::Source::backup,
                  dispatcher_->workers());
  const Request request =
      dispatcher_->hand_out(*queues_, most_chunks(protocol, shards, own.size()), context.now(), sizes);
  if (shards == 0)
    return Request{.timeout = parts_.presence.nobody_can_work() ? protocol.deadline() : std::nullopt,
                   .waits_for = WaitKind::queue};
  if (own.size() < protocol.replication.copies) ++parts_.tally.shortfalls().missing_copies;
  return request;
}

std::optional<Request> DispatchChunks::on_responses(RoundState& round, const engine::Responses& /*responses*/,
                                                    engine::Context& context) {
  queues_.reset();
  dispatcher_->collect(context);
  round.one_update_per_miner = false;
  // These estimates assume that each miner computes its share.
  if (parts_.setup.protocol.dispatch->steal)
    for (const char* const estimate : {"mismatch_s", "rounding_s"}) round.record.metrics.set(MetricId{estimate}, 0);
  return std::nullopt;
}

void DispatchChunks::serialize(Archive& archive) {
  archive(totals_.chunks, totals_.stolen_shards, totals_.backup_shards);
}

void DispatchChunks::report(const RoundState& /*round*/, RunOutcome& outcome) const {
  outcome.dispatch = totals_;
}

}  // namespace stakemine::protocol
