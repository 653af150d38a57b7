// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"

#include "core/tree_sum.hpp"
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
  Shares split, whole, shared;  // The last has the identities of each owner on one machine.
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

// The gain of `split` over `whole`, minus that of `other`.
std::optional<SplitGain::Gain> gain(const Shares& split, const Shares& other, const Shares& whole,
                                    double GroupShare::*what) {
  if (other.size() != split.size()) return std::nullopt;
  std::vector<double> gains, squares;
  for (std::size_t pair = 0; pair < split.size(); ++pair) {
    if (whole[pair].*what <= 0) return std::nullopt;
    gains.push_back(gain_of(split[pair].*what, whole[pair].*what) - gain_of(other[pair].*what, whole[pair].*what));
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
  std::map<std::uint32_t, Pairs> groups;
  for (std::uint32_t group = 0; group < config.miners.size(); ++group) {
    if (!splits(config.miners[group])) continue;
    groups[group].split.push_back(share(run.miners, group));  // The first pair contains the main run.
  }
  std::vector<std::uint64_t> seeds(config.report.split_pairs);
  std::iota(seeds.begin(), seeds.end(), config.seed);
  const SimulateOptions quiet{
      .stop = options.stop, .progress = options.progress, .data = options.data, .lp_size = options.lp_size};
  const Variant split{.name = "several identities", .edits = {no_baselines}};
  run_variants(config, network.task, {&split, 1}, std::span{seeds}.subspan(1), quiet,
               [&](std::size_t, std::uint64_t, const RunResult& other) {
                 for (auto& [group, pairs] : groups) pairs.split.push_back(share(other.miners, group));
               });
  // Each comparison changes one key of one group.
  const auto shares_with = [&](std::uint32_t group, const std::string& name, const char* key, config::Value value) {
    const std::string index = std::to_string(group);
    const Variant variant{.name = groups.size() == 1 ? name : name + " in group " + index,
                          .edits = {no_baselines, {{"miners", index, key}, std::move(value)}}};
    Shares shares;
    run_variants(
        config, network.task, {&variant, 1}, seeds, quiet,
        [&](std::size_t, std::uint64_t, const RunResult& other) { shares.push_back(share(other.miners, group)); });
    return shares;
  };
  std::vector<SplitGain> gains;
  for (auto& [group, pairs] : groups) {
    pairs.whole = shares_with(group, "one identity", "identities", 1);
    try {
      if (config.miners[group].machines == Machines::separate)
        pairs.shared = shares_with(group, "shared machines", "machines", "shared");
    } catch (const RunError&) {
      // The network does not work on the slower machines, so their part of the gain is not reported.
    }
    gains.push_back({.group = config.miners[group].name,
                     .identities = config.miners[group].identities,
                     .pairs = seeds.size(),
                     .work = gain(pairs.split, pairs.whole, pairs.whole, &GroupShare::work),
                     .say = gain(pairs.split, pairs.whole, pairs.whole, &GroupShare::say),
                     .pay = gain(pairs.split, pairs.whole, pairs.whole, &GroupShare::pay),
                     .pay_from_machines = gain(pairs.split, pairs.shared, pairs.whole, &GroupShare::pay)});
  }
  return gains;
}

}  // namespace stakemine::experiment
