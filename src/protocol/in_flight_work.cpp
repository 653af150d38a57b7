// SPDX-License-Identifier: Apache-2.0
#include "protocol/in_flight_work.hpp"

#include "stakemine/network/message_faults.hpp"

#include "core/radix_sort.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::protocol {
namespace {

const MetricId kStalenessMean{"staleness_mean"}, kStalenessMost{"staleness_most"};

// Per miner. The last of them waits for 2^29 deadlines, which is longer than any temporary outage.
constexpr std::uint64_t kMaxTimeouts = 30;
// All timeouts of a miner together must fit into the 292 years of simulated time.
constexpr double kLongestLimit_s = 1e8;

}  // namespace

InFlightWork::InFlightWork(RunParts& parts, RoundState& round)
    : parts_(parts),
      round_(round),
      config_(parts.setup.protocol.asynchronous.value_or(AsynchronousConfig{})),
      staleness_(config_.staleness.make()),
      ranks_(parts.workload.miners_of_ranks()),
      miners_(parts.population.size()),
      pending_(parts),
      owed_(parts, round),
      responsive_(owed_.has_copies() ? miners_.size() : 0),
      steps_(parts),
      affordable_(parts.differential_privacy ? parts.differential_privacy->affordable_releases() : 0) {
  for (MinerIndex miner = 0; miner < miners_.size(); ++miner) update_responsive(miner);
}

VirtualTime InFlightWork::end_of_time_limit(MinerIndex miner, VirtualTime now, Duration deadline) const {
  const VirtualTime plain_end = later(now, deadline);
  if (miners_[miner].doublings == 0) return plain_end;
  const double doubled_s = std::ldexp(seconds(deadline), miners_[miner].doublings);
  const double longest_s = std::max(seconds(deadline), config_.longest_retry_s.value_or(kLongestLimit_s));
  const VirtualTime doubled_end = later(now, duration_from_seconds(std::min(doubled_s, longest_s)));
  const VirtualTime return_is_known = later(first_return(miner, now), parts_.presence.latency(miner));
  return std::max(plain_end, std::min(doubled_end, return_is_known));
}

// A pause does not count, because the miner keeps its assignment, and responds afterwards.
VirtualTime InFlightWork::first_return(MinerIndex miner, VirtualTime sent) const {
  network::MessageFaults* const messages = parts_.setup.messages;
  const VirtualTime reconnects = messages != nullptr ? messages->cut_until(miner, sent) : sent;
  if (reconnects > sent) return reconnects;
  const VirtualTime fails = parts_.faults.fails_at(miner, sent);
  if (fails == kNever) return kNever;
  return parts_.setup.availability->next_up(miner, fails);
}

bool InFlightWork::can_afford(MinerIndex miner) const {
  auto& privacy = parts_.differential_privacy;
  if (!privacy) return true;
  // The coordinator's noise hides a whole miner once in each round, so keep_budget ends such a run in time.
  const bool costs_each = privacy->config().protects_single_updates() || privacy->config().unit == privacy::Unit::record;
  return !costs_each || privacy->releases().ordered_updates(miner) < affordable_;
}

void InFlightWork::charge_updates_under_way(VirtualTime now) {
  auto& privacy = parts_.differential_privacy;
  if (!privacy) return;
  for (MinerIndex miner = 0; miner < miners_.size(); ++miner) {
    const Assignment& own = of(miner);
    const bool has_left = own.open.times.done <= std::min(now, own.due);
    if (own.tag != 0 && has_left) privacy->releases().send_update(miner);
  }
}

std::optional<ShardRange> InFlightWork::take_owed_work(MinerIndex miner) {
  const WorkPiece* const piece = owed_.give_to(miner);
  return piece != nullptr ? std::optional{piece->shards} : std::nullopt;
}

bool InFlightWork::may_check(MinerIndex miner, VirtualTime now) const {
  return miners_[miner].timeouts == 0 && parts_.presence.may_work(miner, now) && can_afford(miner);
}

