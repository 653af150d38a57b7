// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/secure_aggregation.hpp"

#include "stakemine/core/tree_sum.hpp"
#include "stakemine/privacy/fixed_point.hpp"
#include "stakemine/protocol/round_state.hpp"
#include "stakemine/protocol/run_outcome.hpp"

#include "core/byte_count.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::protocol {
namespace {

const MetricId kGivenUp{"given_up"};

}  // namespace

std::optional<Request> SecureAggregation::begin(RoundState& round, engine::Context& context) {
  parts_.exchange.begin_round(round);
  phase_ = 0;
  asked_ = round.plan.miner;
  answered_.assign(asked_.size(), 0);
  present_.resize(asked_.size());
  std::iota(present_.begin(), present_.end(), std::size_t{0});
  for (std::size_t update = 0; update < round.plan.size(); ++update)
    parts_.exchange.count_assigned(round.plan.miner[update], round.plan.shards[update].count);
  round.record.metrics.set(kGivenUp, 0);
  if (const auto plan = config_.plan(asked_.size())) {
    plan_ = *plan;
    return begin_phase(1, round, context.now());
  }
  give_up(round, fmt::format("{} miners are too few for secure aggregation", asked_.size()), context.now());
  // Without a wait, all further rounds would be given up at this moment, before any miner can come back.
  const Attendance& attendance = parts_.presence.attendance();
  if (attendance.some_have_left && parts_.setup.protocol.deadline_s)
    return Request{.timeout = parts_.setup.protocol.deadline()};
  if (attendance.first_return != kNever) return Request{.timeout = attendance.first_return - context.now()};
  return finish(round);
}

Request SecureAggregation::begin_phase(std::uint8_t phase, RoundState& round, VirtualTime now) {
  phase_ = phase;
  phase_began_ = now;
  const bool sends_model = phase == privacy::kUpdatePhase;
  const privacy::PhaseBytes bytes =
      privacy::phase_bytes(phase, plan_.neighbors, parts_.workload.update_message_bytes());
  round.assignments.restart(0);
  for (std::size_t update = 0; update < round.plan.size(); ++update)
    round.assignments.add(
        round.plan.miner[update],
        bytes.to_miner + (sends_model ? parts_.workload.assignment_bytes(round.plan.shards[update]) : 0));
  const auto deadline = parts_.setup.protocol.deadline();
  times_.assign(round.plan.size(), {});
  response_bytes_ = bytes.to_coordinator;
  if (sends_model) return parts_.exchange.request(round, WorkExchange::Reason::round, {.timeout = deadline}, now);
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
    const auto busy = parts_.exchange.respond(round, target, now);
    if (!busy) return std::nullopt;
    training = *busy;
  }
  const double seconds = config_.speed().miner_s(phase_, plan_.neighbors, parts_.workload.update_message_bytes());
  times_[target] =
      parts_.faults.work(round.plan.miner[target], phase_began_, later(now, training), duration_from_seconds(seconds));
  return busy_time(times_[target], now);
}

std::optional<Request> SecureAggregation::on_responses(RoundState& round, const engine::Responses& responses,
                                                       engine::Context& context) {
  if (phase_ == 0) return finish(round);
  record_phase(round, responses, context.now());
  if (phase_ > privacy::kAggregationPhases) return finish(round);
  if (phase_ == privacy::kUpdatePhase) {
    parts_.exchange.on_responses(round, responses, context);
  } else {
    round.record.metrics.add(kLateMessages, responses.cancelled);
  }
  keep_present(round, responses, context.now());
  if (phase_ == 1) form_ring(round.number);
  if (phase_ == privacy::kAggregationPhases) return unmask(round, context);
  if (present_.size() >= plan_.at_least) return begin_phase(phase_ + 1, round, context.now());
  give_up(round,
          fmt::format("{} of {} miners dropped out of secure aggregation, which allows {}",
                      asked_.size() - present_.size(), asked_.size(), asked_.size() - plan_.at_least),
          context.now());
  return finish(round);
}

