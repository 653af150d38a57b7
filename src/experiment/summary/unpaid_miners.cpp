// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/unpaid_miners.hpp"

#include "stakemine/experiment/judgement.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr std::uint64_t kUnpaidOneIn = 10;

// Names the first cause that leaves less than the share kappa of the validators' stake to support a miner.
std::string why_unpaid(const ConsensusReport& consensus) {
  using Group = ValidatorGroupReport;
  const std::vector<Group>& groups = consensus.groups;
  const auto first_with = [&](const auto& property) {
    double stake = 0;
    for (const Group& group : groups) stake += property(group) ? group.stake_share : 0;
    if (stake <= 1 - consensus.kappa.value_or(0.5)) return groups.size();
    return static_cast<std::size_t>(std::ranges::find_if(groups, property) - groups.begin());
  };
  if (!groups.empty() && std::ranges::all_of(groups, [](const Group& group) { return group.stake_share == 0; }))
    return ": ratings count by stake, and no validator has any; set /validators/0/stake";
  if (const std::size_t late =
          first_with([](const Group& group) { return group.count > 0 && group.ratings_arrived < 0.5; });
      late < groups.size())
    return fmt::format(": most ratings of /validators/{} did not arrive in time", late);
  if (const std::size_t index = first_with([](const Group& group) { return group.behavior == "favour"; });
      index < groups.size())
    return fmt::format(": validators with {} favour other miners; see /validators/{}/behavior",
                       consensus.kappa > 0.5 ? "more stake than /consensus/kappa leaves" : "most of the stake", index);
  if (const std::size_t index = first_with([](const Group& group) { return group.behavior == "ranking"; });
      index < groups.size())
    return fmt::format(": /validators/{} rates only miners that rank well over several epochs", index);
  if (const std::size_t sampling = first_with([](const Group& group) { return group.sample > 0; });
      sampling < groups.size())
    return fmt::format(": a validator rates only {} of the updates in an epoch; see /validators/{}/sample",
                       groups[sampling].sample, sampling);
  if (first_with([](const Group& group) { return group.evaluation == "loss_improvement"; }) < groups.size())
    return ": their ratings depend on luck. When a model has nearly converged, a single update rarely reduces its "
           "loss, by which the validators' \"evaluation\" rates it";
  return "; the cause is unknown";
}

// Recorded weights are an input: they say who is paid, whatever the work.
bool follows_recorded_weights(const ConsensusReport& consensus) {
  double stake = 0;
  for (const ValidatorGroupReport& group : consensus.groups)
    if (group.behavior == "recorded" && group.ratings_arrived >= 0.5) stake += group.stake_share;
  return stake > 1 - consensus.kappa.value_or(0.5);
}

}  // namespace

std::string unpaid_miners_warning(const Summary& summary, const MinerTable& miners) {
  const std::uint64_t unpaid = summary.consensus->unpaid_honest_miners, honest = summary.consensus->honest_miners;
  if (kUnpaidOneIn * unpaid <= honest || follows_recorded_weights(*summary.consensus)) return {};
  std::string fact = fmt::format("{} of {} honest miners got nothing from the consensus", unpaid, honest);
  // Validators are not the cause if the unpaid miners gave them nothing to rate.
  std::uint64_t absent = 0;
  for (std::size_t i = 0; i < miners.results.size(); ++i)
    if (miners.behavior_names[miners.group[i]] == "honest" && miners.shards[i] > 0 && miners.results[i] == 0) ++absent;
  if (2 * absent > unpaid)
    return fmt::format("{}: {} never delivered an update in time", fact, absent < unpaid ? "most of them" : "they");
  // A run does not record whose computed updates were lost, so it names no cause if the losses could be one.
  if (2 * lost_share(summary) * static_cast<double>(honest) > static_cast<double>(unpaid)) return fact;
  return fact + why_unpaid(*summary.consensus);
}

std::string idle_miners_warning(const MinerTable& miners) {
  std::uint64_t honest = 0, idle = 0;
  for (std::size_t i = 0; i < std::min(miners.shards.size(), miners.reward.size()); ++i) {
    if (miners.behavior_names[miners.group[i]] != "honest") continue;
    ++honest;
    if (miners.shards[i] == 0 && miners.reward[i] == 0) ++idle;
  }
  if (kUnpaidOneIn * idle <= honest) return {};
  return fmt::format("{} of {} honest miners got no work and no pay", idle, honest);
}

}  // namespace stakemine::experiment
