// SPDX-License-Identifier: Apache-2.0
/// Decides whether the shards that a run lost allow a comparison of its time with that of others.
#include "experiment/summary/lost_work.hpp"

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/experiment/result.hpp"

#include "config/upper_limit.hpp"
#include "experiment/figures/figures.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

std::optional<double> combined_column(const Summary& summary, std::string_view name) {
  const std::size_t column = protocol::MetricId{name}.index();
  return column < summary.metrics.size() ? summary.metrics[column] : std::nullopt;
}

// Verification rejects updates also in runs without faults.
double lost_shards_of(const Summary& summary) {
  return std::max(summary.faults ? static_cast<double>(summary.faults->lost_shards) : 0,
                  combined_column(summary, "lost_shards").value_or(0));
}

}  // namespace

// The rounds of an asynchronous run have only the shards of their buffers, so those that were given up earlier are
// added. For older results, their number is estimated.
double ended_shards(const Summary& summary) {
  const auto of_rounds = static_cast<double>(summary.work_total);
  if (summary.work_given_up) return of_rounds + *summary.work_given_up;
  if (!combined_column(summary, "staleness_mean")) return of_rounds;
  // Results without outcomes count all shards that were given up as reassigned.
  if (!summary.outcomes)
    return of_rounds + (summary.faults ? static_cast<double>(summary.faults->reassigned_shards) : 0);
  const double lost = lost_shards_of(summary);
  if (!summary.verification) return of_rounds + lost;
  // Verification also loses shards of the buffers.
  using protocol::WorkOutcome;
  const auto shards = [&](WorkOutcome outcome) { return static_cast<double>((*summary.outcomes)[outcome]); };
  const double failed = shards(WorkOutcome::late) + shards(WorkOutcome::down) + shards(WorkOutcome::lost);
  return std::clamp(shards(WorkOutcome::counted) + lost, of_rounds, of_rounds + std::min(lost, failed));
}

double lost_share(const Summary& summary) {
  const double lost = lost_shards_of(summary);
  return lost > 0 ? std::min(1.0, lost / std::max(1.0, ended_shards(summary))) : 0;
}

Loss judge_loss(double share, std::span<const config::Condition> conditions) {
  constexpr double kRoundingError = 1e-12;  // A mean of equal shares may exceed a limit by so much.
  bool has_own_limit = false;
  for (const config::Condition& condition : conditions) {
    if (condition.figure != "lost_share" || !config::is_upper_limit(condition)) continue;
    if (!condition.holds(share)) return Loss::excessive;
    has_own_limit = true;
  }
  if (!has_own_limit && share > kToleratedLoss + kRoundingError) return Loss::excessive;
  return share > kNegligibleLoss + kRoundingError ? Loss::tolerated : Loss::negligible;
}

bool gains_from_loss(std::string_view path) {
  const FigureTraits traits =
      find_description(path) != nullptr ? traits_of(path) : traits_of("rounds.csv/" + std::string{path});
  return traits.is_flattered() || traits.lost_work == LostWork::until_target;
}

}  // namespace stakemine::experiment
