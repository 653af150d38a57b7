// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/honest_losses.hpp"

#include "core/tree_sum.hpp"

#include <vector>

namespace stakemine::experiment {
namespace {

std::vector<bool> honest_groups(const MinerTable& miners) {
  std::vector<bool> is_honest;
  for (const std::string& behavior : miners.behavior_names) is_honest.push_back(behavior == "honest");
  return is_honest;
}

}  // namespace

double unpaid_share_of(const MinerTable& miners) {
  const std::vector<bool> is_honest = honest_groups(miners);
  std::uint64_t working = 0;
  std::uint64_t unpaid = 0;
  for (std::size_t miner = 0; miner < miners.results.size(); ++miner) {
    const bool has_worked = miners.results[miner] > 0 || miners.compute_s[miner] > 0;
    if (!is_honest[miners.group[miner]] || !has_worked) continue;
    ++working;
    if (miners.reward[miner] == 0) ++unpaid;
  }
  return working > 0 ? static_cast<double>(unpaid) / static_cast<double>(working) : 0;
}

double honest_slashed_share_of(const MinerTable& miners) {
  const std::vector<bool> is_honest = honest_groups(miners);
  std::vector<double> stakes;
  std::vector<double> slashed;
  for (std::size_t miner = 0; miner < miners.slashed.size(); ++miner) {
    if (!is_honest[miners.group[miner]]) continue;
    stakes.push_back(miners.stake[miner]);
    slashed.push_back(miners.slashed[miner]);
  }
  const double stake = tree_sum(stakes);
  return stake > 0 ? tree_sum(slashed) / stake : 0;
}

}  // namespace stakemine::experiment
