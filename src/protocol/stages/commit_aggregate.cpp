// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/commit_aggregate.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/digest.hpp"

#include "protocol/messages.hpp"
#include "protocol/round_state.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace stakemine::protocol {
namespace {

const MetricId kCommitAttempts{"commit_attempts"};

// Splits the faithful validators into two halves of about equal stake, which is best for equivocators. From the largest
// stake to the smallest, each validator joins the half with less stake.
std::vector<std::uint8_t> split_into_halves(const ValidatorPopulation& validators,
                                            std::span<const std::uint64_t> stakes) {
  std::vector<std::uint32_t> order(stakes.size());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::stable_sort(order, [&](std::uint32_t a, std::uint32_t b) { return stakes[a] > stakes[b]; });
  std::vector<std::uint8_t> half(stakes.size());
  std::array<std::uint64_t, 2> held{};
  for (const std::uint32_t validator : order) {
    if (validators.group_of(validator).rater->voting() != consensus::VotingBehavior::faithful) continue;
    half[validator] = held[1] < held[0] ? 1 : 0;
    held[half[validator]] += stakes[validator];
  }
  // Half 0 is the larger one and receives votes for the true digest. So equivocation can divide the vote, but alone it
  // cannot commit a false digest.
  if (held[1] > held[0])
    for (std::uint8_t& value : half) value ^= 1;
  return half;
}

void insert_once(std::vector<std::uint32_t>& ascending, std::uint32_t validator) {
  const auto next = std::ranges::lower_bound(ascending, validator);
  if (next == ascending.end() || *next != validator) ascending.insert(next, validator);
}

}  // namespace

CommitAggregate::CommitAggregate(RunParts& parts)
    : parts_(parts),
      led_(parts.leadership ? &parts.leadership->round : nullptr),
      validators_(*parts.setup.validators),
      options_(*parts.setup.consensus->vote_options()),
      rotation_(validators_.size()) {}

StageSteps CommitAggregate::run(RoundState& round) {
  begin_vote(round);
  while (!round_vote_.committed && may_attempt()) {
    begin_attempt();
    const engine::Responses proposal = co_await send(make_request(Phase::propose));
    take_votes(round, proposal);
    if (proposal.count == 0) continue;
    votes_.proposal = votes_.ballots[votes_.proposer];

    const engine::Responses prevotes = co_await send(make_request(Phase::prevote));
    take_votes(round, prevotes);
    const engine::Responses precommits = co_await send(make_request(Phase::precommit));
    take_votes(round, precommits);
    if (!has_quorum()) continue;

    // The coordinator sees the same votes as half 0.
    if (votes_.tallies[0]->quorum()) round_vote_.committed = *votes_.tallies[0]->quorum();
    co_await send(make_request(Phase::commit));
    if (!round_vote_.committed) round_vote_.latency_s = seconds(now() - round_vote_.began);
    observe_safety(round.number);
  }
  finish(round);
}

void CommitAggregate::begin_vote(const RoundState& round) {
  round_vote_ = {};
  round_vote_.began = led_ != nullptr ? led_->proposed : now();
  electorate_.stakes = parts_.voting_stakes(round);
  STAKEMINE_ASSERT(electorate_.stakes.size() == validators_.size(), "one stake for each validator");
  round_vote_.digest = hash_numbers(round.aggregate.result) ^ round.number;
  const std::array<std::uint64_t, 2> seed{round_vote_.digest, round.number};
  round_vote_.false_digest = hash_bytes(std::as_bytes(std::span{seed}));
  round_vote_.proven.fill({.digest = round_vote_.digest});
  round_vote_.has_voted = round_vote_.has_failed = std::vector<std::uint8_t>(validators_.size());
  electorate_.half = split_into_halves(validators_, electorate_.stakes);
  electorate_.voters.assign(validators_.size(), {});
  electorate_.members.clear();
  for (std::uint32_t validator = 0; validator < validators_.size(); ++validator)
    if (electorate_.stakes[validator] > 0) electorate_.members.push_back(validator);
}

bool CommitAggregate::may_attempt() const {
  if (electorate_.members.empty() || round_vote_.attempts == options_.attempts) return false;
  return led_ == nullptr || led_->may_vote(round_vote_.attempts, now());
}

void CommitAggregate::begin_attempt() {
  ++round_vote_.attempts;
  ++totals_.attempts;
  votes_.proposer = led_ != nullptr ? *led_->leader : rotation_.next(electorate_.stakes);
  votes_.proof = 0;
  std::ranges::fill(round_vote_.has_failed, 0);  // A vote is missed only in the attempt that commits.
}

