// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/tree_rule.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/interruption.hpp"
#include "stakemine/core/tree_sum.hpp"
#include "stakemine/network/tree_network.hpp"

#include "protocol/grouped_updates.hpp"

#include <algorithm>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// The updates that the parents of one level receive.
struct TreeRule::Level {
  Matrix results;                     ///< of the level below; empty at the lowest level, whose updates are the miners'
  std::vector<std::size_t> row;       ///< [updates] in `results`, or in the miners' updates
  std::vector<double> weight;         ///< [updates]
  std::vector<std::uint32_t> parent;  ///< [updates] who receives it
  std::vector<std::uint32_t> sender;  ///< [updates] a miner, or an aggregator

  void add(std::size_t its_row, double its_weight, std::uint32_t its_sender, std::uint32_t its_parent) {
    sender.push_back(its_sender);
    row.push_back(its_row);
    weight.push_back(its_weight);
    parent.push_back(its_parent);
  }
};

aggregation::Aggregate TreeRule::combine(LocalRules& parents, const Checked& updates, const Level& level,
                                         std::span<const std::size_t> inputs) const {
  Matrix rows{inputs.size(), updates.rows.columns()};
  std::vector<double> weights;
  std::vector<MinerIndex> senders;
  const bool is_lowest = level.results.rows == 0;
  const aggregation::Rows source = is_lowest ? updates.rows : aggregation::Rows{level.results.view()};
  source.visit([&](auto matrix) {
    for (const std::size_t input : inputs) {
      std::ranges::copy(matrix.row(level.row[input]), rows.row(weights.size()).begin());
      weights.push_back(level.weight[input]);
      if (is_lowest || setup_.rule->has_memory()) senders.push_back(level.sender[input]);
    }
  });
  const std::uint32_t parent = level.parent[inputs.front()];
  aggregation::Aggregate combined =
      parents.apply(parent, {.rows = rows.view(),
                             .weights = weights,
                             .senders = senders,
                             .random = KeyedRandom{setup_.seed, Purpose::bucketing, parent, updates.round},
                             .parameters = updates.parameters});
  if (inputs.size() == 1) {
    if (combined.refused()) combined.result = std::move(rows.data);
    combined.refusal.clear();
    combined.used_shares = {1.0};  // The rule has nothing to choose from.
  } else if (combined.refused() && parent != setup_.tree->shape().coordinator()) {
    combined.refusal += " (at aggregator " + std::to_string(parent) + ")";
  }
  return combined;
}

void TreeRule::do_aggregate(const Checked& updates, aggregation::Memory& memory, aggregation::Aggregate& out) const {
  STAKEMINE_ASSERT(updates.senders.size() == updates.weights.size(), "the senders determine the parents");
  const network::TreeNetwork& tree = *setup_.tree;
  LocalRules parents{*setup_.rule, updates, memory};
  Level level;
  for (const std::size_t row : updates.live)
    level.add(row, updates.weights[row], updates.senders[row], tree.parent_of_miner(updates.senders[row]));
  // For each miner's update: the update of the current level that contains it, and the share of it that is left.
  std::vector<std::size_t> part_of(updates.live.size());
  std::iota(part_of.begin(), part_of.end(), std::size_t{0});
  std::vector<double> used(updates.weights.size());
  for (const std::size_t row : updates.live) used[row] = 1;
  bool knows_shares = updates.diagnostics == aggregation::Diagnostics::used_shares;

  for (std::uint32_t remaining = tree.shape().levels() + 1; remaining-- > 0;) {
    Level next;
    next.results.columns = updates.rows.columns();
    std::vector<std::size_t> result_of(level.row.size());
    std::vector<double> share_of(level.row.size());
    const auto apply = [&](std::span<const std::size_t> inputs) {
      if (out.refused()) return;
      interruption_point();
      const aggregation::Aggregate combined = combine(parents, updates, level, inputs);
      out.refusal = combined.refusal;
      knows_shares = knows_shares && !combined.used_shares.empty();
      std::vector<double> weights;
      for (const std::size_t input : inputs) {
        result_of[input] = next.results.rows;
        if (knows_shares) share_of[input] = combined.used_shares[weights.size()];
        weights.push_back(level.weight[input]);
      }
      next.results.data.insert(next.results.data.end(), combined.result.begin(), combined.result.end());
      next.add(next.results.rows++, tree_sum(weights), level.parent[inputs.front()],
               remaining > 0 ? tree.parent_of(level.parent[inputs.front()]) : 0);
    };
    for_each_group(
        level.row.size(), [&](std::size_t input) { return level.parent[input]; }, apply);
    if (out.refused()) return;
    for (std::size_t i = 0; i < part_of.size(); ++i) {
      used[updates.live[i]] *= share_of[part_of[i]];
      part_of[i] = result_of[part_of[i]];
    }
    level = std::move(next);
  }
  memory = parents.pack();
  out.result = std::move(level.results.data);
  if (knows_shares) out.used_shares = std::move(used);
}

}  // namespace stakemine::protocol
