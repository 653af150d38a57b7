// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/secure_aggregation.hpp"

#include "core/byte_count.hpp"
#include "protocol/exchange/masked_sum.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_outcome.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::protocol {
namespace {

const MetricId kGivenUp{"given_up"};

}  // namespace

StageSteps SecureAggregation::run(RoundState& round) {
  begin_round(round);
  const std::optional<privacy::AggregationPlan> plan = config_.plan(asked_.size());
  if (!plan) {
    give_up(round, fmt::format("{} miners are too few for secure aggregation", asked_.size()), now());
    const std::optional<Duration> pause = wait_for_absent_miners();
    if (pause) co_await wait(*pause, WaitKind::queue);
    co_return;
  }

  plan_ = *plan;
  while (phase_ < privacy::kAggregationPhases) {
    ++phase_;
    const engine::Responses responses = co_await send(begin_phase(round, now()));
    end_phase(round, responses);
    if (phase_ < privacy::kAggregationPhases && present_.size() < plan_.at_least) {
      give_up(round,
              fmt::format("{} of {} miners dropped out of secure aggregation, which allows {}",
                          asked_.size() - present_.size(), asked_.size(), asked_.size() - plan_.at_least),
              now());
      co_return;
    }
  }

  // The coordinator removes the masks.
  const std::vector<std::uint8_t> answered = answers_of_ring();
  if (!privacy::can_unmask(answered, plan_)) {
    count_missing_noise(parts_, round, plan_.noise_shares);  // Late answers can still unmask the sum.
    give_up(round, "too few neighbours of a miner answered the last phase of secure aggregation", now());
    co_return;
  }
  const Duration busy = duration_from_seconds(
      privacy::unmasking_s(answered, plan_.neighbors, config_.speed(), parts_.workload.update_message_bytes()));
  if (busy == Duration{0}) co_return;
  const VirtualTime began = now();
  co_await wait(busy, WaitKind::coordinator);
  totals_.phases.back().seconds += seconds(now() - began);
}

void SecureAggregation::begin_round(RoundState& round) {
  parts_.exchange.begin_round(round);
  phase_ = 0;
  asked_ = round.plan.miner;
  answered_.assign(asked_.size(), 0);
  present_.resize(asked_.size());
  std::iota(present_.begin(), present_.end(), std::size_t{0});
  for (std::size_t update = 0; update < round.plan.size(); ++update)
    parts_.tally.count_assigned(round.plan.miner[update], round.plan.shards[update].count);
  round.record.metrics.set(kGivenUp, 0);
  round.combine = [this](RoundState& state, const aggregation::Updates& updates) {
    MaskedSum sum = add_masked_updates(parts_, state, plan_.noise_shares, updates.runner);
    totals_.grid_step_per_noise = std::max(totals_.grid_step_per_noise, sum.grid_step_per_noise);
    return std::move(sum.mean);
  };
}

// Without a wait, all further rounds would be given up at this moment, before any miner can come back.
std::optional<Duration> SecureAggregation::wait_for_absent_miners() const {
  const Attendance& attendance = parts_.presence.attendance();
  if (attendance.some_have_left && parts_.setup.protocol.deadline_s) return parts_.setup.protocol.deadline();
  if (attendance.first_return == kNever) return std::nullopt;
  return attendance.first_return - now();
}

// Miners that a quorum cuts off are drop-outs, so the wait lasts at least until the masks can be removed.
Request SecureAggregation::wait_for_updates() const {
  const ProtocolConfig& rules = parts_.setup.protocol;
  const std::uint64_t required = std::max(plan_.at_least, rules.required_responses(asked_.size()));
  if (required >= present_.size()) return {.timeout = rules.deadline()};
  return {.timeout = rules.deadline(),
          .required = required,
          .tie_seed = parts_.tie_seed(RunParts::Tie::arrival, parts_.exchange.last_tag())};
}

Request SecureAggregation::begin_phase(RoundState& round, VirtualTime now) {
  phase_began_ = now;
  const bool sends_model = phase_ == privacy::kUpdatePhase;
  const privacy::PhaseBytes bytes =
      privacy::phase_bytes(phase_, plan_.neighbors, parts_.workload.update_message_bytes());
  round.assignments.restart(0);
  for (std::size_t update = 0; update < round.plan.size(); ++update)
    round.assignments.add(
        round.plan.miner[update],
        bytes.to_miner + (sends_model ? parts_.workload.assignment_bytes(round.plan.shards[update]) : 0));
  const auto deadline = parts_.setup.protocol.deadline();
  times_.assign(round.plan.size(), {});
  response_bytes_ = bytes.to_coordinator;
  if (sends_model) return parts_.exchange.request(round, WorkExchange::Reason::round, wait_for_updates(), now);
  ++round.record.requests;
  return {.targets = round.assignments.actor,
          .bytes = round.assignments.bytes,
          .response_bytes = {&response_bytes_, 1},
          .timeout = deadline,
          .tag = parts_.exchange.next_tag()};
}

