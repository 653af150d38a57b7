// SPDX-License-Identifier: Apache-2.0
#include "protocol/work_exchange.hpp"

#include "stakemine/core/tree_sum.hpp"
#include "stakemine/network/tree_network.hpp"
#include "stakemine/protocol/link_delay.hpp"
#include "stakemine/protocol/messages.hpp"
#include "stakemine/protocol/run_outcome.hpp"

#include "network/carried_bytes.hpp"
#include "protocol/books/lane_log.hpp"
#include "protocol/books/result_merger.hpp"
#include "protocol/dispatch/presence.hpp"
#include "protocol/dispatch/shard_lengths.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace stakemine::protocol {
namespace {

const MetricId kLastComputeS{"last_compute_s"}, kLastTransferS{"last_transfer_s"}, kReassignS{"reassign_s"},
    kIdleWaitS{"idle_wait_s"};

// Returns the index of the last response. If several arrive at the same time, it is the highest index, as in the
// engine's order.
std::size_t last_of(std::span<const VirtualTime> arrivals) {
  std::size_t last = 0;
  VirtualTime latest = VirtualTime::min();
  for (std::size_t i = 0; i < arrivals.size(); ++i)
    if (arrivals[i] >= latest && arrivals[i] != kNever) latest = arrivals[last = i];
  return last;
}

// The updates in these responses. A miner that checks several updates sends all of its copies in one message.
std::uint64_t copies_in(const Assignments& assignments, const engine::Responses& responses) {
  std::uint64_t copies = 0;
  for (std::size_t i = 0; i < assignments.size(); ++i)
    if (responses.arrivals[i] != kNever) copies += assignments.end_of(i) - assignments.first_update_of(i);
  return copies;
}

// `work` may stand for the busiest core alone, and `total_flops` is that of all.
double idle_share_of_cores(const Population& population, const Computing& work, double total_flops) {
  if (population.groups[population.group[work.miner]].host.cores == 1 || work.flops <= 0) return 0;
  return std::max(0.0, 1 - total_flops / population.nominal_speed_flops(work.miner) / population.usual_compute_s(work));
}

}  // namespace

WorkExchange::WorkExchange(const Setup& setup)
    : setup_(setup),
      unequal_work_(unequal_work(*setup.workload)),
      shards_assigned_(setup.population->size()),
      work_flops_(setup.population->size()) {
  if (setup.workload->model_change_bytes()) holders_.emplace(setup.population->size());
}

void WorkExchange::begin_round(RoundState& round) {
  if (releases_ != nullptr) releases_->begin_round(round.number);
  if (holders_) holders_->begin_round(*setup_.workload);
  if (setup_.accumulates) begin_held_results(round);
  round.record.first_request = tag_ + 1;
  observers_ = observers_of(*setup_.observers, round.number);
  round.assignments.began.clear();
  round.assignments.done.clear();
}

// The members of the last ring have the model already.
void WorkExchange::begin_held_results(const RoundState& round) {
  held_.emplace(setup_.population->size(), *setup_.faults, *setup_.workload);
  for (MinerIndex miner = 0; setup_.clocks != nullptr && miner < setup_.population->size(); ++miner)
    if (round.number == 1 || setup_.clocks->has_kept_up(miner)) held_->give_model(miner, round.began);
}

void WorkExchange::ask_for_updates(RoundState& round) {
  Assignments& assignments = round.assignments;
  response_bytes_ = expect_responses(*setup_.workload, round.plan, assignments);
  if (holders_) holders_->send_changes(*setup_.workload, round.plan, assignments);
  if (!engine::requests_travel(setup_.travelling)) std::ranges::fill(assignments.bytes, 0U);
  if (engine::requests_travel(setup_.travelling) && setup_.clocks != nullptr) leave_out_model(round);
}

void WorkExchange::ask_for_receipts(Assignments& assignments) {
  const std::uint64_t whole_bytes = setup_.workload->assignment_bytes({});
  response_bytes_.resize(assignments.size());
  for (std::size_t i = 0; i < assignments.size(); ++i) {
    const MinerIndex miner = miner_of(assignments.actor[i]);
    response_bytes_[i] = (assignments.end_of(i) - assignments.first_update_of(i)) * kReceiptBytes;
    assignments.bytes[i] -= assignments.models_of(i) * whole_bytes;
    if (held_->has_model(miner, sent_at_)) continue;
    assignments.bytes[i] += holders_ && reason_ == Reason::round ? holders_->needed_bytes(miner) : whole_bytes;
  }
}

