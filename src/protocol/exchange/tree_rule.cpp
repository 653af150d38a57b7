// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/tree_rule.hpp"

#include "stakemine/core/assert.hpp"

#include "core/interruption.hpp"
#include "core/tree_sum.hpp"
#include "network/tree/tree_network.hpp"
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

/// Holds the results into which the parents of one level have combined their updates.
struct TreeRule::CombinedLevel {
  Level next;                          ///< Their results are the updates of the next level.
  std::vector<std::size_t> result_of;  ///< [updates] the update of `next` that contains each
  std::vector<double> share_of;        ///< [updates] the share of each that its parent has used
  bool knows_shares = true;            ///< `share_of` is valid: it was asked for, and each parent has reported it
  std::string refusal;                 ///< empty if all parents have a result
};

aggregation::Aggregate TreeRule::combine(LocalRules& parents, const Checked& updates, const Level& level,
                                         std::span<const std::size_t> inputs) const {
  // Gather the parent's updates. Above the lowest level, only a rule with memory needs their senders.
  Matrix rows{inputs.size(), updates.rows.columns()};
  std::vector<double> weights;
  std::vector<MinerIndex> senders;
  const bool is_lowest = level.results.rows == 0;
  const aggregation::Rows source = is_lowest ? updates.rows : aggregation::Rows{level.results.view()};
  source.visit([&](auto matrix) {
    for (std::size_t index = 0; index < inputs.size(); ++index) {
      const std::size_t input = inputs[index];
      std::ranges::copy(matrix.row(level.row[input]), rows.row(index).begin());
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
    // Pass a single update on if the rule refuses it. It counts as fully used, because the rule has no choice.
    if (combined.refused()) combined.result = std::move(rows.data);
    combined.refusal.clear();
    combined.used_shares = {1.0};
  } else if (combined.refused() && parent != setup_.tree->shape().coordinator()) {
    combined.refusal += " (at aggregator " + std::to_string(parent) + ")";
  }
  return combined;
}

TreeRule::CombinedLevel TreeRule::combine_level(LocalRules& parents, const Checked& updates, const Level& level,
                                                std::uint32_t height) const {
  const network::TreeNetwork& tree = *setup_.tree;
  const bool is_top_level = height > tree.shape().levels();  // Its only parent is the coordinator.
  const std::size_t count = level.row.size();
  CombinedLevel outcome;
  outcome.result_of.resize(count);
  outcome.share_of.resize(count);
  outcome.knows_shares = updates.diagnostics == aggregation::Diagnostics::used_shares;
  Matrix& results = outcome.next.results;
  results.columns = updates.rows.columns();

  // Group the updates by their parent, and let each parent combine its group.
  const auto parent_of_input = [&](std::size_t input) { return level.parent[input]; };
  for_each_group(count, parent_of_input, [&](std::span<const std::size_t> inputs) {
    if (!outcome.refusal.empty()) return;  // An earlier parent has refused.
    interruption_point();
    const aggregation::Aggregate combined = combine(parents, updates, level, inputs);
    outcome.refusal = combined.refusal;
    if (combined.used_shares.empty()) outcome.knows_shares = false;

    // Note what has become of each of this parent's updates.
    const std::size_t result_row = results.rows;
    std::vector<double> weights;
    for (std::size_t index = 0; index < inputs.size(); ++index) {
      const std::size_t input = inputs[index];
      outcome.result_of[input] = result_row;
      if (outcome.knows_shares) outcome.share_of[input] = combined.used_shares[index];
      weights.push_back(level.weight[input]);
    }

    // The parent sends its result to its own parent, with the sum of the weights.
    results.data.insert(results.data.end(), combined.result.begin(), combined.result.end());
    ++results.rows;
    const std::uint32_t sender = level.parent[inputs.front()];
    const std::uint32_t receiver = is_top_level ? 0 : tree.parent_of(sender);  // unused at the top
    outcome.next.add(result_row, tree_sum(weights), sender, receiver);
  });
  return outcome;
}

void TreeRule::do_aggregate(const Checked& updates, aggregation::Memory& memory, aggregation::Aggregate& out) const {
  STAKEMINE_ASSERT(updates.senders.size() == updates.weights.size(), "the senders determine the parents");
  const network::TreeNetwork& tree = *setup_.tree;
  LocalRules parents{*setup_.rule, updates, memory};

  // The lowest level has the miners' valid (`live`) updates.
  Level level;
  for (const std::size_t row : updates.live) {
    const MinerIndex miner = updates.senders[row];
    level.add(row, updates.weights[row], miner, tree.parent_of_miner(miner));
  }

  // Follow each valid update up the tree. At each level, `contained_in[i]` is the index of the level's update that
  // contains valid update i.
  std::vector<std::size_t> contained_in(updates.live.size());
  std::iota(contained_in.begin(), contained_in.end(), std::size_t{0});
  std::vector<double> used(updates.weights.size());  // [all updates] the share that the parents so far have used
  for (const std::size_t row : updates.live) used[row] = 1;
  bool knows_shares = true;

  const std::uint32_t height_of_coordinator = tree.shape().levels() + 1;
  for (std::uint32_t height = 1; height <= height_of_coordinator; ++height) {
    CombinedLevel combined = combine_level(parents, updates, level, height);
    if (!combined.refusal.empty()) {
      out.refusal = std::move(combined.refusal);
      return;
    }
    if (!combined.knows_shares) knows_shares = false;
    for (std::size_t i = 0; i < contained_in.size(); ++i) {
      const std::size_t input = contained_in[i];
      used[updates.live[i]] *= combined.share_of[input];
      contained_in[i] = combined.result_of[input];
    }
    level = std::move(combined.next);
  }

  // Only the coordinator's result is left.
  memory = parents.pack();
  out.result = std::move(level.results.data);
  if (knows_shares) out.used_shares = std::move(used);
}

}  // namespace stakemine::protocol
