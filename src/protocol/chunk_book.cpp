// SPDX-License-Identifier: Apache-2.0
#include "protocol/chunk_book.hpp"

#include "stakemine/protocol/link_delay.hpp"
#include "stakemine/protocol/messages.hpp"

#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {

ChunkBook::ChunkBook(RunParts& parts, RoundState& round, VirtualTime now)
    : parts_(parts),
      round_(round),
      deadline_(parts.setup.protocol.deadline()),
      miners_(parts.population.size()),
      last_counted_(now) {
  parts.exchange.begin_round(round);
}

// The model travels with a miner's first chunk.
std::uint64_t ChunkBook::bytes_of(MinerIndex miner, ShardRange shards) const {
  const std::uint64_t model_bytes = parts_.workload.assignment_bytes({});
  const std::uint64_t shard_bytes = parts_.workload.assignment_bytes(shards) - model_bytes;
  if (miners_[miner].chunks > 0) return shard_bytes;
  const ModelHolders* const holders = parts_.exchange.holders();
  return shard_bytes + (holders != nullptr ? holders->needed_bytes(miner) : model_bytes);
}

Errand ChunkBook::open(MinerIndex miner, ShardRange shards, VirtualTime now) {
  Miner& own = miners_[miner];
  // The k-th chunks of all miners share a tag, so that a miner's faults do not depend on the others.
  if (own.chunks == round_.record.requests) {
    (void)parts_.exchange.next_tag();
    ++round_.record.requests;
  }
  own.wait = {.node = miner, .tag = round_.record.first_request + own.chunks, .sent = now, .ended = kNever};
  own.effort = {};
  own.shards = shards;
  own.bytes = bytes_of(miner, shards);
  ++own.chunks;
  const std::size_t update = round_.plan.size();
  round_.plan.add(miner, shards, parts_.assigner.weight_of(miner, shards));
  parts_.exchange.count_assigned(miner, shards.count);
  return {.id = update,
          .target = actor_of(miner),
          .tag = own.wait.tag,
          .bytes = own.bytes,
          .response_bytes = parts_.workload.update_message_bytes(),
          .timeout = deadline_,
          .update = update,
          .shards = shards};
}

std::optional<Duration> ChunkBook::serve(const Errand& errand, VirtualTime arrival) {
  const MinerIndex miner = miner_of(errand.target);
  Miner& own = miners_[miner];
  own.effort =
      parts_.exchange.effort_of({.miner = miner,
                                 .flops = parts_.workload.flops(miner, errand.shards),
                                 .shards = errand.shards.count,
                                 .share = round_.is_paused_attacker(miner) ? 1 : parts_.population.work_share(miner)},
                                round_.number);
  own.wait.times = parts_.faults.work(miner, own.wait.sent, arrival, duration_from_seconds(own.effort.compute_s));
  return busy_time(own.wait.times, arrival);
}

void ChunkBook::correct_end(const Errand& errand, VirtualTime done) {
  miners_[miner_of(errand.target)].wait.times.done = done;
}

void ChunkBook::arrive(const Errand& errand, WorkOutcome outcome, VirtualTime now) {
  static const MetricId kComputingOfLast{"last_compute_s"}, kTransfersOfLast{"last_transfer_s"};
  const MinerIndex miner = miner_of(errand.target);
  Miner& own = miners_[miner];
  own.wait.arrived = own.wait.ended = now;
  AssignmentRecord record = parts_.faults.judge(own.wait);
  record.outcome = outcome;
  enter(own, record);
  show(own, {.began = record.began, .done = record.done, .arrived = now, .ended = now});

  own.compute_s += own.effort.compute_s;
  own.transfer_s += 2 * parts_.population.latency_s[miner] +
                    own_link_s(parts_.population, parts_.setup.tcp, miner,
                               {static_cast<double>(errand.bytes), static_cast<double>(errand.response_bytes)});
  if (outcome != WorkOutcome::counted) return;
  counted_.push_back(errand.update);
  last_counted_ = now;
  round_.record.metrics.set(kComputingOfLast, own.compute_s);
  round_.record.metrics.set(kTransfersOfLast, own.transfer_s);
}

void ChunkBook::stop_waiting(MinerIndex miner, WorkOutcome otherwise, VirtualTime now) {
  miners_[miner].wait.ended = now;
  miners_[miner].wait.otherwise = otherwise;
  show(miners_[miner], {.ended = now});
}

void ChunkBook::enter(const Miner& own, AssignmentRecord record) {
  record.shards = own.shards;
  parts_.book.count_effort(record.miner, own.effort, parts_.faults.share_done(record, own.effort.compute_s));
  parts_.book.enter(round_, record);
  ModelHolders* const holders = parts_.exchange.holders();
  if (holders == nullptr) return;
  if (record.outcome == WorkOutcome::down) {
    holders->forget(record.miner);
  } else if (record.began != kNever) {
    holders->receive(record.miner, own.bytes);
  }
}

void ChunkBook::show(const Miner& own, EndedWork work) const {
  work.round = round_.number;
  work.miner = own.wait.node;
  work.shards = own.shards.count;
  work.bytes = own.bytes;
  work.sent = own.wait.sent;
  // The end of the round may cut a spare copy off at once. The chunk before it tells more about the miner's speed.
  const bool is_cut_off = own.wait.otherwise == WorkOutcome::not_needed && own.chunks > 1;
  const WorkObserver* const skipped = is_cut_off && parts_.speeds ? &*parts_.speeds : nullptr;
  // A trace can become full in the middle of a round.
  for (WorkObserver* observer : parts_.exchange.observers())
    if (observer != skipped && observer->observes(round_.number)) observer->work_ended(work);
}

std::vector<std::size_t> ChunkBook::close(VirtualTime now) {
  std::uint64_t participants = 0;
  for (const Miner& own : miners_) {
    if (own.chunks == 0) continue;
    ++participants;
    if (own.wait.ended == kNever) stop_waiting(own.wait.node, WorkOutcome::not_needed, now);
    if (own.wait.arrived == kNever) enter(own, parts_.faults.judge(own.wait));
  }
  MetricRow& metrics = round_.record.metrics;
  metrics.set(kParticipants, participants);
  metrics.add(kResults, counted_.size());
  metrics.add(MetricId{"idle_wait_s"}, seconds(now - last_counted_));
  std::sort(counted_.begin(), counted_.end());
  return std::move(counted_);
}

}  // namespace stakemine::protocol
