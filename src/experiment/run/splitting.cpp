// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/tree_sum.hpp"

#include "experiment/run/network_run.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>

namespace stakemine::experiment {
namespace {

struct GroupShare {
  double work = 0, say = 0, pay = 0;
};
using Shares = std::vector<GroupShare>;  // one for each pair of runs

struct Pairs {
  Shares split, whole;
};

template <class T>
double share_of_group(const std::vector<T>& column, const MinerTable& miners, std::uint32_t group) {
  std::vector<double> own, all;
  for (std::size_t miner = 0; miner < column.size(); ++miner) {
    all.push_back(static_cast<double>(column[miner]));
    own.push_back(miners.group[miner] == group ? all.back() : 0);
  }
  const double total = tree_sum(all);
  return total > 0 ? tree_sum(own) / total : 0;
}

GroupShare share(const MinerTable& miners, std::uint32_t group) {
  return {share_of_group(miners.shards, miners, group), share_of_group(miners.quota, miners, group),
          share_of_group(miners.reward, miners, group)};
}

// Ignores differences in the last digits, which come from the order of summation.
double gain_of(double split, double whole) {
  constexpr double kRounding = 1e-12;
  const double gain = split / whole - 1;
  return std::abs(gain) < kRounding ? 0 : gain;
}

std::optional<SplitGain::Gain> gain(const Shares& split, const Shares& whole, double GroupShare::*what) {
  std::vector<double> gains, squares;
  for (std::size_t pair = 0; pair < split.size(); ++pair) {
    if (whole[pair].*what <= 0) return std::nullopt;
    gains.push_back(gain_of(split[pair].*what, whole[pair].*what));
  }
  const auto pairs = static_cast<double>(gains.size());
  SplitGain::Gain result{.mean = tree_sum(gains) / pairs, .standard_error = std::nullopt};
  if (gains.size() < 2) return result;
  for (const double one : gains) squares.push_back((one - result.mean) * (one - result.mean));
  result.standard_error = std::sqrt(tree_sum(squares) / (pairs - 1) / pairs);
  return result;
}

bool splits(const MinerGroup& group) {
  return group.identities > 1 && *group.count > 0;
}

}  // namespace

bool compares_splitting(const ExperimentConfig& config) {
  return config.report.split_pairs > 0 && std::ranges::any_of(config.miners, splits);
}

std::vector<SplitGain> report_splits(const Network& network, const RunResult& run, const SimulateOptions& options) {
  const ExperimentConfig& config = network.config;
  if (run.summary.interrupted || !compares_splitting(config)) return {};
  const config::Override no_baselines{{"report", "attack_baselines"}, false};
  Variant split{.name = "several identities", .edits = {no_baselines}},
      whole{.name = "one identity", .edits = {no_baselines}};
  std::map<std::uint32_t, Pairs> groups;
  for (std::uint32_t group = 0; group < config.miners.size(); ++group) {
    if (!splits(config.miners[group])) continue;
    whole.edits.push_back({{"miners", std::to_string(group), "identities"}, 1});
    groups[group].split.push_back(share(run.miners, group));  // The first pair contains the main run.
  }
  std::vector<std::uint64_t> seeds(config.report.split_pairs);
  std::iota(seeds.begin(), seeds.end(), config.seed);
  const SimulateOptions quiet{
      .stop = options.stop, .progress = options.progress, .data = options.data, .lp_size = options.lp_size};
  const auto add_runs = [&](const Variant& variant, std::span<const std::uint64_t> under, Shares Pairs::*shares) {
    run_variants(config, network.task, {&variant, 1}, under, quiet,
                 [&](std::size_t, std::uint64_t, const RunResult& other) {
                   for (auto& [group, pairs] : groups) (pairs.*shares).push_back(share(other.miners, group));
                 });
  };
  add_runs(whole, seeds, &Pairs::whole);
  add_runs(split, std::span{seeds}.subspan(1), &Pairs::split);
  std::vector<SplitGain> gains;
  for (const auto& [group, pairs] : groups)
    gains.push_back({.group = config.miners[group].name,
                     .identities = config.miners[group].identities,
                     .pairs = seeds.size(),
                     .work = gain(pairs.split, pairs.whole, &GroupShare::work),
                     .say = gain(pairs.split, pairs.whole, &GroupShare::say),
                     .pay = gain(pairs.split, pairs.whole, &GroupShare::pay)});
  return gains;
}

}  // namespace stakemine::experiment