Request CommitAggregate::make_request(Phase phase) {
  static constexpr std::uint64_t kResponseBytes = kVoteBytes;
  votes_.phase = phase;
  votes_.previous_ballots = std::exchange(votes_.ballots, std::vector<BallotPair>(validators_.size()));
  message_.targets.resize(phase == Phase::propose ? 1 : electorate_.members.size());
  for (std::size_t target = 0; target < message_.targets.size(); ++target)
    message_.targets[target] = actor_of(parts_.population.size() + validator_of(target));
  const bool relays_votes = phase == Phase::precommit || phase == Phase::commit;
  const auto votes = static_cast<std::uint64_t>(std::ranges::count(votes_.arrived, 1));
  message_.bytes.assign(message_.targets.size(), kVoteBytes * (relays_votes ? votes : 1));
  votes_.times.assign(validators_.size(), {});
  for (auto& tally : votes_.so_far) tally.emplace(electorate_.stakes);
  const double timeout_s = options_.timeout_s + static_cast<double>(round_vote_.attempts - 1) * options_.timeout_step_s;
  return {.targets = message_.targets,
          .bytes = message_.bytes,
          .response_bytes = {&kResponseBytes, 1},
          .timeout = std::max(Duration{1}, duration_from_seconds(timeout_s)),
          .tag = kVoteTag | ++request_,
          .condition = this};
}

bool CommitAggregate::is_met_by(std::uint64_t index) {
  const std::uint32_t validator = validator_of(index);
  // The responses of the last phase only confirm that the precommits have arrived.
  const BallotPair ballots = votes_.phase == Phase::commit ? BallotPair{} : votes_.ballots[validator];
  for (std::size_t half = 0; half < ballots.size(); ++half) votes_.so_far[half]->add(validator, ballots[half]);
  return std::ranges::all_of(votes_.so_far, [](const auto& tally) { return tally->quorum().has_value(); });
}

std::optional<Duration> CommitAggregate::respond(RoundState& round, std::size_t target, VirtualTime now) {
  const std::uint32_t validator = validator_of(target);
  const consensus::Rater& behavior = *validators_.group_of(validator).rater;
  if (behavior.voting() == consensus::VotingBehavior::silent) return std::nullopt;
  const WorkTimes times = votes_.times[validator] = parts_.faults.work(
      parts_.population.size() + validator, round.request_sent, now, duration_from_seconds(behavior.delay_s()));
  if (times.done == kNever) return std::nullopt;
  if (behavior.voting() == consensus::VotingBehavior::equivocating) {
    votes_.ballots[validator] = {round_vote_.digest, round_vote_.false_digest};
  } else {
    votes_.ballots[validator].fill(vote(validator));
  }
  return busy_time(times, now);
}

consensus::Ballot CommitAggregate::vote(std::uint32_t validator) {
  consensus::Voter& voter = electorate_.voters[validator];
  const std::uint8_t half = electorate_.half[validator];
  switch (votes_.phase) {
    case Phase::propose: {
      const consensus::ProvenDigest proposal = voter.propose_proven(round_vote_.proven[half]);
      votes_.proof = proposal.attempt;
      return proposal.digest;
    }
    case Phase::prevote:
      if (led_ != nullptr && led_->opinions[validator] != Opinion::approves) return std::nullopt;
      return voter.prevote_proven({*votes_.proposal[half], votes_.proof});
    case Phase::precommit:
      return voter.precommit_in(round_vote_.attempts, quorum_seen(validator));
    case Phase::commit:
      break;
  }
  voter.commit(quorum_seen(validator));
  return voter.committed();
}

void CommitAggregate::note_absences(Wait wait, Duration timeout, const engine::Responses& responses) {
  if (wait.otherwise == WorkOutcome::late) ++totals_.timeouts;
  for (std::size_t target = 0; target < responses.arrivals.size(); ++target) {
    const std::uint32_t validator = validator_of(target);
    wait.node = parts_.population.size() + validator;
    wait.times = votes_.times[validator];
    wait.arrived = responses.arrivals[target];
    const consensus::VotingBehavior voting = validators_.group_of(validator).rater->voting();
    const bool is_silent = voting == consensus::VotingBehavior::silent;
    // A quorum that came first does not excuse a vote that would have missed the timeout.
    const bool is_too_slow = wait.times.done != kNever && wait.times.done > later(wait.sent, timeout);
    const bool is_missed = is_silent || is_too_slow || parts_.faults.judge(wait).is_missed;
    if (is_missed) round_vote_.has_failed[validator] = 1;
    // Contradictory votes are evidence even if they arrive after the quorum.
    const bool is_overtaken = !is_missed && wait.arrived == kNever && wait.otherwise == WorkOutcome::not_needed;
    if (is_overtaken && voting == consensus::VotingBehavior::equivocating)
      insert_once(round_vote_.equivocators, validator);
    if (wait.arrived != kNever && votes_.phase != Phase::propose) round_vote_.has_voted[validator] = 1;
  }
}