std::optional<Duration> SecureAggregation::respond(RoundState& round, std::size_t target, VirtualTime now) {
  Duration training{};
  if (phase_ == privacy::kUpdatePhase) {
    const auto busy = parts_.recipient(round, target).respond(round, parts_.exchange.current(), target, now);
    if (!busy) return std::nullopt;
    training = *busy;
  }
  const double seconds = config_.speed().miner_s(phase_, plan_.neighbors, parts_.workload.update_message_bytes());
  times_[target] =
      parts_.faults.work(round.plan.miner[target], phase_began_, later(now, training), duration_from_seconds(seconds));
  return busy_time(times_[target], now);
}

void SecureAggregation::end_phase(RoundState& round, const engine::Responses& responses) {
  record_phase(round, responses, now());
  if (phase_ == privacy::kUpdatePhase) {
    parts_.exchange.on_responses(round, responses, context());
  } else {
    round.record.metrics.add(kLateMessages, responses.cancelled);
  }
  keep_present(round, responses, now());
  if (phase_ == 1) form_ring(round.number);
}

void SecureAggregation::record_phase(const RoundState& round, const engine::Responses& responses, VirtualTime now) {
  PhaseTotals& totals = totals_.phases[phase_ - 1U];
  totals.seconds += seconds(now - phase_began_);
  const auto& sent = round.assignments.bytes;
  totals.bytes_to_miners += std::reduce(sent.begin(), sent.end(), std::uint64_t{0});
  totals.bytes_to_miners += byte_count(responses.cut.repeated_bytes);
  totals.bytes_to_miners -= std::min(totals.bytes_to_miners, byte_count(responses.cut.unsent_bytes));
  totals.bytes_to_coordinator += response_bytes_ * responses.count + byte_count(responses.cut.partial_bytes);
}

void SecureAggregation::enter_unstarted(RoundState& round, std::size_t update, AssignmentRecord record) {
  record.miner = round.plan.miner[update];
  record.shards = round.plan.shards[update];
  record.began = record.done = kNever;
  parts_.book.enter(round, record);
}

void SecureAggregation::keep_present(RoundState& round, const engine::Responses& responses, VirtualTime now) {
  Wait wait = Wait::of(round.request, round.request_sent, now);
  std::vector<std::size_t> kept;
  for (std::size_t target = 0; target < responses.arrivals.size(); ++target) {
    if (responses.arrivals[target] == kNever) {
      wait.node = round.plan.miner[target];
      wait.times = times_[target];
      if (phase_ < privacy::kUpdatePhase) enter_unstarted(round, target, parts_.faults.judge(wait));
      continue;
    }
    answered_[present_[target]] = phase_;
    kept.push_back(target);
  }
  // Whoever sent its update and misses the last phase still has it in the sum.
  if (kept.size() == present_.size() || phase_ == privacy::kAggregationPhases) return;
  keep_updates(round.plan, round.updates, kept);
  for (std::size_t to = 0; to < kept.size(); ++to) present_[to] = present_[kept[to]];
  present_.resize(kept.size());
}

void SecureAggregation::form_ring(Round round) {
  ring_ = present_;
  KeyedRandom random{parts_.setup.seed, Purpose::aggregation_ring, 0, round};
  shuffle(std::span{ring_}, random);
  if (!ring_.empty()) plan_.neighbors = std::min<std::uint64_t>(plan_.neighbors, ring_.size() - 1);
}

std::vector<std::uint8_t> SecureAggregation::answers_of_ring() const {
  std::vector<std::uint8_t> answered;
  for (const std::size_t member : ring_) answered.push_back(answered_[member]);
  return answered;
}

void SecureAggregation::give_up(RoundState& round, std::string reason, VirtualTime now) {
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    if (phase_ < privacy::kUpdatePhase) {
      enter_unstarted(round, update, {.sent = now, .ended = now, .outcome = WorkOutcome::lost});
    } else {
      parts_.tally.count_destroyed(round, update, parts_.exchange.held());
      parts_.book.revise(round, update, {.outcome = WorkOutcome::lost, .ended = now});
    }
  }
  keep_updates(round.plan, round.updates, {});
  round.refusal = std::move(reason);
  if (parts_.leadership && !parts_.leadership->round.has_leader_at(now)) return;  // No miner has dropped out.
  round.record.metrics.set(kGivenUp, 1);
  ++totals_.rounds_given_up;
  if (totals_.given_up.size() == SecureAggregationOutcome::kMostRounds) return;
  GivenUpRound& given_up = totals_.given_up.emplace_back(GivenUpRound{.round = round.number, .missing = {}});
  for (std::size_t i = 0; i < asked_.size() && given_up.missing.size() < GivenUpRound::kMostMissing; ++i)
    if (answered_[i] < phase_) given_up.missing.push_back(asked_[i]);
}

void SecureAggregation::serialize(Archive& archive) {
  archive(totals_);
  if (parts_.setup.privacy->grid_bits > 0) archive(totals_.grid_step_per_noise);
}

void SecureAggregation::report(const RoundState&, RunOutcome& outcome) const {
  outcome.secure_aggregation = totals_;
}

}  // namespace stakemine::protocol
