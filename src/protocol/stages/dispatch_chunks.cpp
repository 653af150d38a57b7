// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/dispatch_chunks.hpp"

#include "stakemine/core/radix_sort.hpp"
#include "stakemine/protocol/messages.hpp"

#include "core/tie_rank.hpp"
#include "protocol/result_merger.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {

std::optional<Request> DispatchChunks::begin(RoundState& round, engine::Context& context) {
  fill_queues(round, context.now());
  book_.emplace(parts_, round, context.now());
  idle_.clear();
  awaited_ = returned_shards_ = 0;
  if (round.plan.size() == 0) return Request{.timeout = parts_.setup.protocol.deadline()};
  most_errands_ = most_chunks(parts_.setup.protocol, round.plan.shard_count(), owners_.size());
  round.updates.resize(most_errands_);
  round.plan.clear();
  round.assignments.restart(0);
  return Request{.conversation = this};
}

void DispatchChunks::fill_queues(const RoundState& round, VirtualTime now) {
  std::span<const std::uint64_t> weights = parts_.presence.changed_weights();
  if (weights.empty()) weights = parts_.assigner.weights();
  const std::uint64_t seed = parts_.tie_seed(RunParts::Tie::turn, round.number);
  std::vector<ShardRange> allocated(weights.size()), of_queues;
  for (std::size_t i = 0; i < round.plan.size(); ++i) allocated[round.plan.miner[i]] = round.plan.shards[i];
  const auto may_join = [&](MinerIndex miner) {
    return parts_.presence.has_left(miner, now) && parts_.assigner.weights()[miner] > 0 &&
           parts_.assigner.weights_of_clients().empty();
  };
  std::vector<KeyedIndex> drawn;
  for (MinerIndex miner = 0; miner < weights.size(); ++miner)
    if (weights[miner] > 0 || allocated[miner].count > 0 || may_join(miner))
      drawn.push_back({tie_rank(seed, miner), miner});
  radix_sort(drawn);

  owners_.clear();
  places_.assign(weights.size(), {});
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

void DispatchChunks::prefetch(engine::ActorId target) const {
  __builtin_prefetch(&places_[miner_of(target)]);
  book_->prefetch(miner_of(target));
}

void DispatchChunks::on_response(const Errand& errand, Post& post, VirtualTime now) {
  const MinerIndex miner = miner_of(errand.target);
  Place& place = places_[miner];
  end_errand(errand);
  if (!errand.is_probe()) {
    place.missed_chunks = 0;
    book_->arrive(errand, queues_->deliver(place.chunk) ? WorkOutcome::counted : WorkOutcome::not_needed, now);
  }
  make_free(miner, post, now);
}

void DispatchChunks::on_overdue(const Errand& errand, Post& post, VirtualTime now) {
  const MinerIndex miner = miner_of(errand.target);
  Place& place = places_[miner];
  end_errand(errand);
  if (errand.is_probe()) {
    ++place.missed_probes;
    return send_probe(miner, post, now);
  }
  book_->stop_waiting(miner, queues_->is_open(place.chunk) ? WorkOutcome::late : WorkOutcome::not_needed, now);
  queues_->give_up(place.chunk);
  queues_->abandon(place.queue);
  place.is_overdue = true;
  ++place.missed_chunks;
  employ_idle_miners(post, now);
  if (!parts_.setup.protocol.dispatch->probe) return;
  if (place.missed_chunks < patience() && !book_->is_too_slow(errand) && !queues_->is_settled())
    send_probe(miner, post, now);
}

void DispatchChunks::on_reminder(engine::ActorId target, Post& post, VirtualTime now) {
  make_free(miner_of(target), post, now);
}

void DispatchChunks::end_errand(const Errand& errand) {
  if (places_[miner_of(errand.target)].missed_probes < patience()) --awaited_;
}

// The round waits only for the first probes. Each further one gets twice the time, so that dead miners cost little.
void DispatchChunks::send_probe(MinerIndex miner, Post& post, VirtualTime now) {
  if (is_deserted()) return;
  if (parts_.presence.has_left(miner, now)) return await_return(miner, post, now);
  const Place& place = places_[miner];
  const int doublings = std::max(0, place.missed_probes + 1 - static_cast<int>(patience()));
  if (doublings == 0) ++awaited_;
  if (awaited_ == 0) return;
  Errand errand = book_->probe(
      miner, duration_from_seconds(std::ldexp(seconds(*parts_.setup.protocol.deadline()), doublings)), now);
  errand.rank = place.queue + 2 * owners_.size();
  post.send(errand);
}

void DispatchChunks::await_return(MinerIndex miner, Post& post, VirtualTime now) {
  queues_->abandon(places_[miner].queue);
  post.remind(actor_of(miner), parts_.presence.next_return(miner, now));
}

void DispatchChunks::make_free(MinerIndex miner, Post& post, VirtualTime now) {
  places_[miner].is_overdue = false;
  places_[miner].missed_probes = 0;
  if (!offer_work(miner, post, now)) idle_.push_back(miner);
  employ_idle_miners(post, now);
}

void DispatchChunks::employ_idle_miners(Post& post, VirtualTime now) {
  while (!idle_.empty() && offer_work(idle_.front(), post, now)) idle_.pop_front();
}

bool DispatchChunks::offer_work(MinerIndex miner, Post& post, VirtualTime now) {
  if (is_deserted() || !queues_->has_work_for(places_[miner].queue)) return false;
  parts_.presence.has_left(miner, now) ? await_return(miner, post, now) : send_chunk(miner, post, now);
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
  ++awaited_;
  post.send(errand);
}

std::optional<Request> DispatchChunks::on_responses(RoundState& round, const engine::Responses& /*responses*/,
                                                    engine::Context& context) {
  const std::vector<std::size_t> counted = book_->close(context.now());
  for (const MinerIndex miner : owners_)
    if (places_[miner].is_overdue) parts_.presence.set_aside(miner);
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
void DispatchChunks::compute_finished(RoundState& round, std::vector<std::size_t> updates,
                                      engine::Context& context) const {
  constexpr std::size_t kMostBlocks = 256;
  if (parts_.workload.compute_has_effects()) {  // A chunk that does not count has changed its miner's memory too.
    std::ranges::copy(book_->finished_in_vain(), std::back_inserter(updates));
    std::ranges::sort(updates);
  }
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