Request WorkExchange::request(RoundState& round, Reason reason, const Request& wait, VirtualTime now) {
  Assignments& assignments = round.assignments;
  reason_ = reason;
  sent_at_ = now;
  ++round.record.requests;
  held_ ? ask_for_receipts(assignments) : ask_for_updates(round);
  if (!observers_.empty() || (setup_.book->lanes() != nullptr && setup_.clocks == nullptr)) {
    assignments.began.assign(assignments.size(), kNever);
    assignments.done.assign(assignments.size(), kNever);
  }
  if (setup_.is_live) assignments.really_done.assign(assignments.size(), kNever);  // A failed leader sends nothing.
  request_ = wait;
  request_.targets = assignments.actor;
  request_.bytes = assignments.bytes;
  request_.response_bytes = response_bytes_;
  request_.tag = next_tag();
  request_.travelling = setup_.travelling;
  request_.asks_for_updates = true;
  note_leavers(assignments);
  if (setup_.is_live && !request_.may_end_early()) request_.required = assignments.size();
  if (setup_.tree != nullptr) begin_round_of_tree(assignments);
  work_.assign(request_.may_end_early() || holders_ || setup_.book->keeps_history() ? assignments.size() : 0, {});
  if (held_ || setup_.faults->leader_may_fail()) work_.resize(assignments.size());
  // A miner with its own clock may begin before the request reaches it, which only `work_` records.
  if (setup_.clocks != nullptr && setup_.book->lanes() != nullptr) work_.resize(assignments.size());
  return request_;
}

void WorkExchange::note_leavers(const Assignments& assignments) {
  given_up_.clear();
  if (!setup_.presence->miners_can_leave() || !setup_.presence->notices_leave()) return;
  for (const engine::ActorId actor : assignments.actor)
    given_up_.push_back(setup_.presence->given_up_at(miner_of(actor), sent_at_));
  request_.given_up = given_up_;
}

void WorkExchange::count_wait_for_leavers(const Assignments& assignments, const engine::Responses& responses,
                                          VirtualTime now) {
  if (!setup_.presence->miners_can_leave() || responses.count == assignments.size()) return;
  VirtualTime last = sent_at_;
  for (std::size_t i = 0; i < assignments.size() && last < now; ++i)
    last = std::max(last, responses.arrivals[i] != kNever
                              ? responses.arrivals[i]
                              : setup_.presence->leave_known_at(miner_of(assignments.actor[i]), sent_at_));
  if (last < now) shortfalls_.waited_for_leavers_s += seconds(now - last);
}

void WorkExchange::leave_out_model(RoundState& round) const {
  Assignments& assignments = round.assignments;
  const std::uint64_t model_bytes = setup_.workload->assignment_bytes({});
  for (std::size_t i = 0; i < assignments.size(); ++i) {
    const bool has_model = round.number == 1 || setup_.clocks->has_kept_up(miner_of(assignments.actor[i]));
    assignments.bytes[i] -= (assignments.models_of(i) - (has_model ? 0 : 1)) * model_bytes;
  }
}

void WorkExchange::begin_round_of_tree(const Assignments& assignments) {
  const Workload& workload = *setup_.workload;
  const std::uint64_t whole_bytes = workload.assignment_bytes({});
  network::TreeRound sizes{.model_bytes = workload.model_change_bytes().value_or(whole_bytes),
                           .result_bytes = workload.uncompressed_update_bytes(),
                           .request = request_.tag,
                           .whole_model_bytes = whole_bytes,
                           .tie_seed = request_.tie_seed,
                           .required = request_.required > 0 ? request_.required : assignments.size()};
  if (holders_ && reason_ == Reason::round) sizes.lacks_model = holders_->lacks_model();
  if (held_) {
    sizes.is_relayed = true;  // Receipts cannot be combined.
    for (const engine::ActorId actor : assignments.actor)
      sizes.models.push_back(held_->has_model(miner_of(actor), sent_at_) ? 0 : 1);
    if (reason_ != Reason::round) sizes.model_bytes = std::ranges::count(sizes.models, 1U) > 0 ? whole_bytes : 0;
  } else if (assignments.updates_each > 1 || !assignments.first_updates.empty()) {
    for (std::size_t i = 0; i < assignments.size(); ++i)
      sizes.models.push_back(static_cast<std::uint32_t>(assignments.models_of(i)));
  }
  setup_.tree->begin_round(sizes);
  // Aggregators that combine apply the quorum themselves. Any number lets the request end without all responses.
  if (request_.required == 0 || !setup_.tree->relays_updates()) request_.required = assignments.size();
}

