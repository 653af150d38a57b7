// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/propose_aggregate.hpp"

#include "core/byte_count.hpp"
#include "protocol/checks/recomputation.hpp"
#include "protocol/leader/forge_aggregate.hpp"

#include <utility>

namespace stakemine::protocol {

std::optional<Request> ProposeAggregate::begin(RoundState& round, engine::Context& context) {
  const VirtualTime now = context.now();
  if (!led_.has_leader_at(now)) return std::nullopt;
  const VirtualTime returns = parts_.faults.blocked_until(parts_.population.size() + *led_.leader, now);
  if (returns >= later(now, leadership_.timeout)) {  // The hub is out of service, or one outage follows another.
    led_.fails = now;
    return std::nullopt;
  }
  led_.proposed = now;
  led_.is_forged = forge(round);
  led_.opinions.assign(validators_.size(), Opinion::none);
  led_.opinions[*led_.leader] = Opinion::approves;
  stakes_ = parts_.voting_stakes(round);
  step_ = votes_early() ? Step::checks : Step::aggregate;
  attempts_ = 1;
  unsent_.clear();
  for (std::uint32_t validator = 0; validator < validators_.size(); ++validator) {
    if (validator == *led_.leader || parts_.has_left(validator, round)) continue;
    const bool fetches = leadership_.is_behind[validator] != 0 && transfer_.is_up(validator, now);
    unsent_.push_back({.validator = validator,
                       .bytes = parts_.workload.uncompressed_update_bytes() + (fetches ? transfer_.state_bytes() : 0),
                       .brings_state = fetches});
  }
  if (votes_early()) {
    if (is_valid_update(round.aggregate.result) || !led_.is_forged)
      for (Delivery& delivery : unsent_) draw_check(round, delivery);
    approvals_.emplace(stakes_);
    if (count_approval(*led_.leader)) unsent_.clear();
  }
  if (returns > now) return Request{.timeout = returns - now, .waits_for = WaitKind::votes};
  return next_request(round, now);
}

// If the task's updates have no numbers, the conduct alone decides.
bool ProposeAggregate::forge(RoundState& round) const {
  const auto& conduct = validators_.group_of(*led_.leader).as_leader;
  if (!conduct || conduct->forges == nullptr) return false;
  const std::uint32_t node = parts_.population.size() + *led_.leader;
  adversary::Sender sender{node, round.number, {parts_.setup.seed, Purpose::behavior, node, round.number}};
  if (const adversary::Intermittence* const when = conduct->forges->intermittence())
    if (round.number <= when->after_rounds || sender.random.uniform() >= when->share) return false;
  if (parts_.workload.update_size() == 0) return round.plan.size() > 0;
  return !round.aggregate.result.empty() &&
         forge_aggregate(*conduct->forges, sender, led_.last_aggregate, round.aggregate.result);
}

std::optional<Request> ProposeAggregate::next_request(const RoundState& round, VirtualTime now) {
  if (!led_.has_leader_at(now)) return std::nullopt;
  if (unsent_.empty() && std::exchange(step_, Step::checks) == Step::aggregate) draw_checks(round);
  if (!unsent_.empty()) return send(round, now);
  led_.is_refuted = !has_quorum_without(Opinion::objects);
  led_.extra += now - led_.proposed;
  return std::nullopt;
}

std::optional<Request> ProposeAggregate::send(const RoundState& round, VirtualTime now) {
  if (network::MessageFaults* const messages = parts_.setup.messages)
    if (const network::Outage outage = messages->leader_outage(now, {}); outage.from <= now) {
      if (!outage.lasts(leadership_.timeout))
        return Request{.timeout = outage.until - now, .waits_for = WaitKind::votes};
      led_.fails = now;
      return std::nullopt;
    }
  if (!votes_early()) return transfer_.begin(std::exchange(unsent_, {}), now);
  return transfer_.begin(std::exchange(unsent_, {}), now, [this, &round](const Delivery& delivery) {
    return has_state(delivery) && opinion_after(round, delivery) == Opinion::approves &&
           count_approval(delivery.validator);
  });
}

std::optional<Request> ProposeAggregate::on_responses(RoundState& round, const engine::Responses& responses,
                                                      engine::Context& context) {
  if (round.request.targets.empty()) return next_request(round, context.now());
  const std::span<const Delivery> deliveries = transfer_.end(responses, context.now());
  const bool has_ended_early = approvals_ && approvals_->quorum();
  for (const Delivery& delivery : deliveries) {
    if (delivery.is_lost) unsent_.push_back(delivery);
    if (!has_state(delivery)) continue;
    const bool has_aggregate = delivery.carried_bytes >= static_cast<double>(delivery.bytes - delivery.check_bytes);
    if (delivery.is_done) {
      receive(round, delivery);
    } else if (has_ended_early && delivery.is_check && delivery.carried_bytes > 0 && has_aggregate) {
      leadership_.is_behind[delivery.validator] = 0;
      led_.opinions[delivery.validator] = Opinion::undecided;
    }
  }
  // Lost messages are sent again after the votes' timeout, if no quorum is possible without them.
  const consensus::QuorumOptions votes = *parts_.setup.consensus->vote_options();
  if (!unsent_.empty() && led_.has_leader_at(context.now()) && !has_quorum_without(Opinion::none) &&
      attempts_++ < votes.attempts)
    return Request{.timeout = duration_from_seconds(votes.timeout_s), .waits_for = WaitKind::votes};
  unsent_.clear();
  return next_request(round, context.now());
}

bool ProposeAggregate::has_state(const Delivery& delivery) const {
  return leadership_.is_behind[delivery.validator] == 0 || delivery.brings_state;
}

// Numbers that are not finite need no check.
Opinion ProposeAggregate::opinion_after(const RoundState& round, const Delivery& delivery) const {
  const bool objects = led_.is_forged && is_honest(delivery.validator) &&
                       (delivery.is_check || !is_valid_update(round.aggregate.result));
  return objects ? Opinion::objects : Opinion::approves;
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

// A vote cannot rely on a validator that is silent, votes twice, or misses the timeout.
bool ProposeAggregate::count_approval(std::uint32_t validator) {
  const consensus::Rater& rater = *validators_.group_of(validator).rater;
  if (rater.voting() == consensus::VotingBehavior::faithful &&
      rater.delay_s() < parts_.setup.consensus->vote_options()->timeout_s)
    approvals_->add(validator, std::nullopt);
  return approvals_->quorum().has_value();
}

void ProposeAggregate::draw_check(const RoundState& round, Delivery& delivery) const {
  constexpr std::uint64_t kFirstChecker = std::uint64_t{1} << 40;  // The samples of ratings have lower keys.
  const std::uint32_t validator = delivery.validator;
  const auto updates = static_cast<double>(round.plan.size());
  if (updates == 0 || !is_honest(validator) || stakes_[validator] == 0) return;
  KeyedRandom random{parts_.setup.seed, Purpose::rating_sample, kFirstChecker + validator, round.number};
  if (random.uniform() >= leadership_.options.check) return;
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
    led_.opinions[validator] = Opinion::none;
    unsent_.push_back(delivery);
  }
}

bool ProposeAggregate::is_honest(std::uint32_t validator) const {
  const ValidatorGroup& group = validators_.group_of(validator);
  return !group.as_leader && group.rater->voting() == consensus::VotingBehavior::faithful &&
         (group.rater->evaluates() || group.rater->rates_all());
}

bool ProposeAggregate::has_quorum_without(Opinion opinion) const {
  consensus::QuorumTally tally{stakes_};
  for (std::uint32_t validator = 0; validator < validators_.size(); ++validator)
    if (led_.opinions[validator] != opinion) tally.add(validator, std::nullopt);
  return tally.quorum().has_value();
}

}  // namespace stakemine::protocol
