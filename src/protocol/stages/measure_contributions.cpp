// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/measure_contributions.hpp"

#include "incentive/value/gradient_similarity.hpp"
#include "protocol/checks/recomputation.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_outcome.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {
namespace {

constexpr std::uint64_t kHeldOutRows = 512;

// The updates that the aggregation rule has not rejected, or would not reject.
std::vector<std::uint32_t> accepted_updates(const RoundState& round) {
  std::vector<std::uint32_t> accepted;
  for (std::size_t update = 0; update < round.rated_plan().size(); ++update)
    if (round.copies ? is_valid_update(round.copies->updates.row(update))
                     : !std::ranges::binary_search(round.aggregate.rejected, update))
      accepted.push_back(static_cast<std::uint32_t>(update));
  return accepted;
}

Matrix rows_of(const UpdateStore& updates, std::span<const std::uint32_t> chosen) {
  Matrix rows{chosen.size(), updates.rows().columns};
  for (std::size_t i = 0; i < chosen.size(); ++i) std::ranges::copy(updates.row(chosen[i]), rows.row(i).begin());
  return rows;
}

// \param players the members are different numbers below it.
std::vector<std::uint32_t> in_ascending_order(std::span<const std::uint32_t> members, std::size_t players) {
  std::vector<std::uint8_t> is_member(players);
  for (const std::uint32_t member : members) is_member[member] = 1;
  std::vector<std::uint32_t> sorted(members.size() + 1);
  std::size_t count = 0;
  for (std::uint32_t player = 0; player < players; ++player) {
    sorted[count] = player;
    count += is_member[player];
  }
  sorted.pop_back();
  return sorted;
}

}  // namespace

MeasureContributions::MeasureContributions(RunParts& parts) : parts_(parts) {
  const incentive::ContributionOptions* measure = parts.payroll.setup().rule->measure();
  if (measure == nullptr) return;
  total_.resize(parts.population.size());
  if (measure->method == incentive::ContributionMethod::shapley) variance_.resize(parts.population.size());
}

std::optional<Request> MeasureContributions::begin(RoundState& round, engine::Context&) {
  round.contributions.assign(parts_.payroll.holders(), 0);
  if (total_.empty()) {
    measure_quality(round);
  } else {
    measure_contribution(round);
  }
  return std::nullopt;
}

void MeasureContributions::measure_quality(RoundState& round) const {
  if (round.aggregate.result.empty()) return;
  const std::vector<std::uint32_t> accepted = accepted_updates(round);
  const Matrix rows = rows_of(round.rated_updates(), accepted);
  const std::vector<double> cosines = incentive::gradient_similarity(rows.view(), round.aggregate.result);
  for (std::size_t i = 0; i < accepted.size(); ++i)
    round.contributions[round.rated_plan().miner[accepted[i]]] = std::clamp(cosines[i], 0.0, 1.0);
}

void MeasureContributions::measure_contribution(RoundState& round) {
  const std::vector<std::uint32_t> accepted = accepted_updates(round);
  if (accepted.empty() || round.aggregate.result.empty()) return;
  const Matrix rows = rows_of(round.rated_updates(), accepted);
  const KeyedRandom random{parts_.setup.seed, Purpose::contribution_rows, 0, round.number};
  const auto held_out = parts_.workload.held_out(kHeldOutRows, random);
  // The updates of a coalition are combined by the weighted mean, because most aggregation rules need more than one or
  // two.
  const incentive::CoalitionValue worth = [&](std::span<const std::uint32_t> coalition) {
    if (coalition.empty()) return -held_out->loss_after({});
    const std::vector<std::uint32_t> members = in_ascending_order(coalition, accepted.size());
    std::vector<double> mean(rows.columns);
    double total = 0;
    for (const std::uint32_t member : members) {
      const double weight = round.rated_plan().weight[accepted[member]];
      total += weight;
      for (std::size_t j = 0; j < mean.size(); ++j) mean[j] += weight * rows.row(member)[j];
    }
    if (total <= 0) return -held_out->loss_after({});
    for (double& number : mean) number /= total;
    return -held_out->loss_after(mean);
  };
  const incentive::MeasuredContribution measured = incentive::measure_contribution(
      *parts_.payroll.setup().rule->measure(), {.updates = rows.view(),
                                                .aggregate = round.aggregate.result,
                                                .worth = worth,
                                                .key = {parts_.setup.seed, Purpose::contribution, round.number}});
  evaluations_ += measured.evaluations;
  for (std::size_t i = 0; i < accepted.size(); ++i) {
    const MinerIndex miner = round.rated_plan().miner[accepted[i]];
    round.contributions[miner] = measured.values[i];
    total_[miner] += measured.values[i];
    if (!measured.standard_errors.empty())
      variance_[miner] += measured.standard_errors[i] * measured.standard_errors[i];
  }
}

void MeasureContributions::report(const RoundState&, RunOutcome& outcome) const {
  outcome.contributions = total_;
  outcome.contribution_errors = variance_;
  for (double& error : outcome.contribution_errors) error = std::sqrt(error);
  outcome.evaluations = evaluations_;
}

}  // namespace stakemine::protocol
