// SPDX-License-Identifier: Apache-2.0
#include "study/runs/run_work.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/experiment/judgement.hpp"

#include "experiment/summary/lost_work.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

bool waits_for_shared_link(const experiment::Summary& summary) {
  return summary.waits && std::ranges::any_of(summary.waits->causes, [](const auto& cause) {
           return cause.name == "shared_link" && cause.share > kNotableLinkWait;
         });
}

// The mean time of all rounds, divided by that of the second half.
double slowdown_by_first_half(const std::vector<experiment::RoundRecord>& rounds) {
  if (rounds.size() < 2) return 1;
  const experiment::RoundRecord &middle = rounds[rounds.size() / 2 - 1], &last = rounds.back();
  const double all_s = last["virtual_time_s"].value_or(0), late_s = all_s - middle["virtual_time_s"].value_or(0);
  if (late_s <= 0) return 1;
  return all_s / late_s * static_cast<double>(last.round - middle.round) / static_cast<double>(last.round);
}

}  // namespace

bool is_decided_by_start(const experiment::RunResult& result) {
  constexpr double kMuchMore = 1.25, kNotable = 1.05;
  if (result.summary.stop_when && result.summary.stop_when->reached) return false;  // It would stop there again.
  const protocol::RoundTotals& totals = result.totals;
  if (const protocol::MetricTotal& staleness = totals["staleness_mean"]; staleness.rounds > 0) {
    // An assignment lasts as many rounds as its update is stale. Each miner ends the run with about half of one that
    // does not count, which is 5 % of ten.
    constexpr double kFewestTurns = 10;
    const auto rounds = static_cast<double>(staleness.rounds);
    const bool gets_faster = waits_for_shared_link(result.summary) && slowdown_by_first_half(result.rounds) > kNotable;
    return totals["results"].count() < 2 * result.summary.miners ||
           rounds < (gets_faster ? kTurnsOnSharedLink : kFewestTurns) * staleness.sum.value() / rounds;
  }
  if (result.rounds.size() < 2 || result.rounds.size() < result.summary.rounds) return false;
  const experiment::RoundRecord& first = result.rounds.front();
  const double first_s = first["duration_s"].value_or(0), first_bytes = first["bytes"].value_or(0);
  const auto is_smaller = [&](const experiment::RoundRecord& later) {
    return later["duration_s"] < first_s && later["bytes"] < first_bytes / kMuchMore;
  };
  const double all_s = totals["duration_s"].sum.value(), count = static_cast<double>(result.rounds.size());
  return all_s / count > kNotable * (all_s - first_s) / (count - 1) &&
         std::all_of(result.rounds.begin() + 1, result.rounds.end(), is_smaller);
}

RunWork work_of(const experiment::Summary& summary) {
  const double assigned = experiment::ended_shards(summary), lost = experiment::lost_share(summary);
  return {.useful = summary.useful_shards.value_or(assigned * (1 - lost)),
          .assigned = assigned,
          .rounds = static_cast<double>(summary.rounds),
          .lost_share = lost,
          .useful_flop = summary.useful_flop.value_or(0),
          .useful_flop_rate = summary.virtual_time_s > 0 ? summary.useful_flop.value_or(0) / summary.virtual_time_s : 0,
          .lost_work_share = summary.lost_work_share.value_or(0),
          .missed_ratings = summary.consensus ? summary.consensus->missed_ratings.value_or(0) : 0};
}

std::string region_of_figure(const std::string& path) {
  return path.starts_with("regions/") ? path.substr(0, path.rfind('/')) : "";
}

std::optional<double> lost_in_region_of(const std::string& path, const experiment::Summary& summary) {
  if (region_of_figure(path).empty()) return std::nullopt;
  const std::string name = config::pointer_tokens("/" + path).at(1);
  for (std::size_t i = 0; i < summary.regions.size(); ++i)
    if (name == std::to_string(i)) return summary.regions[i].lost_share;
  for (const experiment::RegionReport& region : summary.regions)
    if (name == region.name || name == "name=" + region.name) return region.lost_share;
  return std::nullopt;
}

}  // namespace stakemine::study