Effort WorkExchange::effort_of(const AssignedWork& work, Round round) const {
  const Population& population = *setup_.population;
  Computing computing{.miner = work.miner, .round = round, .flops = work.flops, .shards = work.shards};
  auto shards = static_cast<double>(work.shards);
  if (work.is_on_one_core) computing.shards = 1;
  if (unequal_work_ != nullptr && !work.ranges.empty()) {
    // The miner takes as long as one core would for a single shard with the work of its busiest core.
    const double cores = work.is_on_one_core ? 1 : population.groups[population.group[work.miner]].host.cores;
    computing.flops = work_of_busiest_core(*unequal_work_, work.ranges, static_cast<std::uint64_t>(cores));
    computing.shards = 1;
    shards = work.flops / unequal_work_->mean();
  }
  computing.flops *= work.share;
  // A chunk on one core counts as that core's share of the machine, so no other core is idle in it.
  const bool may_idle = !population.has_plain_hosts && !work.is_on_one_core;
  return {.compute_s = population.compute_s(computing),
          .shards = work.share * shards,
          .idle_cores = may_idle ? idle_share_of_cores(population, computing, work.share * work.flops) : 0};
}

void WorkExchange::count_accepted(const RoundState& round) {
  if (std::exchange(counted_round_, round.number) == round.number) return;
  setup_.book->lost_work().accept(round.plan);
  const Population& population = *setup_.population;
  const bool has_numbers = setup_.workload->update_size() > 0;
  const auto is_invalid = [&](std::size_t update) {
    return round.updates.is_stored() &&
           !std::ranges::all_of(round.updates.row(update), [](double number) { return std::isfinite(number); });
  };
  std::size_t group = population.groups.size();
  bool is_honest = true;  // of that group
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    const MinerIndex miner = round.plan.miner[update];
    if (std::exchange(group, population.group[miner]) != population.group[miner])
      is_honest = population.behavior(miner).is_honest();
    if (!is_honest && is_invalid(update)) continue;
    const double share = round.is_paused_attacker(miner) ? 1 : population.work_share(miner);
    const UsefulTally::Work done{share * static_cast<double>(round.plan.shards[update].count),
                                 share * setup_.workload->flops(miner, round.plan.shards[update])};
    work_flops_[miner] += done.flop;
    setup_.book->useful().add_open(done.flop);
    // A miner that only saves work sends what it has computed. All other dishonest miners forge their updates.
    if (!is_honest && share == 1 && !round.is_paused_attacker(miner)) continue;
    has_numbers ? setup_.book->useful().add_unless_rejected(miner, done) : setup_.book->useful().add(done);
  }
}

std::uint64_t WorkExchange::share_of(MinerIndex miner) const {
  const Assigner& assigner = *setup_.assigner;
  return std::max(assigner.shards()[miner], static_cast<std::uint64_t>(std::ceil(assigner.quota(miner))));
}

void WorkExchange::count_awaited_extra(MinerIndex miner, std::uint64_t shards) {
  if (shards > 2 * share_of(miner)) ++shortfalls_.awaited_oversized;
}

void WorkExchange::count_late_extra(MinerIndex miner, std::uint64_t shards) {
  if (shards > share_of(miner)) ++shortfalls_.late_oversized;
}

void WorkExchange::count_destroyed(const RoundState& round, std::size_t update) const {
  const MinerIndex miner = round.plan.miner[update];
  if (held_) return setup_.book->count_destroyed(held_->booked_s(miner, round.plan.shards[update]));
  // Without `accumulate`, the update is its miner's whole assignment.
  const double share = round.is_paused_attacker(miner) ? 1 : setup_.population->work_share(miner);
  const AssignedWork work = work_on(*setup_.workload, miner, round.plan.shards[update], share);
  setup_.book->count_destroyed(effort_of(work, round.number).compute_s);
}

