// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/propose_aggregate.hpp"

#include "stakemine/consensus/quorum.hpp"

#include "core/byte_count.hpp"
#include "protocol/leader/forge_aggregate.hpp"
#include "protocol/recomputation.hpp"
#include "protocol/stake_lottery.hpp"

#include <utility>

namespace stakemine::protocol {

std::optional<Request> ProposeAggregate::begin(RoundState& round, engine::Context& context) {
  const VirtualTime now = context.now();
  if (!led_.has_leader_at(now)) return std::nullopt;
  const VirtualTime returns = parts_.faults.blocked_until(parts_.population.size() + *led_.leader, now);
  if (returns >= later(now, leadership_.timeout)) {  // Nobody can tell a long pause or partition from a crash.
    led_.fails = now;
    return std::nullopt;
  }
  led_.proposed = now;
  led_.is_forged = forge(round);
  led_.opinions.assign(validators_.size(), Opinion::none);
  led_.opinions[*led_.leader] = Opinion::approves;
  stakes_ = scale_to_62_bits(parts_.payroll.effective_stakes().subspan(parts_.population.size()));
  step_ = Step::aggregate;
  attempts_ = 1;
  unsent_.clear();
  for (std::uint32_t validator = 0; validator < validators_.size(); ++validator) {
    if (validator == *led_.leader) continue;
    const bool fetches = leadership_.is_behind[validator] != 0 && transfer_.is_up(validator, now);
    unsent_.push_back({.validator = validator,
                       .bytes = parts_.workload.uncompressed_update_bytes() + (fetches ? transfer_.state_bytes() : 0),
                       .brings_state = fetches});
  }
  if (returns > now) return Request{.timeout = returns - now};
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
  if (!unsent_.empty()) return transfer_.begin(std::exchange(unsent_, {}), now);
  led_.is_refuted = !has_quorum_without(Opinion::objects);
  led_.extra += now - led_.proposed;
  return std::nullopt;
}

std::optional<Request> ProposeAggregate::on_responses(RoundState& round, const engine::Responses& responses,
                                                      engine::Context& context) {
  if (round.request.targets.empty()) return next_request(round, context.now());
  for (const ValidatorTransfer::Delivery& delivery : transfer_.end(responses)) {
    const bool has_state = leadership_.is_behind[delivery.validator] == 0 || delivery.brings_state;
    if (delivery.is_done && has_state) receive(round, delivery.validator);
    if (delivery.is_lost) unsent_.push_back(delivery);
  }
  // Lost messages are sent again after the votes' timeout, if no quorum is possible without them.
  const consensus::QuorumOptions votes = *parts_.setup.consensus->vote_options();
  if (!unsent_.empty() && led_.has_leader_at(context.now()) && !has_quorum_without(Opinion::none) &&
      attempts_++ < votes.attempts)
    return Request{.timeout = duration_from_seconds(votes.timeout_s)};
  unsent_.clear();
  return next_request(round, context.now());
}

void ProposeAggregate::receive(const RoundState& round, std::uint32_t validator) {
  leadership_.is_behind[validator] = 0;
  if (step_ == Step::checks) {
    ++leadership_.totals.checks;
    leadership_.totals.checked_updates[validator] += round.plan.size();
  }
  // Numbers that are not finite need no check.
  const bool objects =
      led_.is_forged && is_honest(validator) && (step_ == Step::checks || !is_valid_update(round.aggregate.result));
  led_.opinions[validator] = objects ? Opinion::objects : Opinion::approves;
}

void ProposeAggregate::draw_checks(const RoundState& round) {
  constexpr std::uint64_t kFirstChecker = std::uint64_t{1} << 40;  // The samples of ratings have lower keys.
  const auto updates = static_cast<double>(round.plan.size());
  for (std::uint32_t validator = 0; updates > 0 && validator < validators_.size(); ++validator) {
    if (validator == *led_.leader || led_.opinions[validator] != Opinion::approves || !is_honest(validator)) continue;
    KeyedRandom random{parts_.setup.seed, Purpose::rating_sample, kFirstChecker + validator, round.number};
    if (stakes_[validator] == 0 || random.uniform() >= leadership_.options.check) continue;
    led_.opinions[validator] = Opinion::none;
    unsent_.push_back({.validator = validator,
                       .bytes = byte_count(updates * static_cast<double>(parts_.workload.update_message_bytes())),
                       .work = duration_from_seconds(updates * validators_.group_of(validator).evaluation_s)});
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
