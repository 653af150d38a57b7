// SPDX-License-Identifier: Apache-2.0
// Lists the settings that give the validators less to rate. Miners are paid by these ratings, so all are trade-offs.
#include "stakemine/consensus/consensus_rule.hpp"

#include "study/judge/advice_check.hpp"
#include "study/scale/changes/setting_values.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr std::string_view kRatingsLimit = "the number of ratings";

// Returns the options of the ratings if the rounds of this size wait notably for validators.
std::optional<consensus::RatingOptions> slow_ratings(const Draft& draft) {
  const Probe& run = draft.size().run;
  const double round_s = run.round_s.value_or(0);
  const bool waits_for_validators = round_s > kLeastGain * (round_s - run.wait_s("wait_votes_s"));
  if (!draft.written().consensus || !waits_for_validators) return std::nullopt;
  return draft.written().consensus.make()->ratings();
}

}  // namespace

SettingValues rated_sample_values(const Draft& draft) {
  static const config::FieldOptions kSample{
      .relief = config::becomes("", kRatingsLimit,
                                "Most ratings are then from earlier epochs, so a cheat is noticed later.")};
  SettingValues values;
  const std::optional<consensus::RatingOptions> ratings = slow_ratings(draft);
  if (!ratings) return values;
  const experiment::ExperimentConfig& config = draft.written();
  const std::uint64_t epochs = config.rounds / ratings->rounds_per_epoch;
  double counted_changes = 1;
  for (const std::uint64_t parts : {4U, 16U}) {
    // A miner earns nothing until it has been rated. If that would be common in this run, prefer longer epochs.
    constexpr std::uint64_t kRatingsOfMiner = 3;
    if (epochs < kRatingsOfMiner * parts && !epoch_values(draft).empty()) break;
    const std::uint64_t sample = std::max<std::uint64_t>(1, config.miner_count() / parts);
    Change change;
    for (std::size_t group = 0; group < config.validators.size(); ++group) {
      if (config.validators[group].sample.value_or(config.miner_count()) <= sample) continue;
      change = change + set_fields(kSample, {{fmt::format("/validators/{}/sample", group), sample}});
    }
    if (change.empty()) continue;
    values.push_back({.name = fmt::format("1 in {}", parts),
                      .change = std::move(change),
                      .role = DesignRole::trade_off,
                      .counted_changes = counted_changes});
    counted_changes += 0.5;
  }
  return values;
}

// Lists epochs that are a few times as long. A run must consist of whole epochs.
SettingValues epoch_values(const Draft& draft) {
  static const config::FieldOptions kEpoch{
      .relief = config::becomes("", kRatingsLimit, "Miners are then rated and paid less often.")};
  constexpr std::uint64_t kMaxFactor = 10;
  const std::optional<consensus::RatingOptions> ratings = slow_ratings(draft);
  SettingValues values;
  if (!ratings) return values;
  for (std::uint64_t factor = 2; factor <= kMaxFactor; ++factor) {
    const std::uint64_t rounds = factor * ratings->rounds_per_epoch;
    if (draft.written().rounds % rounds != 0) continue;
    values.push_back({.name = fmt::format("{} times", factor),
                      .change = set_fields(kEpoch, {{kEpochPointer, rounds}}),
                      .role = DesignRole::trade_off});
  }
  return values;
}

}  // namespace stakemine::study
