// SPDX-License-Identifier: Apache-2.0
/// Decides whether the shards that a run lost allow a comparison of its time with that of others.
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/experiment/result.hpp"

#include <algorithm>

namespace stakemine::experiment {

double lost_share(const Summary& summary) {
  // Verification rejects updates also in runs without faults.
  const std::size_t column = protocol::MetricId{"lost_shards"}.index();
  double lost = summary.faults ? static_cast<double>(summary.faults->lost_shards) : 0;
  if (column < summary.metrics.size()) lost = std::max(lost, summary.metrics[column].value_or(0));
  return lost > 0 ? std::min(1.0, lost / std::max(1.0, static_cast<double>(summary.work_total))) : 0;
}

Loss judge_loss(double share, std::span<const config::Condition> conditions) {
  using Comparison = config::Condition::Comparison;
  constexpr double kNegligible = 0.01, kRoundingError = 1e-12;  // A mean of equal shares may exceed them.
  bool has_own_limit = false;
  for (const config::Condition& condition : conditions) {
    const bool is_upper_limit =
        condition.comparison == Comparison::below || condition.comparison == Comparison::at_most;
    if (condition.figure != "lost_share" || !is_upper_limit) continue;
    if (!condition.holds(share)) return Loss::excessive;
    has_own_limit = true;
  }
  if (!has_own_limit && share > kToleratedLoss + kRoundingError) return Loss::excessive;
  return share > kNegligible + kRoundingError ? Loss::tolerated : Loss::negligible;
}

// The unit of a figure is the last word of its name.
bool gains_from_loss(std::string_view path) {
  if (path.starts_with('/')) path.remove_prefix(1);
  const std::string_view name = path.substr(path.rfind('/') + 1);
  return name.ends_with("_s") || name.find("bytes") != std::string_view::npos || name == "messages" ||
         name == "seconds" || name == "speed_up" || path.starts_with("cost/");
}

}  // namespace stakemine::experiment
