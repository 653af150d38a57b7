// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/gossip_rule.hpp"

#include "core/interruption.hpp"

#include <algorithm>
#include <functional>
#include <set>

namespace stakemine::protocol {

/// What the members of all groups have made of the updates.
struct GossipRule::Steps {
  std::map<MinerIndex, std::size_t> row_of;             ///< each sender's row in the updates, if it is valid
  std::map<MinerIndex, std::vector<double>> of_member;  ///< the change to each member's model
  std::vector<double> used;                             ///< [updates] the mean share among the members of its group
  std::set<std::size_t> selected;                       ///< the updates that the rule has selected for any member
  bool has_result = false;                              ///< for at least one member
  bool knows_shares = true;                             ///< the rule has reported used shares with every result
  std::string refusal = "no group has a valid update";

  /// Records the rule's result for a member. \param inputs the rows of the group's valid updates.
  void add_result(MinerIndex member, const aggregation::Aggregate& step, std::span<const std::size_t> inputs,
                  std::size_t group_size) {
    has_result = true;
    of_member[member] = step.result;
    // Add this member's part to the mean share of each input. Not every rule reports shares, or selects updates.
    if (step.used_shares.empty()) knows_shares = false;
    for (std::size_t i = 0; i < step.used_shares.size(); ++i) {
      double& mean_share = used[inputs[i]];
      mean_share = std::min(1.0, mean_share + step.used_shares[i] / static_cast<double>(group_size));
    }
    if (!step.selected) return;
    for (const std::size_t i : *step.selected) selected.insert(inputs[i]);
  }
};

aggregation::Aggregate GossipRule::step_of(MinerIndex member, LocalRules& rules, const Checked& updates,
                                           std::span<const std::size_t> inputs) const {
  const std::span<const double> members_model = setup_.models->of(member);
  Matrix rows{inputs.size(), updates.rows.columns()};
  std::vector<double> weights;
  std::vector<MinerIndex> senders;
  for (std::size_t index = 0; index < inputs.size(); ++index) {
    // Fill the row with the sender's trained model minus the member's model. The trained model is the sender's model
    // plus its update.
    const std::size_t input = inputs[index];
    const std::span<double> row = rows.row(index);
    updates.rows.visit([&](auto matrix) { std::ranges::copy(matrix.row(input), row.begin()); });
    const std::span<const double> senders_model = setup_.models->of(updates.senders[input]);
    for (std::size_t i = 0; i < members_model.size(); ++i) row[i] += senders_model[i] - members_model[i];
    weights.push_back(updates.weights[input]);
    senders.push_back(updates.senders[input]);
  }

  // Key the rule's random numbers by the group's first sender, so that all members of a group draw the same ones.
  const KeyedRandom random{setup_.seed, Purpose::bucketing, senders.front(), updates.round};
  return rules.apply(
      member,
      {.rows = rows.view(), .weights = weights, .senders = senders, .random = random, .parameters = members_model});
}

void GossipRule::add_group(std::span<const MinerIndex> group, LocalRules& rules, const Checked& updates,
                           Steps& steps) const {
  std::vector<std::size_t> inputs;  // the rows of the group's valid updates
  for (const MinerIndex member : group)
    if (steps.row_of.contains(member)) inputs.push_back(steps.row_of.at(member));
  if (inputs.empty()) return;

  aggregation::Aggregate step;
  for (std::size_t index = 0; index < group.size(); ++index) {
    interruption_point();
    const MinerIndex member = group[index];
    // Reuse the previous member's step if both have equal models, and the rule has no memory.
    const bool may_reuse_step = index > 0 && !rules.has_memory() &&
                                std::ranges::equal(setup_.models->of(member), setup_.models->of(group[index - 1]));
    if (!may_reuse_step) step = step_of(member, rules, updates, inputs);
    if (!step.refused()) {
      steps.add_result(member, step, inputs, group.size());
      continue;
    }

    // The rule has no result, so the member takes its own update as its step, if that update is valid.
    steps.refusal = step.refusal + " (in a group of " + std::to_string(inputs.size()) + ")";
    if (!steps.row_of.contains(member)) continue;
    updates.rows.visit([&](auto matrix) {
      const auto update = matrix.row(steps.row_of.at(member));
      steps.of_member[member].assign(update.begin(), update.end());
    });
  }
}

void GossipRule::do_aggregate(const Checked& updates, aggregation::Memory& memory, aggregation::Aggregate& out) const {
  Steps steps;
  steps.used.resize(updates.weights.size());
  // Find the row of each sender of a valid (`live`) update, and then compute the steps group by group.
  for (const std::size_t row : updates.live) steps.row_of[updates.senders[row]] = row;
  LocalRules rules{*setup_.rule, updates, memory};
  for (const auto& group : setup_.models->groups()) add_group(group, rules, updates, steps);
  if (!steps.has_result) {
    out.refusal = steps.refusal;
    return;
  }
  memory = rules.pack();

  // The aggregate is the mean of the members' steps.
  for (const auto& [member, step] : steps.of_member)
    std::ranges::transform(out.result, step, out.result.begin(), std::plus{});
  for (double& number : out.result) number /= static_cast<double>(steps.of_member.size());

  if (setup_.makes_steps) setup_.models->plan_steps(std::move(steps.of_member));
  if (steps.knows_shares) out.used_shares = std::move(steps.used);
  if (!steps.selected.empty()) out.selected.emplace(steps.selected.begin(), steps.selected.end());
}

}  // namespace stakemine::protocol
