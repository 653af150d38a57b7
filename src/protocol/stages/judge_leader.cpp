// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/judge_leader.hpp"

#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> JudgeLeader::begin(RoundState& round, engine::Context& context) {
  const LedRound& led = leadership_.round;
  const VirtualTime now = context.now();
  const bool begins_epoch = parts_.payroll.ends_epoch(round.number - 1);
  if (begins_epoch) leadership_.void_in_epoch = 0;

  if (led.is_committed) {
    parts_.workload.accept(led.accepted);
    if (led.is_forged) parts_.book.useful().discard_round();  // The miners' work has not reached the model.
    count_commit();
    return std::nullopt;
  }

  // The round is void. Record the cause, and replace a leader that was caught forging or has failed.
  round.last_refusal = led.leader ? "the validators did not commit the aggregate" : "no validator could lead";
  const bool is_forgery_caught = std::ranges::count(led.opinions, Opinion::objects) > 0;
  if (is_forgery_caught) {
    round.last_refusal = "the validators rejected a forged aggregate";
    ++leadership_.totals.forgeries_rejected;
    leadership_.term_leader = led.successor;
    const std::uint32_t leaders_account = parts_.population.size() + *led.leader;  // Validators follow the miners.
    round.offences.push_back({.kind = RoundOffence::Kind::forgery, .holder = leaders_account});
  }
  const bool has_leader_failed = led.fails <= now;
  if (has_leader_failed) {
    round.last_refusal = "the leader failed";
    ++leadership_.totals.timeouts;
    leadership_.term_leader = led.successor;
    // Wait until the others give the leader up. Then on_responses() makes the round void.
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

void JudgeLeader::undo_leaders_work(RoundState& round) {
  const CommittedState& committed = leadership_.committed;

  // Count the round's work as destroyed, and restore the aggregation rule's memory and the books.
  parts_.book.lose_round(round);
  const double work_of_round_s = parts_.book.surviving_s() - committed.surviving_s;
  parts_.book.count_destroyed(work_of_round_s);
  parts_.aggregator.restore(committed.rule_memory);
  parts_.downtime = committed.downtime;
  parts_.tally.accepted_flops() = committed.accepted_flops;

  // Restore the passed checks and the reputations. A miner that has taken a new identity in this round keeps it, so
  // apply that change again.
  round.checks_passed = committed.checks_passed;
  if (!round.checks_passed.empty())
    for (const MinerIndex miner : round.new_identities) round.checks_passed[miner] = 0;
  if (parts_.reputations) {
    Archive restore{std::string_view{committed.reputations}};
    restore(*parts_.reputations);
    // A miner takes a new identity after a failed check, so repeat that failure for these miners.
    parts_.reputations->observe(/*passed=*/{}, /*failed=*/round.new_identities);
  }

  // Drop the miners' offences, which only the leader has seen. A validator's offence stays: all have seen it.
  const auto is_by_miner = [this](const RoundOffence& offence) { return offence.holder < parts_.population.size(); };
  std::erase_if(round.offences, is_by_miner);
  round.aggregate = {};
}

void JudgeLeader::make_void(RoundState& round, VirtualTime now) {
  ++leadership_.totals.void_rounds;
  ++leadership_.void_in_epoch;
  leadership_.totals.extra_s += seconds(now - round.began);
  undo_leaders_work(round);
  // End the round on the miners' clocks with no update counted, so that miners that have worked ahead begin anew.
  if (parts_.clocks) (void)parts_.clocks->finish(round.number, {}, now);
  MetricRow& metrics = round.record.metrics;
  metrics.set(kLostShards, metrics[kShards].value_or(0));
  if (parts_.workload.update_size() > 0) metrics.set(kUpdated, 0);
}

}  // namespace stakemine::protocol