AssignedWork WorkExchange::work_of(const RoundState& round, std::size_t assignment) const {
  AssignedWork work = assigned_work(round.plan, round.assignments, assignment, *setup_.workload);
  if (!round.is_paused_attacker(work.miner)) work.share = setup_.population->work_share(work.miner);
  return work;
}

[[gnu::flatten]] std::optional<Duration> WorkExchange::respond(RoundState& round, std::size_t assignment,
                                                               VirtualTime now) {
  Assignments& assignments = round.assignments;
  const AssignedWork assigned = work_of(round, assignment);
  const MinerIndex miner = assigned.miner;
  OpenAssignment open;
  if (setup_.clocks != nullptr && !engine::requests_travel(setup_.travelling)) {
    open.effort = effort_of(assigned, round.number);
    const Duration takes = duration_from_seconds(open.effort.compute_s);
    open.times = setup_.clocks->work({.miner = miner, .round = round.number, .count = assigned.steps, .takes = takes}, now);
  } else {
    open.serve(*this, assigned, round.number, {.sent = sent_at_, .begins = now});
  }
  const WorkTimes& times = open.times;
  if (setup_.clocks != nullptr && engine::requests_travel(setup_.travelling)) setup_.clocks->set(miner, times.done);
  if (!assignments.began.empty()) assignments.began[assignment] = now;
  if (!work_.empty()) work_[assignment] = open;
  if (times.done == kNever) return std::nullopt;
  const VirtualTime departure = setup_.clocks != nullptr ? early_departure(miner, times.done) : times.done;
  if (departure == kNever) return std::nullopt;
  if (!assignments.done.empty()) assignments.done[assignment] = departure;
  if (work_.empty()) setup_.book->count_effort(miner, open.effort, 1);
  if (releases_ != nullptr && setup_.is_live) releases_->make_update(miner);
  if (!request_.may_end_early()) compute(round, assignment);
  return departure - now;
}

// An upload may begin during the backward pass, but it does not help a miner to meet a deadline or a quorum
// before it is done.
VirtualTime WorkExchange::early_departure(MinerIndex miner, VirtualTime done) const {
  const VirtualTime departure = setup_.clocks->departure(miner);
  if (departure >= done) return departure;
  if (request_.timeout && done >= later(sent_at_, *request_.timeout)) return kNever;
  if (done >= setup_.faults->leader_fails()) return done;  // The leader does not get the end of this update.
  const bool takes_first_updates =
      request_.condition != nullptr || (request_.required > 0 && request_.required < request_.targets.size());
  if (!takes_first_updates) return departure;
  if (!engine::responses_travel(setup_.travelling)) return done;
  const auto bytes = static_cast<double>(setup_.workload->update_message_bytes());
  const double upload_s = own_link_s(*setup_.population, {}, miner, {.from_node = bytes});
  return std::max(departure, done - duration_from_seconds(upload_s));
}

void WorkExchange::compute(RoundState& round, std::size_t assignment) const {
  const std::size_t end = round.assignments.end_of(assignment);
  for (std::size_t update = round.assignments.first_update_of(assignment); update < end; ++update) {
    if (releases_ != nullptr && !setup_.is_live) releases_->make_update(round.plan.miner[update]);
    round.updates.compute(update, round.plan.miner[update], round.plan.shards[update]);
  }
}

void WorkExchange::compute_finished(RoundState& round, engine::Context& context) const {
  constexpr std::size_t kMostBlocks = 256;
  const std::size_t count = work_.size(), blocks = std::min(count, kMostBlocks);
  context.run_blocks(blocks, [&](std::size_t block) {
    for (std::size_t assignment = block * count / blocks; assignment < (block + 1) * count / blocks; ++assignment)
      if (work_[assignment].times.done != kNever) compute(round, assignment);
  });
}

bool WorkExchange::skips_counted_records() const {
  return !holders_ && !held_ && !setup_.is_live && !setup_.book->keeps_history();
}

