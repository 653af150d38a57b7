// SPDX-License-Identifier: Apache-2.0
#include "protocol/apply_attacks.hpp"

#include "core/interruption.hpp"

#include <algorithm>
#include <map>

namespace stakemine::protocol {
namespace {

// The rows and weights of selected updates. Copies the rows unless the selection is the first updates of the round.
class SomeUpdates {
 public:
  SomeUpdates(const RoundState& round, std::span<const std::size_t> updates, const MergeSeen& merge) {
    if (merge) {
      WorkPlan plan = round.plan;
      keep_updates(plan, merged_.emplace(round.updates), updates);
      merge(plan, *merged_);
      rows_ = merged_->rows();
      weights_ = plan.weight;
      return;
    }
    const ConstMatrix all = round.updates.rows();
    rows_ = {all.data, updates.size(), all.columns};
    if (!updates.empty() && updates.back() + 1 != updates.size()) {
      copied_ = Matrix{updates.size(), all.columns};
      for (std::size_t i = 0; i < updates.size(); ++i) std::ranges::copy(all.row(updates[i]), copied_.row(i).begin());
      rows_ = copied_.view();
    }
    for (const std::size_t update : updates) weights_.push_back(round.plan.weight[update]);
  }
  [[nodiscard]] ConstMatrix rows() const { return rows_; }
  [[nodiscard]] const std::vector<double>& weights() const { return weights_; }

 private:
  Matrix copied_;
  std::optional<UpdateStore> merged_;
  ConstMatrix rows_;
  std::vector<double> weights_;
};

class Attack {
 public:
  Attack(std::uint64_t seed, const Population& population, const TryRule& try_rule, RoundState& round,
         std::size_t first_update)
      : seed_(seed), population_(population), try_rule_(try_rule), round_(round), first_update_(first_update) {}

  void apply(const MergeSeen& merge) {
    std::vector<std::size_t> attacking = attacking_updates();
    if (attacking.empty()) return;
    if (merge)  // The chunks of different groups alternate.
      std::ranges::stable_sort(attacking, {}, [this](std::size_t update) {
        return std::pair{tries_rule(update), population_.group[round_.plan.miner[update]]};
      });
    const SomeUpdates seen{round_, honest_updates(), merge};
    std::span<const std::size_t> group;  // all updates with the same behaviour
    const auto rule = [&](std::span<const double> attack) {
      std::ranges::copy(attack, round_.updates.row(group.front()).begin());
      round_.updates.compress(group.front());
      for (const std::size_t update : group.subspan(1)) copy_update(group.front(), update);
      return try_rule_();
    };
    const adversary::HonestView of_honest = view_of(seen, rule);
    for (auto first = attacking.begin(); first != attacking.end();) {
      const auto last = std::find_if(first, attacking.end(),
                                     [&](std::size_t update) { return &behavior(update) != &behavior(*first); });
      group = {first, last};
      if (behavior(*first).knowledge() == adversary::Knowledge::colluders_updates) {
        const SomeUpdates own{round_, group, merge};
        attack_by(group, view_of(own, {}));
      } else {
        attack_by(group, of_honest);
      }
      first = last;
    }
  }

 private:
  [[nodiscard]] adversary::HonestView view_of(const SomeUpdates& seen, const adversary::RuleFunction& rule) const {
    adversary::HonestView view{seen.rows(), seen.weights(), rule};
    view.remember(round_.aggregate.result);
    return view;
  }
  [[nodiscard]] const adversary::Behavior& behavior(std::size_t update) const {
    return population_.behavior(round_.plan.miner[update]);
  }
  [[nodiscard]] bool tries_rule(std::size_t update) const {
    return behavior(update).knowledge() == adversary::Knowledge::honest_updates_and_rule;
  }
  [[nodiscard]] bool is_honest(std::size_t update) const {
    return behavior(update).is_honest() || round_.is_paused_attacker(round_.plan.miner[update]);
  }

  // The honest updates that attackers see. In a later batch, these are only the updates of earlier batches.
  [[nodiscard]] std::vector<std::size_t> honest_updates() const {
    const std::size_t last = first_update_ == 0 ? round_.plan.size() : first_update_;
    std::vector<std::size_t> honest;
    for (std::size_t update = 0; update < last; ++update)
      if (is_honest(update)) honest.push_back(update);
    return honest;
  }

  // Attackers that try the aggregation rule act last, so that the other attackers' updates are already in place.
  [[nodiscard]] std::vector<std::size_t> attacking_updates() {
    std::vector<std::size_t> attacking;
    for (std::size_t update = first_update_; update < round_.plan.size(); ++update)
      if (!is_honest(update) && !repeats_earlier(update)) attacking.push_back(update);
    std::ranges::stable_partition(attacking, [this](std::size_t update) { return !tries_rule(update); });
    return attacking;
  }

  void copy_update(std::size_t from, std::size_t to) {
    std::ranges::copy(round_.updates.row(from), round_.updates.row(to).begin());
  }

  // If the behaviour sends the same update from every miner and has sent one in an earlier batch, copies that one.
  bool repeats_earlier(std::size_t update) {
    if (first_update_ == 0 || !behavior(update).all_send_the_same()) return false;
    for (; searched_ < first_update_ && !first_sent_.contains(&behavior(update)); ++searched_)
      if (!is_honest(searched_)) first_sent_.try_emplace(&behavior(searched_), searched_);
    const auto sent = first_sent_.find(&behavior(update));
    if (sent == first_sent_.end()) return false;
    copy_update(sent->second, update);
    return true;
  }

  void attack_by(std::span<const std::size_t> group, const adversary::HonestView& view) {
    const adversary::Behavior& shared_behavior = behavior(group.front());
    const bool all_send_first = shared_behavior.all_send_the_same() && !view.empty();
    for (const std::size_t update : group) {
      if (all_send_first && update != group.front()) {
        copy_update(group.front(), update);
        continue;
      }
      interruption_point();
      const MinerIndex miner = round_.plan.miner[update];
      adversary::Sender sender{miner, round_.number, {seed_, Purpose::behavior, miner, round_.number}};
      shared_behavior.forge(view, sender, round_.updates.row(update));
      round_.updates.compress(update);
    }
  }

  std::uint64_t seed_;
  const Population& population_;
  const TryRule& try_rule_;
  RoundState& round_;
  std::size_t first_update_;
  std::map<const adversary::Behavior*, std::size_t> first_sent_;  // among the first `searched_` updates
  std::size_t searched_ = 0;
};

}  // namespace

void apply_attacks(std::uint64_t seed, const Population& population, const TryRule& try_rule, RoundState& round,
                   std::size_t first_update, const MergeSeen& merge) {
  Attack{seed, population, try_rule, round, first_update}.apply(merge);
}

}  // namespace stakemine::protocol
