// SPDX-License-Identifier: Apache-2.0
#include "study/runs/run_work.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/experiment/judgement.hpp"

#include "experiment/summary/lost_work.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

bool waits_for_shared_link(const experiment::Summary& summary) {
  if (!summary.waits) return false;
  const auto is_notable_link_wait = [](const auto& cause) {
    return cause.name == "shared_link" && cause.share > kNotableLinkWait;
  };
  return std::ranges::any_of(summary.waits->causes, is_notable_link_wait);
}

// Returns the mean time of all rounds, divided by that of the second half; 1 if there is no second half to measure.
double slowdown_by_first_half(const std::vector<experiment::RoundRecord>& rounds) {
  if (rounds.size() < 2) return 1;
  const experiment::RoundRecord& middle = rounds[rounds.size() / 2 - 1];
  const experiment::RoundRecord& last = rounds.back();
  const double all_s = last["virtual_time_s"].value_or(0);
  const double second_half_s = all_s - middle["virtual_time_s"].value_or(0);
  if (second_half_s <= 0) return 1;
  const auto all_rounds = static_cast<double>(last.round);
  const auto second_half_rounds = static_cast<double>(last.round - middle.round);
  return all_s / second_half_s * second_half_rounds / all_rounds;
}

// A warm-up is notable if it raises the mean time of a round by more than this factor.
constexpr double kNotableWarmUpSlowdown = 1.05;

// Whether an asynchronous run is too short for its miners to have enough turns. In a turn, a miner makes one update.
bool has_too_few_asynchronous_turns(const experiment::RunResult& result, const protocol::MetricTotal& staleness) {
  // The end of a run cuts off about half a turn of each miner. With ten turns, that error is 5 %.
  constexpr double kMinTurns = 10;
  // Require more turns while the run still gets faster on a shared link.
  const bool is_getting_faster =
      waits_for_shared_link(result.summary) && slowdown_by_first_half(result.rounds) > kNotableWarmUpSlowdown;
  const double needed_turns = is_getting_faster ? kTurnsOnSharedLink : kMinTurns;

  // Convert the turns to rounds. The mean staleness, sum / rounds, is the number of rounds that a turn lasts.
  const auto rounds = static_cast<double>(staleness.rounds);
  const double needed_rounds = needed_turns * staleness.sum.value() / rounds;

  // A run is also too short if it has fewer than two updates per miner.
  const bool has_few_updates = result.totals["results"].count() < 2 * result.summary.miners;
  return has_few_updates || rounds < needed_rounds;
}

// Whether the first round notably raises the mean time of a round, and takes longer and sends much more than any other.
bool has_dominant_first_round(const experiment::RunResult& result) {
  constexpr double kMuchMore = 1.25;
  const bool lacks_records = result.rounds.size() < 2 || result.rounds.size() < result.summary.rounds;
  if (lacks_records) return false;
  const experiment::RoundRecord& first = result.rounds.front();
  const double first_s = first["duration_s"].value_or(0);
  const double first_bytes = first["bytes"].value_or(0);

  // Compare the mean time of all rounds with that of the rounds after the first.
  const double all_s = result.totals["duration_s"].sum.value();
  const auto count = static_cast<double>(result.rounds.size());
  const double notable_mean_s = kNotableWarmUpSlowdown * (all_s - first_s) / (count - 1);
  const bool raises_mean = all_s / count > notable_mean_s;

  const auto is_smaller = [&](const experiment::RoundRecord& later) {
    return later["duration_s"] < first_s && later["bytes"] < first_bytes / kMuchMore;
  };
  return raises_mean && std::all_of(result.rounds.begin() + 1, result.rounds.end(), is_smaller);
}

}  // namespace

bool is_decided_by_start(const experiment::RunResult& result) {
  // More rounds do not change a run that has reached its `stop_when`, because it would stop there again.
  if (result.summary.stop_when && result.summary.stop_when->reached) return false;
  // The set-up of miners is part of the job, and the rounds of a service last as long as their traffic.
  if (result.summary.response_time || (result.summary.waits && result.summary.waits->setup_s > 0)) return false;
  const protocol::MetricTotal& staleness = result.totals["staleness_mean"];
  const bool is_asynchronous = staleness.rounds > 0;
  if (is_asynchronous) return has_too_few_asynchronous_turns(result, staleness);
  return has_dominant_first_round(result);
}

RunWork work_of(const experiment::Summary& summary) {
  const double assigned = experiment::ended_shards(summary);
  const double lost_share = experiment::lost_share(summary);
  const double accepted = assigned * (1 - lost_share);
  const double useful_flop = summary.useful_flop.value_or(0);
  return {.useful = summary.useful_shards.value_or(accepted),
          .assigned = assigned,
          .rounds = static_cast<double>(summary.rounds),
          .lost_share = lost_share,
          .useful_flop = useful_flop,
          .useful_flop_rate = summary.virtual_time_s > 0 ? useful_flop / summary.virtual_time_s : 0,
          .lost_work_share = summary.lost_work_share.value_or(0),
          .missed_ratings = summary.consensus ? summary.consensus->missed_ratings.value_or(0) : 0};
}

std::string region_of_figure(const std::string& path) {
  if (!path.starts_with("regions/")) return "";
  return path.substr(0, path.rfind('/'));
}

std::optional<double> lost_in_region_of(const std::string& path, const experiment::Summary& summary) {
  if (region_of_figure(path).empty()) return std::nullopt;
  // Look for the region that follows "regions/" in the path: first as an index, and then as a name.
  const std::string name = config::pointer_tokens("/" + path).at(1);
  for (std::size_t i = 0; i < summary.regions.size(); ++i)
    if (name == std::to_string(i)) return summary.regions[i].lost_share;
  for (const experiment::RegionReport& region : summary.regions)
    if (name == region.name || name == "name=" + region.name) return region.lost_share;
  return std::nullopt;
}

}  // namespace stakemine::study