void SecureAggregation::record_phase(const RoundState& round, const engine::Responses& responses, VirtualTime now) {
  PhaseTotals& totals = totals_.phases[std::min(phase_, privacy::kAggregationPhases) - 1U];
  totals.seconds += seconds(now - phase_began_);
  phase_began_ = now;
  if (phase_ > privacy::kAggregationPhases) return;
  const auto& sent = round.assignments.bytes;
  totals.bytes_to_miners += std::reduce(sent.begin(), sent.end(), std::uint64_t{0});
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

std::optional<Request> SecureAggregation::unmask(RoundState& round, engine::Context& context) {
  std::vector<std::uint8_t> answered;
  for (const std::size_t member : ring_) answered.push_back(answered_[member]);
  if (!privacy::can_unmask(answered, plan_)) {
    give_up(round, "too few neighbours of a miner answered the last phase of secure aggregation", context.now());
    return finish(round);
  }
  const Duration busy = duration_from_seconds(
      privacy::unmasking_s(answered, plan_.neighbors, config_.speed(), parts_.workload.update_message_bytes()));
  ++phase_;
  if (busy.count() == 0) return finish(round);
  return Request{.timeout = busy};
}

void SecureAggregation::give_up(RoundState& round, std::string reason, VirtualTime now) {
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    if (phase_ < privacy::kUpdatePhase) {
      enter_unstarted(round, update, {.sent = now, .ended = now, .outcome = WorkOutcome::lost});
    } else {
      parts_.book.revise(round, update, {.outcome = WorkOutcome::lost, .ended = now});
    }
  }
  keep_updates(round.plan, round.updates, {});
  round.refusal = std::move(reason);
  round.record.metrics.set(kGivenUp, 1);
  ++totals_.rounds_given_up;
  if (totals_.given_up.size() == SecureAggregationOutcome::kMostRounds) return;
  GivenUpRound& given_up = totals_.given_up.emplace_back(GivenUpRound{.round = round.number, .missing = {}});
  for (std::size_t i = 0; i < asked_.size() && given_up.missing.size() < GivenUpRound::kMostMissing; ++i)
    if (answered_[i] < std::min(phase_, privacy::kAggregationPhases)) given_up.missing.push_back(asked_[i]);
}

std::optional<Request> SecureAggregation::finish(RoundState& round) {
  round.combine = [this](RoundState& state, const aggregation::Updates& updates) {
    return sum_updates(state, updates);
  };
  return std::nullopt;
}

aggregation::Aggregate SecureAggregation::sum_updates(RoundState& round, const aggregation::Updates& updates) const {
  DifferentialPrivacy& privacy = parts_.differential_privacy.value();
  privacy.read_weights();
  std::optional<Releases::SumNoise> shares;  // absent if the coordinator adds the noise later
  if (privacy.config().noise_by == privacy::NoiseBy::miners) shares = privacy.releases().make_sum(round.plan.miner);
  const std::size_t count = round.plan.size(), columns = parts_.workload.update_size();
  aggregation::Aggregate mean;
  const double weight = tree_sum(round.plan.weight);
  if (weight == 0) {
    mean.refusal = "the total weight of the updates is 0";
    return mean;
  }
  const double noise = shares ? privacy.noise() / std::sqrt(static_cast<double>(plan_.noise_shares)) : 0;
  const auto adds_noise = [&](MinerIndex miner) { return parts_.population.behavior(miner).is_honest(); };
  const auto added = static_cast<std::uint64_t>(std::ranges::count_if(round.plan.miner, adds_noise));
  if (noise > 0) privacy.count_noise_shares(round.plan.miner, added, plan_.noise_shares);
  constexpr double kMostDeviations = 12;
  double largest = kMostDeviations * noise * std::sqrt(static_cast<double>(count));
  for (const MinerIndex miner : round.plan.miner) largest += privacy.largest_term(miner);
  const bool is_wide = parts_.workload.update_message_bytes() / columns >= sizeof(std::uint64_t);
  const privacy::FixedPoint numbers{largest, count, is_wide ? 64U : 32U};

  const auto add = [&](std::size_t update, std::span<const double> values, std::span<std::uint64_t> sum) {
    const MinerIndex miner = round.plan.miner[update];
    std::optional<KeyedRandom> random;
    if (noise > 0 && adds_noise(miner)) random = shares->of_miner(miner);
    for (std::size_t i = 0; i < columns; ++i)
      sum[i] += numbers.encode(round.plan.weight[update] * values[i] + (random ? noise * random->normal() : 0));
  };
  for (const std::uint64_t sum : round.updates.sum_integers(round.plan, updates.runner, add))
    mean.result.push_back(numbers.decode(sum) / weight);
  parts_.workload.observe(round.plan.shards, mean.result);
  return mean;
}

void SecureAggregation::report(const RoundState&, RunOutcome& outcome) const {
  outcome.secure_aggregation = totals_;
}

}  // namespace stakemine::protocol
