// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/judge_leader.hpp"

#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> JudgeLeader::begin(RoundState& round, engine::Context& context) {
  const LedRound& led = leadership_.round;
  const VirtualTime now = context.now();
  if (parts_.payroll.ends_epoch(round.number - 1)) leadership_.void_in_epoch = 0;
  if (led.is_committed) {
    parts_.workload.accept(led.accepted);
    if (led.is_forged) parts_.book.useful().discard_round();
    count_commit();
    return std::nullopt;
  }
  round.last_refusal = led.leader ? "the validators did not commit the aggregate" : "no validator could lead";
  if (std::ranges::count(led.opinions, Opinion::objects) > 0) {
    round.last_refusal = "the validators rejected a forged aggregate";
    ++leadership_.totals.forgeries_rejected;
    leadership_.term_leader = led.successor;
    round.offences.push_back({.kind = RoundOffence::Kind::forgery, .holder = parts_.population.size() + *led.leader});
  }
  if (led.fails <= now) {
    round.last_refusal = "the leader failed";
    ++leadership_.totals.timeouts;
    leadership_.term_leader = led.successor;
    if (now < leadership_.given_up_at())
      return Request{.timeout = leadership_.given_up_at() - now, .waits_for = WaitKind::timeout};
  }
  make_void(round, now);
  return std::nullopt;
}

std::optional<Request> JudgeLeader::on_responses(RoundState& round, const engine::Responses&,
                                                 engine::Context& context) {
  make_void(round, context.now());
  return std::nullopt;
}

void JudgeLeader::count_commit() {
  const LedRound& led = leadership_.round;
  leadership_.totals.extra_s += seconds(led.extra);
  if (led.is_forged) ++leadership_.totals.forgeries_committed;
  for (std::size_t validator = 0; validator < led.opinions.size(); ++validator)
    if (led.opinions[validator] == Opinion::none) leadership_.is_behind[validator] = 1;
}

// Only the leader has seen what the miners did. All validators have seen the offences of validators, so these stay.
void JudgeLeader::undo_leaders_work(RoundState& round) {
  const CommittedState& committed = leadership_.committed;
  parts_.book.lose_round(round);
  parts_.book.count_destroyed(parts_.book.surviving_s() - committed.surviving_s);
  parts_.aggregator.restore(committed.rule_memory);
  parts_.downtime = committed.downtime;
  parts_.tally.accepted_flops() = committed.accepted_flops;
  round.checks_passed = committed.checks_passed;
  if (!round.checks_passed.empty())
    for (const MinerIndex miner : round.new_identities) round.checks_passed[miner] = 0;
  if (parts_.reputations) {
    Archive saved{std::string_view{committed.reputations}};
    saved(*parts_.reputations);
    parts_.reputations->observe({}, round.new_identities);  // A miner keeps the new identity that it has taken.
  }
  std::erase_if(round.offences, [this](const RoundOffence& one) { return one.holder < parts_.population.size(); });
  round.aggregate = {};
}

void JudgeLeader::make_void(RoundState& round, VirtualTime now) {
  ++leadership_.totals.void_rounds;
  ++leadership_.void_in_epoch;
  leadership_.totals.extra_s += seconds(now - round.began);
  undo_leaders_work(round);
  if (parts_.clocks) (void)parts_.clocks->finish(round.number, {}, now);  // Miners that worked ahead begin anew.
  MetricRow& metrics = round.record.metrics;
  metrics.set(kLostShards, metrics[kShards].value_or(0));
  if (parts_.workload.update_size() > 0) metrics.set(kUpdated, 0);
}

}  // namespace stakemine::protocol
