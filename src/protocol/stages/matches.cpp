// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/matches.hpp"

#include "stakemine/protocol/model_workload.hpp"

#include "protocol/as_model_workload.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

namespace stakemine::protocol {
namespace {

constexpr double kNoGain = std::numeric_limits<double>::quiet_NaN();

// Adds Gaussian noise to each finite gain. `noise` is its standard deviation, as a share of the mean absolute gain.
void add_noise_to_gains(std::vector<double>& gains, double noise, KeyedRandom& random) {
  if (noise == 0) return;
  double sum = 0;
  double count = 0;
  for (const double gain : gains) {
    if (!std::isfinite(gain)) continue;
    sum += std::abs(gain);
    ++count;
  }
  if (count == 0) return;

  const double deviation = noise * sum / count;
  for (double& gain : gains)
    if (std::isfinite(gain)) gain += deviation * random.normal();
}

}  // namespace

Matches::Matches(const RunParts& parts) : parts_(parts) {
  const ValidatorPopulation& validators = *parts.setup.validators;
  const std::size_t miners = parts.population.size();
  for (std::uint32_t validator = 0; validator < validators.size(); ++validator) {
    const consensus::Rater& rater = *validators.group_of(validator).rater;
    if (!rater.keeps_skills()) continue;
    // Size the shared arrays inside the loop, so that they stay empty if no validator needs them.
    skills_.resize(validators.size());
    skills_[validator].resize(miners);
    failures_.resize(miners);
    if (rater.tests_own_data()) shards_.resize(miners);
  }
}

void Matches::add(const RoundState& round) {
  if (skills_.empty()) return;  // No validator keeps skills.
  // An asynchronous round waits for nobody, so no update is missing in it.
  if (!parts_.setup.protocol.is_asynchronous()) note_missing_updates(round);
  for (const RoundOffence& offence : round.offences) {
    const bool is_by_miner = offence.holder < failures_.size();  // Validators are numbered after the miners.
    if (is_by_miner) failures_[offence.holder] = Failure::wrong;
  }
  for (const MinerIndex miner : round.new_identities) forget(miner);

  if (shards_.empty()) return;  // No validator tests updates on their miners' own data.

  // Note the shards on which each miner's update can be tested. These are all shards that the miner holds, or, if
  // miners hold none, the shards of its update.
  const std::span<const ShardRange> held = parts_.workload.shards_of_miners();
  const WorkPlan& plan = round.rated_plan();
  for (std::size_t update = 0; update < plan.size(); ++update) {
    const MinerIndex miner = plan.miner[update];
    shards_[miner] = held.empty() ? plan.shards[update] : held[miner];
  }
}

void Matches::note_missing_updates(const RoundState& round) {
  const std::span<const std::uint64_t> assigned = parts_.assigner.shards();
  for (MinerIndex miner = 0; miner < assigned.size(); ++miner) {
    const bool is_missing = assigned[miner] > 0 && round.accepted_work[miner] == 0;
    if (!is_missing || parts_.book.is_excused(miner)) continue;
    failures_[miner] = std::max(failures_[miner], Failure::missing);  // A worse failure stays.
  }
}

void Matches::forget(MinerIndex miner) {
  failures_[miner] = Failure::none;
  for (std::vector<consensus::Skill>& skills : skills_)
    if (!skills.empty()) skills[miner] = {};
}

void Matches::end_epoch(std::span<const EpochUpdate> updates) {
  players_.clear();
  auto next_update = updates.begin();  // The updates ascend by miner.
  for (MinerIndex miner = 0; miner < failures_.size(); ++miner) {
    const EpochUpdate* update = nullptr;
    if (next_update != updates.end() && next_update->miner == miner) {
      update = &*next_update;
      ++next_update;
    }
    const Failure failure = failures_[miner];
    failures_[miner] = Failure::none;

    const bool had_work = update != nullptr || failure != Failure::none;
    if (!had_work) continue;
    players_.push_back({.miner = miner, .update = failure == Failure::wrong ? nullptr : update});
  }
}

double Matches::gain_on_own_rows(std::uint32_t validator, Round round, const EpochUpdate& update) const {
  const auto* const model = as_model_workload(parts_.workload);
  if (model == nullptr) return kNoGain;

  // Give each pair of validator and miner its own random key.
  constexpr int kValidatorBits = 32;
  const std::uint64_t key = validator + (std::uint64_t{update.miner} << kValidatorBits);
  const KeyedRandom random{parts_.setup.seed, Purpose::own_rows, key, round};
  const std::uint64_t row_count = parts_.setup.validators->group_of(validator).rows;
  auto rows = model->own_rows(shards_[update.miner], row_count, random);
  if (rows == nullptr) return kNoGain;

  UpdateEvaluator evaluator{std::move(rows)};
  return evaluator.gain(update);
}

void Matches::play(std::uint32_t validator, Round round, std::span<const std::uint32_t> sample) {
  const ValidatorGroup& group = parts_.setup.validators->group_of(validator);
  UpdateEvaluator evaluator{parts_, validator, round};
  std::vector<std::uint32_t> miners;
  std::vector<double> gains;
  std::vector<double> own_gains;  // on each miner's own training rows; empty unless the validator tests that
  for (const std::uint32_t index : sample) {
    const auto& [miner, update] = players_[index];
    miners.push_back(miner);
    gains.push_back(update == nullptr ? kNoGain : evaluator.gain(*update));
    if (group.rater->tests_own_data())
      own_gains.push_back(update == nullptr ? kNoGain : gain_on_own_rows(validator, round, *update));
  }

  KeyedRandom random{parts_.setup.seed, Purpose::match_noise, validator, round};
  add_noise_to_gains(gains, group.noise, random);
  add_noise_to_gains(own_gains, group.noise, random);
  group.rater->learn({.miners = miners, .gains = gains, .own_gains = own_gains}, skills_[validator]);
}

std::span<const consensus::Skill> Matches::skills(std::uint32_t validator) const {
  if (skills_.empty()) return {};
  return skills_[validator];
}

void Matches::serialize_skills(std::size_t validator, Archive& archive) {
  if (skills_.empty()) return;
  for (consensus::Skill& skill : skills_[validator]) archive(skill.mu, skill.sigma, skill.own_data);
}

void Matches::serialize(Archive& archive) {
  for (std::size_t validator = 0; validator < skills_.size(); ++validator) serialize_skills(validator, archive);
  if (!skills_.empty()) archive(failures_, shards_);
}

}  // namespace stakemine::protocol
