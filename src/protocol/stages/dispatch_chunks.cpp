// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/dispatch_chunks.hpp"

#include "core/radix_sort.hpp"
#include "core/tie_rank.hpp"
#include "protocol/dispatch/queue_properties.hpp"
#include "protocol/round_state.hpp"
#include "protocol/stake_lottery.hpp"

#include <algorithm>
#include <functional>

namespace stakemine::protocol {

DispatchChunks::DispatchChunks(RunParts& parts) : parts_(parts) {
  if (!parts.workload.has_arrivals()) return;
  service_.emplace();
  service_->routing.resize(parts.population.size());
}

std::vector<MinerIndex> DispatchChunks::draw_order(std::span<const ShardRange> allocated, Round round,
                                                   VirtualTime now) const {
  // Shuffle the miners by sorting them by a random rank.
  const std::span<const std::uint64_t> weights = parts_.presence.weights();
  const std::uint64_t seed = parts_.tie_seed(RunParts::Tie::turn, round);
  std::vector<KeyedIndex> ranked;
  for (MinerIndex miner = 0; miner < weights.size(); ++miner) {
    const bool may_work = weights[miner] > 0 || allocated[miner].count > 0;
    if (may_work || parts_.presence.may_join(miner, now)) ranked.push_back({tie_rank(seed, miner), miner});
  }
  radix_sort(ranked);

  std::vector<MinerIndex> miners;
  miners.reserve(ranked.size());
  for (const KeyedIndex& entry : ranked) miners.push_back(entry.index);
  if (queue_of(parts_.setup.protocol).serves_largest_first) {
    const auto weight_of_miner = [this](MinerIndex miner) { return parts_.scheduler->weight(miner); };
    std::ranges::stable_sort(miners, std::greater{}, weight_of_miner);
  }
  return miners;
}

std::optional<Request> DispatchChunks::begin(RoundState& round, engine::Context& context) {
  const ProtocolConfig& protocol = parts_.setup.protocol;
  std::vector<ShardRange> allocated(parts_.population.size());  // [miners]
  for (std::size_t i = 0; i < round.plan.size(); ++i) allocated[round.plan.miner[i]] = round.plan.shards[i];
  const std::uint64_t shards = round.plan.shard_count();

  dispatcher_.emplace(parts_, round, totals_, draw_order(allocated, round.number, context.now()));
  parts_.dispatcher = &*dispatcher_;

  // Move the allocated shards from the plan into the queues. The Dispatcher fills the plan again with the chunks.
  std::vector<ShardRange> in_drawn_order;
  for (const MinerIndex miner : dispatcher_->workers().miners()) in_drawn_order.push_back(allocated[miner]);
  const std::size_t miners = in_drawn_order.size();
  round.plan.clear();
  const Request request = service_ ? serve_requests(in_drawn_order, round, context.now())
                                   : hand_out_chunks(in_drawn_order, shards, context.now());

  // A round without shards does not send that request. It waits for the deadline only if no miner can work.
  if (shards == 0) {
    Request wait{.waits_for = WaitKind::queue};
    if (parts_.presence.nobody_can_work()) wait.timeout = protocol.deadline();
    return wait;
  }
  if (miners < protocol.replication.copies) ++parts_.tally.shortfalls().missing_copies;
  return request;
}

Request DispatchChunks::hand_out_chunks(std::span<const ShardRange> allocation, std::uint64_t shards, VirtualTime now) {
  const ProtocolConfig& protocol = parts_.setup.protocol;
  Scheduler* const chunk_sizer = parts_.chunk_sizes();  // null unless the scheduler chooses the sizes of chunks
  // A backup repeats only a piece of a chunk if the scheduler chooses the sizes, and otherwise the whole chunk.
  const WorkQueue::Source kind_of_backups =
      chunk_sizer != nullptr ? WorkQueue::Source::piece : WorkQueue::Source::backup;
  queues_.emplace(protocol, allocation, kind_of_backups, dispatcher_->workers());
  return dispatcher_->hand_out(*queues_, most_chunks(protocol, shards, allocation.size()), now, chunk_sizer);
}

Request DispatchChunks::serve_requests(std::span<const ShardRange> allocation, const RoundState& round,
                                       VirtualTime now) {
  const ProtocolConfig& protocol = parts_.setup.protocol;
  const std::vector<std::uint64_t> weights =
      scale_to_62_bits(parts_.presence.weights_with_absent(parts_.reputations_for(AppliesTo::allocation)));
  std::vector<std::uint64_t> weights_of_places;
  for (const MinerIndex miner : dispatcher_->workers().miners()) weights_of_places.push_back(weights[miner]);
  // The requests have been arriving since the round began, even if it has waited for a miner since.
  RequestQueue::Traffic traffic{.begin = round.began,
                                .arrivals = parts_.workload.arrivals(round.number, round.began),
                                .router = {std::move(weights_of_places), parts_.setup.seed, round.number}};
  requests_.emplace(protocol, std::move(traffic), allocation, dispatcher_->workers());
  const std::uint64_t max_chunks = most_chunks(protocol, parts_.workload.shards(), allocation.size());
  return dispatcher_->serve_requests(*requests_, max_chunks, now);
}

std::optional<Request> DispatchChunks::on_responses(RoundState& round, const engine::Responses& /*responses*/,
                                                    engine::Context& context) {
  if (service_) service_->add(round.number, requests_->finish(context.now()), dispatcher_->workers().miners());
  requests_.reset();
  queues_.reset();
  dispatcher_->collect(context);
  count_silence_as_downtime();
  round.one_update_per_miner = false;
  // Two estimates assume that each miner computes the shards allocated to it, one after another. Else set them to 0.
  if (parts_.setup.protocol.dispatch->steal || service_)
    for (const char* const estimate : {"mismatch_s", "rounding_s"}) round.record.metrics.set(MetricId{estimate}, 0);
  return std::nullopt;
}

void DispatchChunks::count_silence_as_downtime() {
  if (!parts_.downtime) return;
  for (const MinerIndex miner : dispatcher_->silent_miners()) {
    const std::uint64_t allocated = parts_.assigner.shards()[miner];
    parts_.downtime->count_asked(miner, allocated);
    parts_.downtime->count_missed(miner, allocated);
  }
}

void DispatchChunks::serialize(Archive& archive) {
  archive(totals_.chunks, totals_.stolen_shards, totals_.backup_shards);
  if (service_) archive(*service_);
}

void DispatchChunks::report(const RoundState& /*round*/, RunOutcome& outcome) const {
  outcome.dispatch = totals_;
  outcome.service = service_;
}

}  // namespace stakemine::protocol
