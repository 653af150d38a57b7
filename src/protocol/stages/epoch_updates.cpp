// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/epoch_updates.hpp"

#include "stakemine/core/running_sum.hpp"
#include "stakemine/incentive/gradient_similarity.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

namespace stakemine::protocol {
namespace {

bool somebody_evaluates_by(const ValidatorPopulation& validators, EvaluationMethod method) {
  return std::ranges::any_of(validators.groups, [&](const ValidatorGroup& group) {
    return group.rater->evaluates() && group.evaluation == method;
  });
}

bool leaves_out_earlier_work(const ProtocolSetup& setup) {
  const consensus::RatingOptions options = *setup.consensus->ratings();
  return options.rounds_per_epoch > 1 && options.rated_work == consensus::RatedWork::latest &&
         std::ranges::any_of(setup.validators->groups, [](const ValidatorGroup& group) {
           return group.count > 0 && group.rater->evaluates() && !group.rater->keeps_skills();
         });
}

}  // namespace

double EpochUpdate::epoch_factor(EvaluationMethod method) const {
  if (method != EvaluationMethod::recomputation) return 1 + static_cast<double>(earlier_updates);
  return samples > 0 ? 1 + earlier_samples / samples : 1;
}

UpdateEvaluator::UpdateEvaluator(const RunParts& parts, std::uint32_t validator, Round round)
    : method_(parts.setup.validators->group_of(validator).evaluation) {
  if (method_ != EvaluationMethod::loss_improvement) return;
  rows_ = parts.workload.held_out(parts.setup.validators->group_of(validator).rows,
                                  KeyedRandom{parts.setup.seed, Purpose::held_out, validator, round});
  loss_before_ = rows_->loss_after({});
}

UpdateEvaluator::UpdateEvaluator(std::unique_ptr<HeldOutRows> rows)
    : rows_(std::move(rows)), loss_before_(rows_->loss_after({})) {}

double UpdateEvaluator::quality(const EpochUpdate& update) {
  switch (method_) {
    case EvaluationMethod::loss_improvement:
      return update.values.empty() ? 0 : loss_before_ - rows_->loss_after(update.values);
    case EvaluationMethod::similarity:
      return update.similarity;
    case EvaluationMethod::recomputation:
      return update.correct_samples;
  }
  STAKEMINE_ASSERT(false, "all values of EvaluationMethod are handled");
}

double UpdateEvaluator::gain(const EpochUpdate& update) {
  const double found = quality(update);
  if (method_ == EvaluationMethod::recomputation && found == 0) return std::numeric_limits<double>::quiet_NaN();
  return loss_before_ == 0 ? found : found / std::abs(loss_before_);
}

EpochUpdates::EpochUpdates(const RunParts& parts)
    : parts_(parts),
      needs_samples_(somebody_evaluates_by(*parts.setup.validators, EvaluationMethod::recomputation)),
      needs_similarity_(somebody_evaluates_by(*parts.setup.validators, EvaluationMethod::similarity)),
      needs_values_(somebody_evaluates_by(*parts.setup.validators, EvaluationMethod::loss_improvement)),
      places_(parts.population.size()),
      gains_(leaves_out_earlier_work(parts.setup) ? parts.population.size() : 0) {}

double EpochUpdates::samples_of(const WorkPlan& plan, std::size_t update) const {
  return plan.merged_samples.empty() ? parts_.workload.samples(plan.shards[update]) : plan.merged_samples[update];
}

EpochUpdate EpochUpdates::describe(const RoundState& round, std::size_t update) const {
  EpochUpdate described;
  described.miner = round.rated_plan().miner[update];
  const bool is_correct =
      parts_.population.behavior(described.miner).is_honest() || round.is_paused_attacker(described.miner);
  if (needs_samples_) described.samples = samples_of(round.rated_plan(), update);
  if (is_correct) described.correct_samples = described.samples;
  if (!needs_similarity_ && !needs_values_) return described;
  const std::span<const double> row = round.rated_updates().row(update);
  if (!std::ranges::all_of(row, [](double number) { return std::isfinite(number); })) return described;
  if (needs_similarity_ && !round.aggregate.result.empty())
    described.similarity = incentive::gradient_similarity({row.data(), 1, row.size()}, round.aggregate.result)[0];
  if (needs_values_) described.values.assign(row.begin(), row.end());
  return described;
}

EpochUpdate* EpochUpdates::latest_of(MinerIndex miner) {
  const std::uint32_t place = places_[miner];
  return place < latest_.size() && latest_[place].miner == miner ? &latest_[place] : nullptr;
}

void EpochUpdates::add(const RoundState& round) {
  for (const MinerIndex miner : round.new_identities) {
    EpochUpdate* const replaced = latest_of(miner);
    if (replaced == nullptr) continue;
    places_[latest_.back().miner] = places_[miner];
    std::swap(*replaced, latest_.back());
    latest_.pop_back();
  }
  latest_.reserve(round.rated_plan().size());
  for (std::size_t update = 0; update < round.rated_plan().size(); ++update) {
    EpochUpdate added = describe(round, update);
    if (EpochUpdate* const before = latest_of(added.miner)) {
      added.earlier_samples = before->earlier_samples + before->samples;
      added.earlier_updates = before->earlier_updates + 1;
      *before = std::move(added);
    } else {
      places_[added.miner] = static_cast<std::uint32_t>(latest_.size());
      latest_.push_back(std::move(added));
    }
  }
  if (round.number % parts_.setup.consensus->ratings()->rounds_per_epoch != 0) return;
  if (std::ranges::is_sorted(latest_, {}, &EpochUpdate::miner)) return;
  std::ranges::sort(latest_, {}, &EpochUpdate::miner);
  for (std::uint32_t place = 0; place < latest_.size(); ++place) places_[latest_[place].miner] = place;
}

// Without recomputation, all updates count as equally good here.
void EpochUpdates::end_epoch() {
  const std::vector<EpochUpdate> updates = std::exchange(latest_, {});
  if (gains_.empty()) return;
  const auto method = needs_samples_ ? EvaluationMethod::recomputation : EvaluationMethod::similarity;
  const auto rating = [this](const EpochUpdate& update) { return needs_samples_ ? update.correct_samples : 1.0; };
  RunningSum of_latest, of_epoch;
  for (const EpochUpdate& update : updates) {
    of_latest.add(rating(update));
    of_epoch.add(rating(update) * update.epoch_factor(method));
  }
  if (of_latest.value() == 0) return;
  for (const EpochUpdate& update : updates)
    gains_[update.miner] += rating(update) * (1 / of_latest.value() - update.epoch_factor(method) / of_epoch.value());
}

double EpochUpdates::moved_ratings() const {
  RunningSum moved;
  for (const double gain : gains_) moved.add(std::max(0.0, gain));
  return moved.value();
}

}  // namespace stakemine::protocol
