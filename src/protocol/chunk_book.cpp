// SPDX-License-Identifier: Apache-2.0
#include "protocol/chunk_book.hpp"

#include "stakemine/protocol/link_delay.hpp"
#include "stakemine/protocol/messages.hpp"

#include "protocol/live/real_time.hpp"
#include "protocol/shared_metrics.hpp"

namespace stakemine::protocol {

ChunkBook::ChunkBook(RunParts& parts, RoundState& round, VirtualTime now)
    : parts_(parts),
      round_(round),
      deadline_(parts.setup.protocol.deadline()),
      miners_(parts.population.size()),
      last_counted_(now) {
  parts.exchange.begin_round(round);
}

// The model travels with a miner's first chunk, and again if that was lost or the miner has failed.
std::uint64_t ChunkBook::bytes_of(MinerIndex miner, ShardRange shards) const {
  const std::uint64_t model_bytes = parts_.workload.assignment_bytes({});
  const std::uint64_t shard_bytes = parts_.workload.assignment_bytes(shards) - model_bytes;
  const Model model = miners_[miner].model;
  if (model == Model::present) return shard_bytes;
  const ModelHolders* const holders = parts_.exchange.holders();
  return shard_bytes + (holders != nullptr && model != Model::none ? holders->needed_bytes(miner) : model_bytes);
}

// The k-th messages of all miners share a tag, so that a miner's faults do not depend on the others.
std::uint64_t ChunkBook::next_tag(Miner& own) {
  if (own.errands == round_.record.requests) {
    (void)parts_.exchange.next_tag();
    ++round_.record.requests;
  }
  return round_.record.first_request + own.errands++;
}

std::size_t ChunkBook::add_to_plan(MinerIndex miner, ShardRange shards) {
  WorkPlan& plan = round_.plan;
  const double weight = parts_.assigner.weight_of(miner, shards);
  if (vacant_.empty()) {
    plan.add(miner, shards, weight);
    is_counted_.push_back(false);
    return plan.size() - 1;
  }
  const std::size_t update = vacant_.back();
  vacant_.pop_back();
  plan.miner[update] = miner;
  plan.shards[update] = shards;
  plan.weight[update] = weight;
  return update;
}

Errand ChunkBook::open(MinerIndex miner, ShardRange shards, VirtualTime now) {
  Miner& own = miners_[miner];
  enter_if_missing(own);
  if (own.chunks > 0 && parts_.faults.fails_at(miner, own.wait.sent) < now) own.model = Model::none;
  own.wait = {.node = miner, .tag = next_tag(own), .sent = now, .ended = kNever};
  own.is_entered = false;
  own.effort = {};
  own.shards = shards;
  own.bytes = bytes_of(miner, shards);
  ++own.chunks;
  own.update = add_to_plan(miner, shards);
  parts_.exchange.count_assigned(miner, shards.count);
  return {.id = errands_++,
          .target = actor_of(miner),
          .tag = own.wait.tag,
          .bytes = own.bytes,
          .response_bytes = parts_.workload.update_message_bytes(),
          .timeout = deadline_,
          .update = own.update,
          .shards = shards};
}

Errand ChunkBook::probe(MinerIndex miner, Duration timeout, VirtualTime now) {
  if (parts_.setup.real_time != nullptr) enter_if_missing(miners_[miner]);  // There, no late response is read.
  miners_[miner].probed = now;
  return {.id = errands_++, .target = actor_of(miner), .tag = next_tag(miners_[miner]), .timeout = timeout};
}

Effort ChunkBook::effort_of(const Errand& errand) const {
  const MinerIndex miner = miner_of(errand.target);
  return parts_.exchange.effort_of({.miner = miner,
                                    .flops = parts_.workload.flops(miner, errand.shards),
                                    .shards = errand.shards.count,
                                    .share = round_.is_paused_attacker(miner) ? 1 : parts_.population.work_share(miner),
                                    .ranges = {&errand.shards, 1}},
                                   round_.number);
}

double ChunkBook::transfers_s(const Errand& errand) const {
  const MinerIndex miner = miner_of(errand.target);
  return 2 * parts_.population.latency_s[miner] +
         own_link_s(parts_.population, parts_.setup.tcp, miner,
                    {static_cast<double>(errand.bytes), static_cast<double>(errand.response_bytes)});
}

bool ChunkBook::is_too_slow(const Errand& errand) const {
  if (parts_.setup.real_time != nullptr && !parts_.setup.real_time->spends_time()) return false;
  return effort_of(errand).compute_s + transfers_s(errand) >= seconds(*deadline_);
}

void ChunkBook::prefetch(MinerIndex miner) const {
  __builtin_prefetch(&miners_[miner]);
  __builtin_prefetch(&miners_[miner].effort);
  __builtin_prefetch(&miners_[miner].transfer_s);
}

std::optional<Duration> ChunkBook::serve(const Errand& errand, VirtualTime arrival) {
  const MinerIndex miner = miner_of(errand.target);
  Miner& own = miners_[miner];
  if (errand.is_probe()) return busy_time(parts_.faults.work(miner, own.probed, arrival, {}), arrival);
  own.effort = effort_of(errand);
  own.wait.times = parts_.faults.work(miner, own.wait.sent, arrival, duration_from_seconds(own.effort.compute_s));
  return busy_time(own.wait.times, arrival);
}

void ChunkBook::correct_end(const Errand& errand, VirtualTime done) {
  if (!errand.is_probe()) miners_[miner_of(errand.target)].wait.times.done = done;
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
  own.transfer_s += transfers_s(errand);
  if (outcome != WorkOutcome::counted) return;
  is_counted_[errand.update] = true;
  last_counted_ = now;
  round_.record.metrics.set(kComputingOfLast, own.compute_s);
  round_.record.metrics.set(kTransfersOfLast, own.transfer_s);
}

void ChunkBook::stop_waiting(MinerIndex miner, WorkOutcome otherwise, VirtualTime now) {
  miners_[miner].wait.ended = now;
  miners_[miner].wait.otherwise = otherwise;
  show(miners_[miner], {.ended = now});
  if (parts_.setup.protocol.reassign > 0) vacant_.push_back(miners_[miner].update);
}

// This comes as late as possible, because a late response can still show that the coordinator's queue was the cause.
void ChunkBook::enter_if_missing(Miner& own) {
  if (!own.is_entered) enter(own, parts_.faults.judge(own.wait));
}

void ChunkBook::enter(Miner& own, AssignmentRecord record) {
  own.is_entered = true;
  if (record.began != kNever) own.model = Model::present;
  if (record.done != kNever && record.outcome != WorkOutcome::counted && parts_.setup.protocol.reassign == 0)
    in_vain_.push_back(own.update);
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
  for (Miner& own : miners_) {
    if (own.chunks == 0) continue;
    ++participants;
    if (own.wait.ended == kNever) stop_waiting(own.wait.node, WorkOutcome::not_needed, now);
    enter_if_missing(own);
  }
  std::vector<std::size_t> counted;
  counted.reserve(is_counted_.size());
  for (std::size_t update = 0; update < is_counted_.size(); ++update)
    if (is_counted_[update]) counted.push_back(update);
  MetricRow& metrics = round_.record.metrics;
  metrics.set(kParticipants, participants);
  metrics.add(kResults, counted.size());
  metrics.add(MetricId{"idle_wait_s"}, seconds(now - last_counted_));
  return counted;
}

}  // namespace stakemine::protocol
