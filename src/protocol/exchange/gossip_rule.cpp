// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/gossip_rule.hpp"

#include "stakemine/core/interruption.hpp"

#include <algorithm>
#include <functional>
#include <set>

namespace stakemine::protocol {

/// What the members of all groups have made of the updates.
struct GossipRule::Steps {
  std::map<MinerIndex, std::size_t> row_of;  ///< of each valid update
  std::map<MinerIndex, std::vector<double>> of_member;
  std::vector<double> used;  ///< [updates] the mean share among the members of its group
  std::set<std::size_t> selected;
  bool has_result = false, knows_shares = true;
  std::string refusal = "no group has a valid update";
};

aggregation::Aggregate GossipRule::step_of(MinerIndex member, LocalRules& members, const Checked& updates,
                                           std::span<const std::size_t> inputs) const {
  const std::span<const double> own = setup_.models->of(member);
  Matrix rows{inputs.size(), updates.rows.columns()};
  std::vector<double> weights;
  std::vector<MinerIndex> senders;
  for (const std::size_t input : inputs) {
    const std::span<double> row = rows.row(weights.size());
    updates.rows.visit([&](auto matrix) { std::ranges::copy(matrix.row(input), row.begin()); });
    const std::span<const double> other = setup_.models->of(updates.senders[input]);
    for (std::size_t i = 0; i < own.size(); ++i) row[i] += other[i] - own[i];
    weights.push_back(updates.weights[input]);
    senders.push_back(updates.senders[input]);
  }
  return members.apply(member, {.rows = rows.view(),
                                .weights = weights,
                                .senders = senders,
                                .random = KeyedRandom{setup_.seed, Purpose::bucketing, senders.front(), updates.round},
                                .parameters = own});
}

void GossipRule::add_group(std::span<const MinerIndex> group, LocalRules& members, const Checked& updates,
                           Steps& steps) const {
  std::vector<std::size_t> inputs;
  for (const MinerIndex member : group)
    if (steps.row_of.contains(member)) inputs.push_back(steps.row_of.at(member));
  if (inputs.empty()) return;
  aggregation::Aggregate step;
  for (std::size_t place = 0; place < group.size(); ++place) {
    interruption_point();
    const MinerIndex member = group[place];
    const bool is_like_last = place > 0 && !members.has_memory() &&
                              std::ranges::equal(setup_.models->of(member), setup_.models->of(group[place - 1]));
    if (!is_like_last) step = step_of(member, members, updates, inputs);
    if (step.refused()) {
      steps.refusal = step.refusal + " (in a group of " + std::to_string(inputs.size()) + ")";
      if (!steps.row_of.contains(member)) continue;
      updates.rows.visit([&](auto matrix) {
        const auto own = matrix.row(steps.row_of.at(member));
        steps.of_member[member].assign(own.begin(), own.end());
      });
      continue;
    }
    steps.has_result = true;
    steps.of_member[member] = step.result;
    steps.knows_shares = steps.knows_shares && !step.used_shares.empty();
    for (std::size_t i = 0; i < step.used_shares.size(); ++i)
      steps.used[inputs[i]] =
          std::min(1.0, steps.used[inputs[i]] + step.used_shares[i] / static_cast<double>(group.size()));
    for (const std::size_t i : step.selected.value_or(std::vector<std::size_t>{})) steps.selected.insert(inputs[i]);
  }
}

void GossipRule::do_aggregate(const Checked& updates, aggregation::Memory& memory, aggregation::Aggregate& out) const {
  Steps steps;
  steps.used.resize(updates.weights.size());
  for (const std::size_t row : updates.live) steps.row_of[updates.senders[row]] = row;
  LocalRules members{*setup_.rule, updates, memory};
  for (const auto& group : setup_.models->groups()) add_group(group, members, updates, steps);
  if (!steps.has_result) {
    out.refusal = steps.refusal;
    return;
  }
  memory = members.pack();
  for (const auto& [member, step] : steps.of_member)
    std::ranges::transform(out.result, step, out.result.begin(), std::plus{});
  for (double& number : out.result) number /= static_cast<double>(steps.of_member.size());
  if (setup_.makes_steps) setup_.models->plan_steps(std::move(steps.of_member));
  if (steps.knows_shares) out.used_shares = std::move(steps.used);
  if (!steps.selected.empty()) out.selected.emplace(steps.selected.begin(), steps.selected.end());
}

}  // namespace stakemine::protocol
