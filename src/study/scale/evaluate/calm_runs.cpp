// SPDX-License-Identifier: Apache-2.0
// Measures the times to which `scale` fits time limits.
#include "stakemine/consensus/consensus_rule.hpp"

#include "study/scale/evaluate/evaluator.hpp"

#include <algorithm>
#include <string>

namespace stakemine::study {
namespace {

constexpr double kNoDeadlineS = 1e7;  // a time limit so long that it stands for none

std::optional<consensus::RatingOptions> ratings_of(const experiment::ExperimentConfig& config) {
  if (!config.consensus) return std::nullopt;
  return config.consensus.make()->ratings();
}

}  // namespace

// Returns the overrides of a change for a *calm* run, which has no time limits, faults, stragglers or silent
// validators.
std::vector<config::Override> Evaluator::made_calm(Change change, std::uint64_t rounds) const {
  std::erase_if(change, is_time_limit);
  std::vector<config::Override> set = without_faults(with_rounds(change, rounds));
  set.push_back({{"protocol", "deadline"}, kNoDeadlineS});
  // Make the run synchronous, because only such a round waits for the slowest miner and for all votes.
  if (study_.base().protocol.is_asynchronous()) {
    set.push_back({{"protocol", "mode"}, "synchronous"});
    set.push_back({{"protocol", "asynchronous"}, config::Value{}});  // Null removes the field.
  }

  const std::vector<experiment::MinerGroup>& miners = study_.base().miners;
  for (std::size_t group = 0; group < miners.size(); ++group) {
    const bool has_stragglers = !miners[group].slowdown.make()->keeps_speed();
    if (has_stragglers) set.push_back({{"miners", std::to_string(group), "slowdown"}, "none"});
  }

  // Let the silent validators answer. The behavior "lazy" rates in no time, but it needs a consensus with ratings.
  const char* const answering_behavior = ratings_of(study_.base()) ? "lazy" : "honest";
  const auto& validators = study_.base().validators;
  for (std::size_t group = 0; group < validators.size(); ++group) {
    const bool is_silent = validators[group].behavior.make()->voting() == consensus::VotingBehavior::silent;
    if (is_silent) set.push_back({{"validators", std::to_string(group), "behavior"}, answering_behavior});
  }
  return set;
}

// Returns the shortest time to which a time limit may be fitted.
double Evaluator::shortest_wait_s(std::uint64_t nodes, const Probe& calm) const {
  // The coordinator must have the time to handle one message of each miner.
  const double all_messages_s = static_cast<double>(nodes) * study_.base().protocol.message_time_s.value_or(0);
  // Allow two round trips, so that a time limit of 1.5 times the result still holds if all latencies double.
  return std::max(2 * calm.round_trip_s, all_messages_s);
}

std::optional<double> Evaluator::time_of_work_s(std::uint64_t nodes, const Change& change, double share_of_round,
                                                Fidelity fidelity) {
  // Try a single round, and then the config's rounds. A single round is illegal if an epoch has several.
  for (const std::uint64_t rounds : {std::uint64_t{1}, study_.base().rounds}) {
    const std::optional<Probe> calm =
        probes_.run({.nodes = nodes, .set = made_calm(change, rounds), .fidelity = fidelity});
    if (!calm) continue;
    const double round_s = calm->round_s.value_or(kNoDeadlineS);
    if (round_s >= kNoDeadlineS) return std::nullopt;  // The round never ends by itself.
    return std::max(share_of_round * round_s, shortest_wait_s(nodes, *calm));
  }
  return std::nullopt;
}

std::optional<double> Evaluator::time_of_validators_s(std::uint64_t nodes, const Change& change) {
  const std::optional<consensus::RatingOptions> ratings = ratings_of(study_.base());
  // A calm run is always synchronous, so it cannot tell how long the ratings of an asynchronous epoch take.
  if (ratings && study_.base().protocol.is_asynchronous()) return std::nullopt;
  const std::uint64_t rounds_of_epoch = ratings ? ratings->rounds_per_epoch : 1;
  std::vector<config::Override> set = made_calm(change, rounds_of_epoch);
  if (ratings) set.push_back({{"consensus", "rating_deadline"}, kNoDeadlineS});
  const std::optional<Probe> calm = probes_.run({.nodes = nodes, .set = set, .fidelity = Fidelity::real});
  if (!calm || calm->missed_ratings > 0) return std::nullopt;
  // wait_s() is a mean over the rounds, so multiply it by the rounds of the epoch.
  const double epoch_s = calm->wait_s("wait_votes_s") * calm->rounds.value_or(1);
  if (epoch_s <= 0) return std::nullopt;  // No round waits for validators.
  return std::max(epoch_s, shortest_wait_s(nodes, *calm));
}

}  // namespace stakemine::study
