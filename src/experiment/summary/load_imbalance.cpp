// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/load_imbalance.hpp"

#include "experiment/config/check_allocation.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "protocol/dispatch/queue_properties.hpp"
#include "stake/allocation/apportionment_rules.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// The two parts come from formulas that know no deadline and no quorum. Together, they cannot exceed the time for which
// the rounds really waited for computing, beyond that of a perfect division.
LoadImbalance parts_of_imbalance(const RunResult& result) {
  const Summary& summary = result.summary;
  const double rounding_s = result.totals["rounding_s"].sum.value();
  const double mismatch_s = std::max(0.0, result.totals["mismatch_s"].sum.value() - (summary.lengths ? rounding_s : 0));
  if (rounding_s + mismatch_s == 0) return {};
  const double computing_s = summary.waits->times_s[static_cast<std::size_t>(protocol::WaitKind::compute)];
  const double waited_s = std::max(0.0, computing_s - *summary.parallel_efficiency * summary.virtual_time_s);
  const double share_of_second = std::min(1.0, waited_s / (rounding_s + mismatch_s)) / summary.virtual_time_s;
  return {.mismatch = mismatch_s * share_of_second, .rounding = rounding_s * share_of_second};
}

bool has_rounded_quotas(const Summary& summary) {
  constexpr double kMinShards = 1e-6;
  return summary.work_largest_deviation > kMinShards;
}

void warn_of_rounding(const ExperimentConfig& config, RunResult& result) {
  const std::vector<double>& quotas = result.miners.quota;
  // If the quotas of a round are whole, every rule gives the same shards, and only their rows differ.
  const auto is_whole = [&](double quota) {
    return std::abs(std::remainder(quota / static_cast<double>(result.summary.rounds), 1.0)) < 1e-6;
  };
  const bool is_of_lengths =
      result.summary.lengths ? !has_rounded_quotas(result.summary) : std::ranges::all_of(quotas, is_whole);
  const bool may_round_better = !is_of_lengths && !config.allocation_or_default().rule.is<stake::Dhondt>() &&
                                std::ranges::adjacent_find(quotas, std::not_equal_to{}) != quotas.end();
  std::string text = fmt::format(
      "{} {}{:.0f} % of the time, because all wait for a miner that has more than its "
      "exact share; that depends on {}{}",
      result.summary.lengths ? std::string{cause_of_inexact_shares(result.summary)} + " cost"
                             : "rounding to whole shards costs",
      result.summary.imbalance->rounding > 0.995 ? "over " : "",
      std::min(99.0, 100 * result.summary.imbalance->rounding), may_round_better ? "/allocation/type and on " : "",
      result.summary.lengths ? "/protocol/dispatch" : "the number of shards");
  add_warning(result.summary, may_round_better ? "rounding" : "coarse_shards", std::move(text));
}

// Any free miner takes a chunk, however slow it is.
bool waits_for_slow_chunk(const ExperimentConfig& config, const Summary& summary) {
  constexpr double kMajorShare = 0.5;
  const auto& rules = config.protocol.dispatch;
  if (!rules || !rules->steal || rules->backups > 0 || protocol::queue_of(config.protocol).sizes_chunks) return false;
  if (config.protocol.has_heartbeats() && has_sized_chunks(config)) return false;  // One backup is implied.
  // Backups would not help if checks take most of the time, because only the drawn miner may do a check.
  if (summary.verification && summary.verification->checking_s > kMajorShare * summary.virtual_time_s) return false;
  return summary.waits && summary.parallel_efficiency.value_or(1) < kMajorShare &&
         std::ranges::any_of(summary.waits->causes, [](const WaitCause& cause) {
           return cause.name == "slow_miner" && cause.share > kMajorShare;
         });
}

}  // namespace

const char* cause_of_inexact_shares(const Summary& summary) {
  if (!summary.lengths) return "rounding";
  return has_rounded_quotas(summary) ? "rounding and unequal shard lengths" : "unequal shard lengths";
}

void report_imbalance(const ExperimentConfig& config, RunResult& result) {
  constexpr double kMuchRounding = 1.0 / 3;
  Summary& summary = result.summary;
  if (summary.rounds == 0 || config.protocol.is_asynchronous()) return;
  const double turns = static_cast<double>(summary.rounds) * static_cast<double>(summary.miners);
  summary.idle_share = std::max(0.0, 1 - result.totals["participants"].sum.value() / turns);
  if (waits_for_slow_chunk(config, summary))
    add_warning(summary, "slow_chunk",
                "most of the time passes while all wait for the chunk of a slow miner, which nobody repeats "
                "(/protocol/dispatch/backups is 0)");
  const bool is_divided_in_advance =
      result.totals["rounding_s"].rounds > 0 && !(config.protocol.dispatch && config.protocol.dispatch->steal);
  if (!is_divided_in_advance || !summary.waits || !summary.parallel_efficiency) return;
  summary.imbalance = parts_of_imbalance(result);
  if (summary.imbalance->rounding > kMuchRounding) warn_of_rounding(config, result);
}

}  // namespace stakemine::experiment