// The book gets no records of assignments that simply count, so this makes the few that the lanes need.
void WorkExchange::log_skipped_records(const RoundState& round, const engine::Responses& responses, LaneLog& lanes) const {
  const Assignments& assignments = round.assignments;
  for (const std::size_t i : lanes.begin_batch(assignments)) {
    if (!skips_counted_records() || responses.arrivals[i] == kNever) continue;
    Wait wait{.node = miner_of(assignments.actor[i]), .sent = sent_at_, .arrived = responses.arrivals[i]};
    wait.times = work_.empty() ? WorkTimes{setup_.faults->resumes_at(wait.node, assignments.began[i]), assignments.done[i]}
                               : work_[i].times;
    AssignmentRecord record = setup_.faults->judge(wait);
    for (std::size_t update = assignments.first_update_of(i); update < assignments.end_of(i); ++update) {
      record.shards = round.plan.shards[update];
      lanes.add(round, record);
    }
  }
}

void WorkExchange::enter_assignment(RoundState& round, std::size_t assignment, Wait wait,
                                    const engine::Responses& responses) {
  const Assignments& assignments = round.assignments;
  OpenAssignment& work = work_[assignment];
  wait.node = miner_of(assignments.actor[assignment]);
  if (responses.arrivals[assignment] != kNever && skips_counted_records()) {
    setup_.book->count_effort(wait.node, work.effort, 1);  // It counts, and nobody needs its times.
    return setup_.book->enter_counted(round, assignments.first_update_of(assignment), assignments.end_of(assignment));
  }
  if (setup_.is_live) work.times.done = assignments.really_done[assignment];
  wait.arrived = responses.arrivals[assignment];
  if (!given_up_.empty() && wait.arrived == kNever) wait.ended = std::min(wait.ended, given_up_[assignment]);
  const std::size_t first = assignments.first_update_of(assignment);
  const auto ranges = std::span{round.plan.shards}.subspan(first, assignments.end_of(assignment) - first);
  UsualWork usual{.round = round.number, .from = wait.sent};
  if (wait.arrived == kNever) {
    const bool holds_data = !setup_.workload->shards_of_miners().empty();
    usual.shards = holds_data ? ranges.front() : ShardRange{.count = setup_.assigner->shards()[wait.node]};
    usual.share = round.is_paused_attacker(wait.node) ? 1 : setup_.population->work_share(wait.node);
    if (holders_) usual.model_bytes = holders_->needed_bytes(wait.node);
    if (held_ && held_->has_model(wait.node, wait.sent)) usual.model_bytes = 0;
  }
  EndedAssignment ended = work.judge(*this, wait, usual);
  AssignmentRecord& record = ended.record;
  if (reason_ == Reason::reassignment && record.outcome == WorkOutcome::late && ranges.front().count > 2 * usual.shards.count &&
      usual.shards.count > 0)
    ++shortfalls_.large_retries;
  if (reason_ != Reason::round && record.outcome == WorkOutcome::late)
    count_late_extra(wait.node, work_of(round, assignment).shards);
  double received_share = 0;  // of an assignment whose work has not begun
  if (holders_ && setup_.tree != nullptr) {
    received_share = setup_.tree->passage_of(wait.node).received_share;
  } else if (holders_ && assignment < responses.cut.message_ends.size()) {
    received_share = network::carried_share(wait.sent, responses.cut.message_ends[assignment], wait.ended);
  }
  // The miner drops work that was given up, so the exchange must not wait for its end.
  if (setup_.clocks != nullptr && engine::requests_travel(setup_.travelling) && work.times.done < record.done)
    setup_.clocks->set(wait.node, wait.ended);
  work.times.done = record.done;
  if (record.arrived == kNever) record.ended = wait.ended;  // An aggregator may have stopped the miner earlier.
  ended.enter(*setup_.book, round, ranges);
  if (held_) held_->add(ended, ranges);
  if (!holders_ || record.outcome == WorkOutcome::down) return;
  if (record.began != kNever) {
    holders_->receive(wait.node, assignments.bytes[assignment]);
  } else if (record.outcome != WorkOutcome::lost && received_share > 0) {
    holders_->receive(wait.node, byte_count(received_share * static_cast<double>(assignments.bytes[assignment])));
  }
}