void InFlightWork::update_responsive(MinerIndex miner) {
  if (owed_.has_copies()) responsive_.set(miner, miners_[miner].timeouts == 0 ? 1 : 0);
}

std::vector<MinerIndex> InFlightWork::draw_checkers(const WorkTurns& turns, VirtualTime now) {
  return owed_.draw_checkers({.working = turns.planned_miners(),
                              .is_working = [&](MinerIndex miner) { return turns.is_planned(miner); },
                              .responsive = responsive_,
                              .may_check = [&](MinerIndex miner) { return may_check(miner, now); }});
}

void InFlightWork::send(MinerIndex miner, const Assignment& assignment) {
  Miner& own = miners_[miner];
  // A real thread may still work on an assignment that was given up, and read its steps.
  const bool may_compute = parts_.setup.real_time != nullptr && own.assignment.reached != kNever &&
                           own.assignment.open.times.done == kNever;
  if (steps_.is_outdated(miner) && !may_compute) {
    pending_.compute_all({});
    steps_.update(miner);
  }
  own.assignment = assignment;
  if (std::exchange(own.is_idle, false)) ++busy_;
  const WorkPiece* const piece = owed_.of(miner);
  const bool is_known = piece != nullptr && !piece->copies.empty() && parts_.population.behavior(miner).is_honest();
  own.update = is_known ? UpdateHandle{} : pending_.order(miner, assignment.shards);
}

VirtualTime InFlightWork::work(MinerIndex miner, VirtualTime now) {
  Assignment& own = miners_[miner].assignment;
  own.reached = now;
  const AssignedWork assigned = parts_.miner(miner).assignment(own.shards, parts_.population.work_share(miner));
  own.open = parts_.miner(miner).work(assigned, miners_[miner].computed + 1,
                                      {.sent = own.sent, .begins = now});
  const VirtualTime done = own.open.times.done;
  if (done != kNever) ++miners_[miner].computed;
  const VirtualTime departure = std::max(now, done);
  if (done >= own.due || parts_.faults.fails_at(miner, own.sent) < departure) return kNever;
  if (config_.grace_s > 0) {
    finishing_.erase({own.departs, miner});  // The assignment may have arrived twice.
    finishing_.emplace(departure, miner);
    own.departs = departure;
  }
  return departure;
}

EndedAssignment InFlightWork::end_assignment(Wait wait) {
  const MinerIndex miner = wait.node;
  Assignment& own = miners_[miner].assignment;
  wait.tag = std::exchange(own.tag, 0U);
  if (own.departs != kNever) finishing_.erase({std::exchange(own.departs, kNever), miner});
  wait.sent = own.sent;
  const bool is_owed = owed_.of(miner) != nullptr;
  const UsualWork usual{.shards = is_owed ? ShardRange{.count = parts_.assigner.shards()[miner]} : own.shards,
                        .round = miners_[miner].computed + (own.open.times.done == kNever ? 1 : 0),
                        .share = parts_.population.work_share(miner),
                        .from = own.sent};
  EndedAssignment ended = parts_.judge.decide(own.open, wait, usual);
  ended.record.shards = own.shards;
  if (auto& privacy = parts_.differential_privacy) {
    const bool has_left = ended.record.arrived != kNever || ended.record.done != kNever;
    if (has_left) privacy->releases().send_update(miner);
    privacy->releases().end_order(miner);
  }
  return ended;
}