std::optional<consensus::Ballot> CommitAggregate::quorum_seen(std::uint32_t validator) const {
  const std::uint8_t half = electorate_.half[validator];
  const consensus::QuorumTally& relayed_votes = *votes_.tallies[half];
  if (votes_.arrived[validator] != 0) return relayed_votes.quorum();
  consensus::QuorumTally with_own = relayed_votes;
  with_own.add(validator, votes_.previous_ballots[validator][half]);
  return with_own.quorum();
}

void CommitAggregate::count_votes(const engine::Responses& responses) {
  votes_.arrived.assign(validators_.size(), 0);
  for (std::size_t i = 0; i < responses.arrivals.size(); ++i)
    if (responses.arrivals[i] != kNever) votes_.arrived[validator_of(i)] = 1;
  for (std::uint32_t v = 0; v < validators_.size(); ++v) {
    const bool differs = votes_.arrived[v] != 0 && votes_.ballots[v][0] != votes_.ballots[v][1];
    if (differs) insert_once(round_vote_.equivocators, v);
  }
  for (std::size_t half = 0; half < votes_.tallies.size(); ++half) {
    votes_.tallies[half].emplace(electorate_.stakes);
    for (std::uint32_t v = 0; v < validators_.size(); ++v)
      if (votes_.arrived[v] != 0) votes_.tallies[half]->add(v, votes_.ballots[v][half]);
    if (const auto& quorum = votes_.tallies[half]->quorum(); votes_.phase == Phase::prevote && quorum && *quorum)
      round_vote_.proven[half] = {**quorum, round_vote_.attempts};
  }
}

// Whether the votes relayed to either half contain a quorum for some digest.
bool CommitAggregate::has_quorum() const {
  return std::ranges::any_of(
      votes_.tallies, [](const auto& tally) { return tally->quorum().has_value() && tally->quorum()->has_value(); });
}

void CommitAggregate::take_votes(const RoundState& round, const engine::Responses& responses) {
  round_vote_.latency_s = seconds(now() - round_vote_.began);
  note_absences(Wait::of(round.request, round.request_sent, now()), round.request.timeout.value(), responses);
  count_votes(responses);
}

// Reports the digests that honest validators have committed, even if their last message did not reach the coordinator.
void CommitAggregate::observe_safety(Round round) {
  for (std::uint32_t v = 0; v < validators_.size(); ++v) {
    const bool is_faithful = validators_.group_of(v).rater->voting() == consensus::VotingBehavior::faithful;
    const consensus::Ballot& ballot = electorate_.voters[v].committed();
    if (is_faithful && ballot) observer_.committed(round, *ballot);
  }
}

// The model changes only if the validators have committed the aggregate's digest. For another digest there is no
// aggregate.
void CommitAggregate::finish(RoundState& round) {
  MetricRow& metrics = round.record.metrics;
  metrics.set(kCommitAttempts, round_vote_.attempts);
  if (led_ != nullptr) led_->is_committed = round_vote_.committed == round_vote_.digest;
  if (round_vote_.committed) metrics.set(kCommitLatencyS, round_vote_.latency_s);
  if (!round_vote_.committed) {
    ++totals_.uncommitted;
  } else if (*round_vote_.committed == round_vote_.digest) {
    ++totals_.committed;
  } else {
    ++totals_.forged;
  }
  for (std::uint32_t v = 0; round_vote_.committed && v < round_vote_.has_failed.size(); ++v)
    if (round_vote_.has_failed[v] != 0 && round_vote_.has_voted[v] == 0) round.missed_votes.push_back(v);
  totals_.equivocations += round_vote_.equivocators.size();
  totals_.violations = observer_.violations();
  for (const std::uint32_t validator : round_vote_.equivocators)
    round.offences.push_back(
        {.kind = RoundOffence::Kind::equivocation, .holder = parts_.population.size() + validator});
  if (round_vote_.committed == round_vote_.digest) return;
  parts_.book.useful().discard_round();
  if (round.aggregate.result.empty()) return;
  round.aggregate.result.clear();
  metrics.set(kUpdated, 0);
  round.last_refusal = "the validators did not commit the aggregate";
}

void CommitAggregate::report(const RoundState&, RunOutcome& outcome) const {
  outcome.commits = totals_;
}

}  // namespace stakemine::protocol