void WorkExchange::on_responses(RoundState& round, const engine::Responses& responses, engine::Context& context) {
  const VirtualTime now = context.now();
  const bool all_count = responses.count == work_.size() && skips_counted_records();
  LaneLog* const lanes = setup_.book->lanes();
  if (lanes != nullptr) log_skipped_records(round, responses, *lanes);
  if (work_.empty() || all_count) setup_.book->enter_all(round);
  const Wait wait = Wait::of(request_, sent_at_, now);
  for (std::size_t assignment = 0; assignment < work_.size(); ++assignment)
    all_count ? setup_.book->count_effort(miner_of(round.assignments.actor[assignment]), work_[assignment].effort, 1)
              : enter_assignment(round, assignment, wait, responses);
  if (lanes != nullptr) lanes->end_batch();
  if (request_.may_end_early()) compute_finished(round, context);
  round.updates.complete(round.plan);
  if (releases_ != nullptr) deliver_releases(round, responses);
  MetricRow& metrics = round.record.metrics;
  metrics.add(kResults, reason_ == Reason::verification ? copies_in(round.assignments, responses) : responses.count);
  metrics.add(kLateMessages, responses.cancelled);
  if (responses.count > 0) record_last_response(round, responses);
  if (reason_ != Reason::round && responses.count > 0 && responses.count == round.assignments.size()) {
    const AssignedWork last = work_of(round, last_of(responses.arrivals));
    const bool computing_decides = 2 * effort_of(last, round.number).compute_s > seconds(now - sent_at_);
    // The number of ranges follows from the copies, also among equal miners.
    if (computing_decides && !last.ranges.empty()) count_awaited_extra(last.miner, std::ranges::max(last.ranges, {}, &ShardRange::count).count);
  }
  record_waiting_time(metrics, responses, now);
  count_wait_for_leavers(round.assignments, responses, now);
  for (WorkObserver* observer : observers_)
    observer->request_ended({.round = round.number,
                             .is_repeated_work = reason_ != Reason::round,
                             .sent = sent_at_,
                             .ended = now,
                             .plan = round.plan,
                             .assignments = round.assignments,
                             .responses = responses});
}

// An update costs privacy as soon as any server has read it.
void WorkExchange::deliver_releases(const RoundState& round, const engine::Responses& responses) {
  for (std::size_t assignment = 0; assignment < responses.arrivals.size(); ++assignment) {
    const MinerIndex miner = miner_of(round.assignments.actor[assignment]);
    if (responses.arrivals[assignment] != kNever || (setup_.tree != nullptr && work_[assignment].times.done != kNever &&
                                                     setup_.tree->passage_of(miner).was_taken))
      releases_->deliver_update(miner);
  }
}

// Records how long the miner that responded last computed, and how long its messages took on its own link.
void WorkExchange::record_last_response(RoundState& round, const engine::Responses& responses) const {
  const std::size_t last = last_of(responses.arrivals);
  const AssignedWork work = work_of(round, last);
  const Population& population = *setup_.population;
  round.record.metrics.set(kLastComputeS, effort_of(work, round.number).compute_s);
  round.record.metrics.set(
      kLastTransferS,
      2 * population.latency_s[work.miner] +
          own_link_s(population, setup_.tcp, work.miner,
                     {.to_node = static_cast<double>(round.assignments.bytes[last]),
                      .from_node = static_cast<double>(response_bytes_[response_bytes_.size() == 1 ? 0 : last])}));
}

void WorkExchange::record_waiting_time(MetricRow& metrics, const engine::Responses& responses, VirtualTime now) const {
  const VirtualTime last = responses.count == 0 ? sent_at_ : responses.arrivals[last_of(responses.arrivals)];
  metrics.add(kIdleWaitS, seconds(now - last));
  if (reason_ == Reason::verification) metrics.add(kCheckingS, seconds(now - sent_at_));
  if (reason_ == Reason::reassignment) metrics.add(kReassignS, seconds(now - sent_at_));
}

void WorkExchange::report(RunOutcome& outcome) const {
  outcome.shards = shards_assigned_;
  outcome.shortfalls = shortfalls_;
  // A run's time leaves out a round in which it has failed.
  outcome.work_flops = std::max(0.0, tree_sum(work_flops_) - setup_.book->useful().open_flop());
}

}  // namespace stakemine::protocol