WorkOutcome InFlightWork::take(MinerIndex miner, VirtualTime now) {
  Miner& own = miners_[miner];
  WorkPiece piece = owed_.take_from(miner, own.assignment.shards, own.assignment.tag);
  EndedAssignment ended = end_assignment({.node = miner, .arrived = now, .ended = now});
  WorkOutcome& outcome = ended.record.outcome;
  if (parts_.presence.is_admitted(miner)) {
    consecutive_timeouts_ = 0;
    own.timeouts = own.unexplained_timeouts = own.doublings = 0;
    update_responsive(miner);
    if (round_.finished - own.assignment.finished_rounds > config_.max_staleness.value_or(UINT64_MAX))
      outcome = WorkOutcome::late;
  } else {
    outcome = WorkOutcome::rejected;  // It was admitted when it got the assignment.
  }
  if (outcome == WorkOutcome::counted && !owed_.is_used()) {  // No other miner will need the piece.
    ended_.push_back(ended);
    arrived_.push_back({miner, piece.shards, round_.finished - own.assignment.finished_rounds, std::move(own.update)});
    return outcome;
  }
  if (outcome == WorkOutcome::counted) {
    if (piece.copies.empty()) piece.finished_rounds = own.assignment.finished_rounds;
    piece.copies.push_back({ended, std::exchange(own.update, {})});
  } else {
    ended_.push_back(ended);
  }
  // The own work of a miner that is no longer admitted is neither repeated nor lost: the next plan divides it anew.
  if (outcome != WorkOutcome::rejected || piece.asked.size() > 1) pass_on(std::move(piece));
  return outcome;
}

void InFlightWork::pass_on(WorkPiece piece) {
  std::optional<WorkPiece> closed = owed_.pass_on(std::move(piece));
  if (!closed) return;
  if (closed->copies.empty()) {
    round_.record.metrics.add(kLostShards, closed->shards.count);
    parts_.book.lost_work().give_up(closed->shards);
    return;
  }
  if (owed_.has_copies()) gathered_.push_back({closed->copies.size(), closed->draw});
  for (WorkPiece::Copy& copy : closed->copies) {
    ended_.push_back(copy.ended);
    arrived_.push_back(
        {copy.ended.record.miner, closed->shards, round_.finished - closed->finished_rounds, std::move(copy.update)});
  }
}

void InFlightWork::complete_updates(const BlockRunner& runner) {
  pending_.compute_all(runner);
  for (; weighed_ < arrived_.size(); ++weighed_) {
    const Arrived& arrived = arrived_[weighed_];
    if (!arrived.update) continue;
    const double factor = config_.mixing * staleness_->weight(arrived.staleness);
    for (double& number : arrived.update->values) number *= factor;
    for (double& number : arrived.update->true_values) number *= factor;
  }
}

bool InFlightWork::is_gone(MinerIndex miner, VirtualTime now) const {
  const bool has_assignment = of(miner).tag != 0;
  if (!has_assignment && !parts_.presence.is_admitted(miner)) return true;
  return parts_.faults.blocked_until(miner, has_assignment ? of(miner).sent : now) == kNever;
}

bool InFlightWork::all_are_gone(VirtualTime now) {
  for (std::size_t tried = 0; tried < miners_.size(); ++tried) {
    if (!is_gone(survivor_, now)) return false;
    survivor_ = (survivor_ + 1) % parts_.population.size();
  }
  return true;
}

