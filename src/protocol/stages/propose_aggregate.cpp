// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/propose_aggregate.hpp"

#include "core/byte_count.hpp"
#include "protocol/checks/recomputation.hpp"
#include "protocol/leader/forge_aggregate.hpp"

#include <utility>

namespace stakemine::protocol {
namespace {

// Whether an incomplete delivery has carried the whole aggregate, which precedes the updates in the message.
bool has_carried_aggregate(const ValidatorTransfer::Delivery& delivery) {
  const auto bytes_before_updates = static_cast<double>(delivery.bytes - delivery.check_bytes);
  return delivery.carried_bytes > 0 && delivery.carried_bytes >= bytes_before_updates;
}

}  // namespace

StageSteps ProposeAggregate::run(RoundState& round) {
  if (!led_.has_leader_at(now())) co_return;

  // The leader counts as failed if it is blocked for a whole timeout. That happens if the hub is out of service, or if
  // one outage follows another.
  const std::uint32_t leader_node = parts_.population.size() + *led_.leader;
  const VirtualTime blocked_until = parts_.faults.blocked_until(leader_node, now());
  if (blocked_until >= later(now(), leadership_.timeout)) {
    led_.fails = now();
    co_return;
  }
  propose(round);
  if (blocked_until > now()) co_await wait(blocked_until - now(), WaitKind::votes);

  const consensus::QuorumOptions votes = *parts_.setup.consensus->vote_options();
  std::uint64_t attempts = 1;
  bool has_drawn_checks = votes_early();
  while (led_.has_leader_at(now())) {
    if (unsent_.empty() && has_drawn_checks) {
      // Nothing is left to send, so the opinions are final.
      led_.is_refuted = !has_quorum_without(Opinion::objects);
      led_.extra += now() - led_.proposed;  // A trusted coordinator would not have needed the time since the proposal.
      co_return;
    }
    if (unsent_.empty()) {  // The aggregate has been sent, and the updates for the checks follow.
      draw_checks(round);
      has_drawn_checks = true;
      continue;
    }

    const std::optional<network::Outage> outage = outage_of_leader();
    if (outage && outage->lasts(leadership_.timeout)) {
      led_.fails = now();
      co_return;
    }
    if (outage) {
      co_await wait(outage->until - now(), WaitKind::votes);
      continue;
    }

    const engine::Responses responses = co_await send(request_deliveries(round));
    take_deliveries(round, responses);
    if (needs_lost_deliveries() && attempts < votes.attempts) {
      ++attempts;
      co_await wait(duration_from_seconds(votes.timeout_s), WaitKind::votes);
    } else {
      unsent_.clear();
    }
  }
}

void ProposeAggregate::propose(RoundState& round) {
  led_.proposed = now();
  led_.is_forged = forge(round);
  led_.opinions.assign(validators_.size(), Opinion::none);
  led_.opinions[*led_.leader] = Opinion::approves;
  stakes_ = parts_.voting_stakes(round);
  list_deliveries(round, now());
  if (!votes_early()) return;

  // A forgery with numbers that are not finite needs no check.
  const bool is_obvious_forgery = led_.is_forged && !is_valid_update(round.aggregate.result);
  if (!is_obvious_forgery)
    for (Delivery& delivery : unsent_) draw_check(round, delivery);
  approvals_.emplace(stakes_);
  const bool has_quorum_alone = count_approval(*led_.leader);
  if (has_quorum_alone) unsent_.clear();
}

void ProposeAggregate::list_deliveries(const RoundState& round, VirtualTime now) {
  unsent_.clear();
  for (std::uint32_t validator = 0; validator < validators_.size(); ++validator) {
    if (validator == *led_.leader || parts_.has_left(validator, round)) continue;
    const bool fetches_model = leadership_.is_behind[validator] != 0 && transfer_.is_up(validator, now);
    std::uint64_t bytes = parts_.workload.uncompressed_update_bytes();
    if (fetches_model) bytes += transfer_.state_bytes();
    unsent_.push_back({.validator = validator, .bytes = bytes, .brings_state = fetches_model});
  }
}

bool ProposeAggregate::forge(RoundState& round) const {
  const auto& misconduct = validators_.group_of(*led_.leader).as_leader;
  if (!misconduct || misconduct->forges == nullptr) return false;  // `forges` is the leader's attack on the aggregate.
  const std::uint32_t node = parts_.population.size() + *led_.leader;
  adversary::Sender sender{node, round.number, {parts_.setup.seed, Purpose::behavior, node, round.number}};

  // An intermittent attacker is honest in the first rounds, and then forges in a random share of the rounds.
  if (const adversary::Intermittence* const intermittence = misconduct->forges->intermittence()) {
    if (round.number <= intermittence->after_rounds) return false;
    if (sender.random.uniform() >= intermittence->share) return false;
  }

  // A task without a model has no numbers to change. Its aggregate counts as forged if the round has any work.
  if (parts_.workload.update_size() == 0) return round.plan.size() > 0;
  if (round.aggregate.result.empty()) return false;
  return forge_aggregate(*misconduct->forges, sender, led_.last_aggregate, round.aggregate.result);
}

std::optional<network::Outage> ProposeAggregate::outage_of_leader() const {
  if (parts_.setup.messages == nullptr) return std::nullopt;
  const network::Outage outage = parts_.setup.messages->leader_outage(now(), /*least=*/Duration{0});
  if (outage.from > now()) return std::nullopt;
  return outage;
}

Request ProposeAggregate::request_deliveries(const RoundState& round) {
  std::vector<Delivery> deliveries = std::exchange(unsent_, {});
  if (!votes_early()) return transfer_.begin(std::move(deliveries), now());

  // For an early vote, count each approval when its delivery is done, and end the transfers once a quorum approves.
  const auto completes_quorum = [this, &round](const Delivery& delivery) {
    const bool approves = has_state(delivery) && opinion_after(round, delivery) == Opinion::approves;
    if (!approves) return false;
    return count_approval(delivery.validator);
  };
  return transfer_.begin(std::move(deliveries), now(), completes_quorum);
}

void ProposeAggregate::take_deliveries(const RoundState& round, const engine::Responses& responses) {
  const std::span<const Delivery> deliveries = transfer_.end(responses, now());
  const bool has_ended_early = approvals_ && approvals_->quorum();
  for (const Delivery& delivery : deliveries) {
    if (delivery.is_lost) unsent_.push_back(delivery);
    if (!has_state(delivery)) continue;  // Without the current model, the validator forms no opinion.
    if (delivery.is_done) {
      receive(round, delivery);
      continue;
    }
    // An early quorum may interrupt a check. A validator that has the aggregate by then is not behind, but undecided.
    const bool is_interrupted_check = has_ended_early && delivery.is_check;
    if (is_interrupted_check && has_carried_aggregate(delivery)) {
      leadership_.is_behind[delivery.validator] = 0;
      led_.opinions[delivery.validator] = Opinion::undecided;
    }
  }
}

bool ProposeAggregate::needs_lost_deliveries() const {
  return !unsent_.empty() && led_.has_leader_at(now()) && !has_quorum_without(Opinion::none);
}

bool ProposeAggregate::has_state(const Delivery& delivery) const {
  return leadership_.is_behind[delivery.validator] == 0 || delivery.brings_state;
}

Opinion ProposeAggregate::opinion_after(const RoundState& round, const Delivery& delivery) const {
  if (!led_.is_forged || !is_honest(delivery.validator)) return Opinion::approves;
  // An honest validator finds a forgery by its check, or without a check if a number is not finite.
  const bool finds_forgery = delivery.is_check || !is_valid_update(round.aggregate.result);
  return finds_forgery ? Opinion::objects : Opinion::approves;
}

void ProposeAggregate::receive(const RoundState& round, const Delivery& delivery) {
  const std::uint32_t validator = delivery.validator;
  leadership_.is_behind[validator] = 0;
  if (delivery.is_check) {
    ++leadership_.totals.checks;
    leadership_.totals.checked_updates[validator] += round.plan.size();
  }
  led_.opinions[validator] = opinion_after(round, delivery);
}

bool ProposeAggregate::count_approval(std::uint32_t validator) {
  // Leave out a validator that is silent, votes twice, or misses the timeout. The vote cannot rely on it.
  const consensus::Rater& rater = *validators_.group_of(validator).rater;
  const bool votes_faithfully = rater.voting() == consensus::VotingBehavior::faithful;
  const bool is_reliable = votes_faithfully && rater.delay_s() < parts_.setup.consensus->vote_options()->timeout_s;
  if (is_reliable) approvals_->add(validator, std::nullopt);  // All get the same ballot, so only their stakes count.
  return approvals_->quorum().has_value();
}

void ProposeAggregate::draw_check(const RoundState& round, Delivery& delivery) const {
  const std::uint32_t validator = delivery.validator;
  const auto updates = static_cast<double>(round.plan.size());
  if (updates == 0 || !is_honest(validator) || stakes_[validator] == 0) return;

  // Draw whether the validator checks.
  KeyedRandom random{parts_.setup.seed, Purpose::leader_check, validator, round.number};
  const double check_probability = leadership_.options.check;
  if (random.uniform() >= check_probability) return;

  delivery.is_check = true;
  delivery.check_bytes = byte_count(updates * static_cast<double>(parts_.workload.update_message_bytes()));
  delivery.bytes += delivery.check_bytes;
  delivery.work = duration_from_seconds(updates * validators_.group_of(validator).evaluation_s);
}

void ProposeAggregate::draw_checks(const RoundState& round) {
  for (std::uint32_t validator = 0; validator < validators_.size(); ++validator) {
    if (validator == *led_.leader || led_.opinions[validator] != Opinion::approves) continue;
    Delivery delivery{.validator = validator};
    draw_check(round, delivery);
    if (!delivery.is_check) continue;
    led_.opinions[validator] = Opinion::none;  // It has no opinion until its check is done.
    unsent_.push_back(delivery);
  }
}

bool ProposeAggregate::is_honest(std::uint32_t validator) const {
  const ValidatorGroup& group = validators_.group_of(validator);
  if (group.as_leader) return false;  // Only a dishonest validator has a conduct as a leader.
  if (group.rater->voting() != consensus::VotingBehavior::faithful) return false;
  return group.rater->evaluates() || group.rater->rates_all();
}

bool ProposeAggregate::has_quorum_without(Opinion opinion) const {
  // Add up the stakes, by counting the same empty ballot for each of these validators.
  consensus::QuorumTally tally{stakes_};
  for (std::uint32_t validator = 0; validator < validators_.size(); ++validator)
    if (led_.opinions[validator] != opinion) tally.add(validator, std::nullopt);
  return tally.quorum().has_value();
}

}  // namespace stakemine::protocol
