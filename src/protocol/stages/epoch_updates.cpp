// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/epoch_updates.hpp"

#include "incentive/value/gradient_similarity.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

namespace stakemine::protocol {
namespace {

constexpr std::span<const double> kNoUpdate{};

bool somebody_evaluates_by(const ValidatorPopulation& validators, EvaluationMethod method) {
  return std::ranges::any_of(validators.groups, [&](const ValidatorGroup& group) {
    return group.rater->evaluates() && group.evaluation == method;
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
  const std::uint64_t row_count = parts.setup.validators->group_of(validator).rows;
  const KeyedRandom random{parts.setup.seed, Purpose::held_out, validator, round};
  rows_ = parts.workload.held_out(row_count, random);
  loss_before_ = rows_->loss_after(kNoUpdate);
}

UpdateEvaluator::UpdateEvaluator(std::unique_ptr<HeldOutRows> rows)
    : rows_(std::move(rows)), loss_before_(rows_->loss_after(kNoUpdate)) {}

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
  const double measured = quality(update);
  const bool is_found_wrong = method_ == EvaluationMethod::recomputation && measured == 0;
  if (is_found_wrong) return std::numeric_limits<double>::quiet_NaN();
  if (loss_before_ == 0) return measured;  // Only loss_improvement has a loss to divide by.
  return measured / std::abs(loss_before_);
}

EpochUpdates::EpochUpdates(const RunParts& parts)
    : parts_(parts),
      needs_samples_(somebody_evaluates_by(*parts.setup.validators, EvaluationMethod::recomputation)),
      needs_similarity_(somebody_evaluates_by(*parts.setup.validators, EvaluationMethod::similarity)),
      needs_values_(somebody_evaluates_by(*parts.setup.validators, EvaluationMethod::loss_improvement)),
      index_of_miner_(parts.population.size()) {}

double EpochUpdates::samples_of(const WorkPlan& plan, std::size_t update) const {
  return plan.merged_samples.empty() ? parts_.workload.samples(plan.shards[update]) : plan.merged_samples[update];
}

EpochUpdate EpochUpdates::describe(const RoundState& round, std::size_t update) const {
  EpochUpdate described;
  described.miner = round.rated_plan().miner[update];

  // Count the samples for recomputation. They are correct if the miner is honest, or pauses its attack in this round.
  const bool is_correct =
      parts_.population.behavior(described.miner).is_honest() || round.is_paused_attacker(described.miner);
  if (needs_samples_) described.samples = samples_of(round.rated_plan(), update);
  if (is_correct) described.correct_samples = described.samples;

  // Similarity and loss_improvement read the update's numbers, which must be finite.
  if (!needs_similarity_ && !needs_values_) return described;
  const std::span<const double> row = round.rated_updates().row(update);
  const bool is_finite = std::ranges::all_of(row, [](double number) { return std::isfinite(number); });
  if (!is_finite) return described;
  if (needs_similarity_ && !round.aggregate.result.empty()) {
    const ConstMatrix single_row{.data = row.data(), .rows = 1, .columns = row.size()};
    described.similarity = incentive::gradient_similarity(single_row, round.aggregate.result).front();
  }
  if (needs_values_) described.values.assign(row.begin(), row.end());
  return described;
}

EpochUpdate* EpochUpdates::latest_of(MinerIndex miner) {
  const std::uint32_t index = index_of_miner_[miner];
  const bool is_valid_index = index < latest_.size() && latest_[index].miner == miner;
  return is_valid_index ? &latest_[index] : nullptr;
}

void EpochUpdates::forget(MinerIndex miner) {
  EpochUpdate* const forgotten = latest_of(miner);
  if (forgotten == nullptr) return;
  // Move the last update into the gap.
  index_of_miner_[latest_.back().miner] = index_of_miner_[miner];
  std::swap(*forgotten, latest_.back());
  latest_.pop_back();
}

void EpochUpdates::sort_by_miner() {
  if (std::ranges::is_sorted(latest_, {}, &EpochUpdate::miner)) return;
  std::ranges::sort(latest_, {}, &EpochUpdate::miner);
  for (std::uint32_t index = 0; index < latest_.size(); ++index) index_of_miner_[latest_[index].miner] = index;
}

void EpochUpdates::add(const RoundState& round) {
  for (const MinerIndex miner : round.new_identities) forget(miner);

  latest_.reserve(round.rated_plan().size());
  for (std::size_t update = 0; update < round.rated_plan().size(); ++update) {
    EpochUpdate added = describe(round, update);
    if (EpochUpdate* const previous = latest_of(added.miner)) {
      // Replace the miner's previous update, but keep count of its earlier work.
      added.earlier_samples = previous->earlier_samples + previous->samples;
      added.earlier_updates = previous->earlier_updates + 1;
      *previous = std::move(added);
    } else {
      index_of_miner_[added.miner] = static_cast<std::uint32_t>(latest_.size());
      latest_.push_back(std::move(added));
    }
  }

  const bool ends_epoch = round.number % parts_.setup.consensus->ratings()->rounds_per_epoch == 0;
  if (ends_epoch) sort_by_miner();
}

}  // namespace stakemine::protocol
