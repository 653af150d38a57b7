// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/elect_leader.hpp"

#include "stakemine/network/network_model.hpp"

#include "protocol/live/real_time.hpp"
#include "protocol/stake_lottery.hpp"

#include <algorithm>
#include <numeric>

namespace stakemine::protocol {

ElectLeader::ElectLeader(RunParts& parts)
    : parts_(parts),
      leadership_(parts.leadership.value()),
      transfer_(parts),
      rotation_(parts.setup.validators->size()),
      retries_(rotation_) {}

StageSteps ElectLeader::run(RoundState& round) {
  begin_round(round);
  // If no validator has stake, none can lead. Wait for a single timeout, after which the round ends without work.
  if (std::ranges::max(stakes_) == 0) {
    co_await wait(leadership_.timeout, WaitKind::votes);
    ++leadership_.totals.timeouts;
    give_up(round);
    co_return;
  }

  name_first_candidate();
  while (attempts_left_ > 0) {
    untried_[candidate_] = 0;
    if (!is_candidate_available()) {
      co_await wait(leadership_.timeout, WaitKind::timeout);
    } else if (leadership_.is_behind[candidate_] == 0) {
      take_office(round, now());
      co_return;
    } else {
      // A candidate that has missed a commit must first download the current model.
      const Request request = transfer_.begin({{.validator = candidate_, .bytes = transfer_.state_bytes()}}, now());
      const engine::Responses responses = co_await send(request);
      const ValidatorTransfer::Delivery download = transfer_.end(responses, now()).front();
      if (download.is_done) {
        leadership_.is_behind[candidate_] = 0;
        continue;
      }
      // A lost message has cost the timeout already.
      if (!download.is_lost) co_await wait(leadership_.timeout, WaitKind::timeout);
    }

    ++leadership_.totals.timeouts;
    --attempts_left_;
    // The first round of a term takes the rotation's next turn. A later round draws another validator by stake.
    if (attempts_left_ > 0) candidate_ = begins_term() ? retries_.next(stakes_) : next_other(round.number);
  }
  give_up(round);
}

void ElectLeader::begin_round(const RoundState& round) {
  leadership_.round = {};
  save_committed_state(round);
  parts_.faults.let_leader_fail_at(kNever);
  stakes_ = parts_.voting_stakes(round);
  untried_ = stakes_;
  candidate_ = leadership_.term_leader;
}

void ElectLeader::name_first_candidate() {
  const bool needs_new_term = rounds_left_ == 0 || stakes_[leadership_.term_leader] == 0;
  if (needs_new_term) {
    leadership_.term_leader = rotation_.next(stakes_);
    rounds_left_ = leadership_.options.term;
  }
  --rounds_left_;
  retries_ = rotation_;  // Retries advance a copy, so that they do not change later turns.
  candidate_ = leadership_.term_leader;
  attempts_left_ = parts_.setup.consensus->vote_options()->attempts;
}

void ElectLeader::save_committed_state(const RoundState& round) {
  Archive reputations;
  if (parts_.reputations) reputations(*parts_.reputations);
  leadership_.committed = {.rule_memory = parts_.aggregator.memory(),
                           .downtime = parts_.downtime,
                           .accepted_flops = parts_.tally.accepted_flops(),
                           .surviving_s = parts_.book.surviving_s(),
                           .reputations = std::move(reputations).bytes(),
                           .checks_passed = round.checks_passed};
}

bool ElectLeader::is_candidate_available() {
  const bool is_silent =
      parts_.setup.validators->group_of(candidate_).rater->voting() == consensus::VotingBehavior::silent;
  return !is_silent && transfer_.is_up(candidate_, now());
}

void ElectLeader::give_up(RoundState& round) {
  const bool term_goes_on = rounds_left_ > 0;
  if (term_goes_on) leadership_.term_leader = next_other(round.number);
  leave_without_work(round);
}

std::uint32_t ElectLeader::next_other(Round round) {
  const bool has_tried_all = std::ranges::max(untried_) == 0;
  if (has_tried_all) untried_ = stakes_;
  untried_[candidate_] = 0;
  const bool has_other = std::ranges::max(untried_) > 0;
  if (!has_other) return candidate_;

  if (begins_term()) return retries_.next(untried_);

  // Draw by stake in the later rounds of a term. The rotation would name the same successors in each of them, so two
  // faulty ones would pass the leadership back and forth.
  std::vector<std::uint32_t> validators(untried_.size());
  std::iota(validators.begin(), validators.end(), 0U);
  // Put `attempts_left_` into the random key, so that each attempt of the round gets a new draw.
  KeyedRandom random{parts_.setup.seed, Purpose::next_leader, attempts_left_, round};
  const StakeLottery lottery{validators, untried_};
  return lottery.draw(/*excluded=*/{}, random).value_or(candidate_);
}

void ElectLeader::take_office(RoundState& round, VirtualTime now) {
  static const MetricId kLeaderColumn{"leader"};
  LedRound& led = leadership_.round;
  led.leader = candidate_;
  leadership_.term_leader = candidate_;
  // Choose who finishes the term if this leader fails. The term's last round needs no successor.
  led.successor = rounds_left_ > 0 ? next_other(round.number) : candidate_;

  // Find the time at which the leader fails.
  const std::uint32_t node = parts_.population.size() + candidate_;  // Validators are numbered after the miners.
  led.fails = parts_.faults.fails_at(node, now);
  if (network::MessageFaults* const messages = parts_.setup.messages) {
    messages->follow_leader(node, parts_.setup.availability);
    // Count a long pause or partition as a failure too, because nobody can tell it from a crash.
    const network::Outage long_outage = messages->leader_outage(now, leadership_.timeout);
    led.fails = std::min(led.fails, long_outage.from);
  }

  if (leadership_.options.link == consensus::LeaderLink::own) use_own_link(node);
  led.extra = now - round.began;  // Finding a leader is extra time, which a trusted coordinator would not need.

  // Keep the previous round's aggregate, which `round` still holds, for a dishonest leader. Its forgery may use it.
  const bool is_dishonest_leader = parts_.setup.validators->group_of(candidate_).as_leader.has_value();
  if (is_dishonest_leader) led.last_aggregate = round.aggregate.result;
  parts_.faults.let_leader_fail_at(led.fails);
  round.record.metrics.set(kLeaderColumn, candidate_);
}

void ElectLeader::use_own_link(std::uint32_t node) const {
  if (!parts_.setup.replace_hub) return;
  const Population& population = parts_.population;
  network::HubConfig hub;
  hub.bandwidth_bps = population.bandwidth_bps[node];
  if (!population.upload_bps.empty()) hub.upload_bps = population.upload_bps[node];
  parts_.setup.replace_hub(hub);
}

// Clears the plan, the updates and the aggregate of a round that has found no leader. The leader's stages are skipped,
// so the later stages would otherwise find the work of the previous round.
void ElectLeader::leave_without_work(RoundState& round) const {
  parts_.assigner.skip_quotas(round.number);
  round.plan.clear();
  round.updates.resize(0);
  round.aggregate = {};
  round.accepted_work.resize(parts_.population.size());
  // Still report the privacy budget that the earlier rounds have spent.
  if (parts_.differential_privacy)
    round.record.metrics.set(MetricId{"epsilon"}, parts_.differential_privacy->epsilon());
}

void ElectLeader::report(const RoundState& /*round*/, RunOutcome& outcome) const {
  outcome.leaders = leadership_.totals;
  // On real threads, convert the extra time to real seconds.
  if (const RealTime* const time = parts_.setup.real_time) outcome.leaders->extra_s *= time->factor();
}

}  // namespace stakemine::protocol
