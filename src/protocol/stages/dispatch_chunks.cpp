// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/dispatch_chunks.hpp"

#include "stakemine/core/radix_sort.hpp"
#include "stakemine/protocol/messages.hpp"

#include "core/tie_rank.hpp"
#include "protocol/result_merger.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> DispatchChunks::begin(RoundState& round, engine::Context& context) {
  fill_queues(round);
  book_.emplace(parts_, round, context.now());
  idle_.clear();
  open_errands_ = returned_shards_ = 0;
  if (round.plan.size() == 0) return Request{.timeout = parts_.setup.protocol.deadline()};
  most_errands_ = most_chunks(parts_.setup.protocol, round.plan.shard_count(), owners_.size());
  round.updates.resize(most_errands_);
  round.plan.clear();
  round.assignments.restart(0);
  return Request{.conversation = this};
}

void DispatchChunks::fill_queues(const RoundState& round) {
  std::span<const std::uint64_t> weights = parts_.presence.changed_weights();
  if (weights.empty()) weights = parts_.assigner.weights();
  const std::uint64_t seed = parts_.tie_seed(RunParts::Tie::turn, round.number);
  std::vector<ShardRange> allocated(weights.size()), of_queues;
  for (std::size_t i = 0; i < round.plan.size(); ++i) allocated[round.plan.miner[i]] = round.plan.shards[i];
  std::vector<KeyedIndex> drawn;
  for (MinerIndex miner = 0; miner < weights.size(); ++miner)
    if (weights[miner] > 0 || allocated[miner].count > 0) drawn.push_back({tie_rank(seed, miner), miner});
  radix_sort(drawn);

  owners_.clear();
  places_.resize(weights.size());
  for (const KeyedIndex& next : drawn) {
    const MinerIndex miner = next.index;
    places_[miner].queue = owners_.size();
    owners_.push_back(miner);
    of_queues.push_back(allocated[miner]);
  }
  queues_.emplace(parts_.setup.protocol, of_queues);
}

void DispatchChunks::begin(Post& post, VirtualTime now) {
  for (const MinerIndex miner : owners_)
    queues_->is_empty(places_[miner].queue) ? idle_.push_back(miner) : send_chunk(miner, post, now);
  employ_idle_miners(post, now);
}

void DispatchChunks::on_response(const Errand& errand, Post& post, VirtualTime now) {
  const MinerIndex miner = miner_of(errand.target);
  --open_errands_;
  book_->arrive(errand, queues_->deliver(places_[miner].chunk) ? WorkOutcome::counted : WorkOutcome::not_needed, now);
  if (!offer_work(miner, post, now)) idle_.push_back(miner);
  employ_idle_miners(post, now);
}

void DispatchChunks::on_overdue(const Errand& errand, Post& post, VirtualTime now) {
  const MinerIndex miner = miner_of(errand.target);
  const Place& place = places_[miner];
  --open_errands_;
  book_->stop_waiting(miner, queues_->is_open(place.chunk) ? WorkOutcome::late : WorkOutcome::not_needed, now);
  queues_->give_up(place.chunk);
  queues_->abandon(place.queue);
  parts_.presence.set_aside(miner);
  employ_idle_miners(post, now);
}

void DispatchChunks::employ_idle_miners(Post& post, VirtualTime now) {
  while (!idle_.empty() && offer_work(idle_.front(), post, now)) idle_.pop_front();
}

bool DispatchChunks::offer_work(MinerIndex miner, Post& post, VirtualTime now) {
  if (!queues_->has_work_for(places_[miner].queue)) return false;
  parts_.presence.has_left(miner, now) ? queues_->abandon(places_[miner].queue) : send_chunk(miner, post, now);
  return true;
}

void DispatchChunks::send_chunk(MinerIndex miner, Post& post, VirtualTime now) {
  const Population& population = parts_.population;
  const auto cores = static_cast<std::uint64_t>(population.groups[population.group[miner]].host.cores);
  Place& place = places_[miner];
  const ChunkQueues::Offer offer = queues_->take(place.queue, parts_.setup.protocol.dispatch->chunk * cores);
  place.chunk = offer.chunk;
  ++totals_.chunks;
  if (offer.source == ChunkQueues::Source::stolen) totals_.stolen_shards += offer.shards.count;
  if (offer.source == ChunkQueues::Source::backup) totals_.backup_shards += offer.shards.count;
  if (offer.source == ChunkQueues::Source::returned) returned_shards_ += offer.shards.count;

  Errand errand = book_->open(miner, offer.shards, now);
  STAKEMINE_ASSERT(errand.update < most_errands_, "the store has room for every chunk");
  // Stake is the first right to work: a miner takes its own shards before another one steals at the same moment.
  errand.rank = place.queue + (queues_->is_empty(place.queue) ? owners_.size() : 0);
  ++open_errands_;
  post.send(errand);
}

std::optional<Request> DispatchChunks::on_responses(RoundState& round, const engine::Responses& /*responses*/,
                                                    engine::Context& context) {
  const std::vector<std::size_t> counted = book_->close(context.now());
  round.updates.resize(round.plan.size());
  if (parts_.workload.update_size() > 0) compute_finished(round, counted, context);
  round.updates.complete(round.plan);
  keep_updates(round.plan, round.updates, counted);
  round.one_update_per_miner = false;
  round.record.metrics.add(kReassignedShards, returned_shards_);
  // That estimate assumes that each miner computes its share.
  if (parts_.setup.protocol.dispatch->steal) round.record.metrics.set(MetricId{"mismatch_s"}, 0);
  return std::nullopt;
}

// One thread computes all chunks of a miner, in their order.
void DispatchChunks::compute_finished(RoundState& round, std::span<const std::size_t> updates,
                                      engine::Context& context) const {
  constexpr std::size_t kMostBlocks = 256;
  if (auto* merger = parts_.workload.merger()) merger->compute_ahead(round.plan, updates);
  std::vector<std::vector<std::size_t>> blocks(kMostBlocks);
  for (const std::size_t update : updates) blocks[round.plan.miner[update] % kMostBlocks].push_back(update);
  std::erase_if(blocks, [](const std::vector<std::size_t>& block) { return block.empty(); });
  context.run_blocks(blocks.size(), [&](std::size_t block) {
    for (const std::size_t update : blocks[block])
      round.updates.compute(update, round.plan.miner[update], round.plan.shards[update]);
  });
}

void DispatchChunks::serialize(Archive& archive) {
  archive(totals_.chunks, totals_.stolen_shards, totals_.backup_shards);
}

void DispatchChunks::report(const RoundState& /*round*/, RunOutcome& outcome) const {
  outcome.dispatch = totals_;
}

}  // namespace stakemine::protocol