std::string InFlightWork::time_out(MinerIndex miner, VirtualTime now) {
  constexpr std::uint8_t kMostCounted = 64;  // Even a nanosecond has then doubled beyond the longest limit.
  const std::uint64_t tag = of(miner).tag;
  const EndedAssignment ended = end_assignment({.node = miner, .ended = now});
  pass_on(owed_.take_from(miner, of(miner).shards, tag));
  const VirtualTime sent = ended_.emplace_back(ended).record.sent;
  Miner& own = miners_[miner];
  if (parts_.presence.given_up_at(miner, sent) <= now) {  // It has said goodbye, and no time limit has passed.
    own.doublings = 0;
    return {};
  }
  const VirtualTime back = parts_.faults.blocked_until(miner, sent);
  if (back == kNever && !is_complete() && all_are_gone(now))
    return "no miner can work any more: all are down or cut off for good";
  const bool has_returned = first_return(miner, sent) <= now;
  if (has_returned) {
    own.doublings = 0;
  } else if (own.doublings < kMostCounted) {
    ++own.doublings;
  }
  // An outage counts once, at its end, so that a run also ends if its miners are never up for long enough.
  const bool is_explained = back > sent && back != kNever && !has_returned;
  if (own.timeouts < kMostCounted) ++own.timeouts;
  update_responsive(miner);
  if (!is_explained && own.unexplained_timeouts < kMostCounted) ++own.unexplained_timeouts;
  if (++consecutive_timeouts_ < kMaxTimeouts * busy_ || own.timeouts < kMaxTimeouts) return {};
  // If a bound or a return has kept the retries short, their number does not show that all outages are over.
  const auto has_hope = [](const Miner& one) { return !one.is_idle && one.unexplained_timeouts < kMaxTimeouts; };
  const bool were_short = config_.longest_retry_s || own.doublings < kMaxTimeouts;
  if (were_short && std::ranges::any_of(miners_, has_hope)) {
    consecutive_timeouts_ = 0;
    return {};
  }
  return fmt::format(
      "the last {} assignments have all timed out: either no miner can work any more, or {} is too short",
      consecutive_timeouts_, config_.longest_retry_s ? "/protocol/asynchronous/longest_retry" : "/protocol/deadline");
}

void InFlightWork::add_to_path(MinerIndex miner, VirtualTime arrived, VirtualTime now) const {
  const Assignment& own = of(miner);
  const VirtualTime departure = std::max(own.reached, own.open.times.done);
  parts_.path.add_assignment({.miner = miner,
                              .has_arrived = arrived != kNever,
                              .holds_author = owed_.holds_author(miner),
                              .tag = own.tag,
                              .shards = own.shards,
                              .bytes = parts_.workload.assignment_bytes(own.shards),
                              .response_bytes = parts_.workload.update_message_bytes(),
                              .sent = own.sent,
                              .reached = own.reached,
                              .done = departure,
                              .returned = arrived,
                              .ended = now});
}

void InFlightWork::make_idle(MinerIndex miner) {
  miners_[miner].update = {};
  if (!std::exchange(miners_[miner].is_idle, true)) --busy_;
}

void InFlightWork::enter_ended(RoundState& round) {
  round.accepted_work.resize(parts_.population.size());
  for (const EndedAssignment& ended : ended_) {
    ended.enter(parts_.book, round, {&ended.record.shards, 1});
    if (parts_.downtime) parts_.downtime->set_silent(ended.record.miner, ended.record.is_missed);
  }
  ended_.clear();
}

void InFlightWork::end_run(RoundState& round, VirtualTime now) {
  for (MinerIndex miner = 0; miner < miners_.size(); ++miner) {
    if (of(miner).tag == 0) continue;
    AssignmentRecord& record = ended_.emplace_back(end_assignment({.node = miner, .ended = now})).record;
    record.outcome = WorkOutcome::not_needed;
    record.is_missed = false;
    enter_ended(round);
  }
  for (const WorkPiece::Copy* copy : owed_.held_copies())
    ended_.emplace_back(copy->ended).record.outcome = WorkOutcome::not_needed;
  enter_ended(round);
  parts_.book.close(round.finished);
}

void InFlightWork::gather_state() {
  complete_updates({});
  ranks_.ranks().share(
      [&](std::size_t rank, Archive& archive) {
        const auto share = [&](MinerIndex miner, const UpdateHandle& update) {
          if (update && ranks_.of(rank).contains(miner)) archive(update->values);
        };
        for (MinerIndex miner = 0; miner < miners_.size(); ++miner) share(miner, miners_[miner].update);
        for (const Arrived& arrived : arrived_) share(arrived.miner, arrived.update);
        for (const WorkPiece::Copy* copy : owed_.held_copies()) share(copy->ended.record.miner, copy->update);
      },
      ShareWith::first_rank);
}

void InFlightWork::serialize(Archive& archive) {
  if (archive.reads()) pending_.forget();
  archive(miners_, arrived_, ended_, busy_, consecutive_timeouts_, steps_);
  if (owed_.is_used()) archive(owed_, gathered_);
  if (!archive.reads()) return;
  weighed_ = arrived_.size();
  finishing_.clear();
  for (MinerIndex miner = 0; miner < miners_.size(); ++miner) {
    if (of(miner).departs != kNever) finishing_.emplace(of(miner).departs, miner);
    update_responsive(miner);
  }
}

void InFlightWork::fill(RoundState& round, const BlockRunner& runner) {
  complete_updates(runner);
  enter_ended(round);
  std::vector<KeyedIndex> order(arrived_.size());
  for (std::uint32_t index = 0; index < order.size(); ++index) order[index] = {arrived_[index].miner, index};
  radix_sort(order);
  std::vector<std::size_t> places(order.size());
  round.plan.clear();
  round.updates.resize(arrived_.size());
  double mean = 0, most = 0;
  for (const KeyedIndex& next : order) {
    const std::size_t index = next.index;
    const Arrived& arrived = arrived_[index];
    if (round.plan.size() > 0 && round.plan.miner.back() == arrived.miner) round.one_update_per_miner = false;
    places[index] = round.plan.size();
    if (arrived.update) round.updates.set(round.plan.size(), arrived.update->values);
    const auto samples = arrived.update ? arrived.update->reported_samples : std::nullopt;
    round.plan.add(arrived.miner, arrived.shards, parts_.assigner.weight_of(arrived.miner, arrived.shards, samples));
    mean += static_cast<double>(arrived.staleness) / static_cast<double>(arrived_.size());
    most = std::max(most, static_cast<double>(arrived.staleness));
  }
  round.updates.complete(round.plan);
  if (parts_.setup.verification != nullptr) fill_true_updates(round, places);
  if (!round.one_update_per_miner) limit_private_weights(round.plan);
  round.record.metrics.set(kResults, arrived_.size());
  round.record.metrics.set(kStalenessMean, mean);
  round.record.metrics.set(kStalenessMost, most);
  arrived_.clear();
  gathered_.clear();
  weighed_ = 0;
}

// The noise of a sum fits one update of each miner, so several updates of a miner share the weight of one.
void InFlightWork::limit_private_weights(WorkPlan& plan) const {
  auto& privacy = parts_.differential_privacy;
  if (!privacy || privacy->config().protects_single_updates()) return;
  for (std::size_t update = 0; update < plan.size(); ++update) {
    const MinerIndex miner = plan.miner[update];
    if (parts_.setup.aggregation_weight_source == aggregation::WeightSource::samples)
      plan.weight[update] /= static_cast<double>(std::ranges::equal_range(plan.miner, miner).size());
    if (update > 0 && plan.miner[update - 1] == miner && privacy->config().unit == privacy::Unit::record)
      privacy->releases().count_further_draw(miner);
  }
}

void InFlightWork::fill_true_updates(RoundState& round, std::span<const std::size_t> places) const {
  round.true_updates = Matrix{arrived_.size(), parts_.workload.update_size()};
  round.gathered.clear();
  for (std::size_t first = 0, end = 0, piece = 0; first < arrived_.size(); first = end, ++piece) {
    end = first + (gathered_.empty() ? 1 : gathered_[piece].copies);
    const auto copies = places.subspan(first, end - first);
    if (!gathered_.empty()) round.gathered.push_back({{copies.begin(), copies.end()}, gathered_[piece].draw});
    if (!arrived_[first].update) continue;
    std::span<const double> truth = arrived_[first].update->true_values;
    if (truth.empty()) truth = round.updates.row(places[first]);
    for (std::size_t copy = first; copy < end; ++copy) {
      std::ranges::copy(truth, round.true_updates.row(places[copy]).begin());
      if (!arrived_[copy].update) std::ranges::copy(truth, round.updates.row(places[copy]).begin());
    }
  }
}

}  // namespace stakemine::protocol
