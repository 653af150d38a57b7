// SPDX-License-Identifier: Apache-2.0
#include "study/judge/trade_offs.hpp"

#include <algorithm>
#include <set>

namespace stakemine::study {
namespace {

// Indices of requirements. The index after the last one stands for a failure that no limit explains.
using RequirementSet = std::set<std::size_t>;

// The requirements that the check does not confirm.
RequirementSet doubted_requirements(const Goal& goal, const DesignCheck& check) {
  RequirementSet doubted;
  const Sample fresh = sample_of(goal, check.design);
  for (std::size_t i = 0; i < fresh.constraints.size(); ++i)
    if (fresh.constraints[i].ruling() != Ruling::confirmed) doubted.insert(i);
  if (check.ruling != Ruling::no_margin) return doubted;
  const Sample slower = sample_of(goal, check.slower);
  for (std::size_t i = 0; i < slower.constraints.size(); ++i)
    if (!slower.constraints[i].holds) doubted.insert(i);
  return doubted;
}

class TradeOffFinder {
 public:
  TradeOffFinder(const Goal& goal, const SearchResult& result) : goal_(goal), result_(result) {}

  [[nodiscard]] TradeOff of(std::size_t requirement) const {
    return {.binds = binds(requirement),
            .looser = best_with_limit(requirement, kLimitStep),
            .tighter = best_with_limit(requirement, -kLimitStep)};
  }

 private:
  [[nodiscard]] const Design& chosen() const { return result_.designs[*result_.chosen]; }

  [[nodiscard]] bool is_rejected(std::size_t index) const {
    if (index == result_.chosen) return false;
    if (result_.check_of(index) != nullptr) return true;
    const Design& design = result_.designs[index];
    const Standing standing = standing_of(goal_, design);
    return !result_.checks.empty() && standing.meets() && standing < standing_of(goal_, chosen());
  }

  // A rejected design without a check of its own shares the failures of the others.
  [[nodiscard]] RequirementSet reasons_of_rejection(std::size_t index) const {
    if (const DesignCheck* const own = result_.check_of(index)) return doubted_requirements(goal_, *own);
    RequirementSet reasons;
    for (const DesignCheck& check : result_.checks)
      if (check.index != result_.chosen) reasons.merge(doubted_requirements(goal_, check));
    return reasons;
  }

  [[nodiscard]] bool misses_only(std::size_t index, const Criteria& criteria, std::size_t requirement) const {
    if (is_rejected(index)) return reasons_of_rejection(index) == RequirementSet{requirement};
    return missed_requirements(goal_, criteria) == std::vector{requirement};
  }

  [[nodiscard]] bool binds(std::size_t requirement) const {
    constexpr double kClose = 0.01;
    const Criteria of_chosen = criteria_of(goal_, chosen()).value();
    // A figure of 0, such as no loss, has not been pushed to its limit.
    const double figure = of_chosen[requirement + 1];
    if (figure != 0 && goal_.requirements[requirement].distance(figure) <= kClose) return true;
    for (std::size_t index = 0; index < result_.designs.size(); ++index) {
      const std::optional<Criteria> criteria = criteria_of(goal_, result_.designs[index]);
      const bool is_better = criteria && goal_.gain(criteria->front(), of_chosen.front()) > kClose;
      if (is_better && misses_only(index, *criteria, requirement)) return true;
    }
    return false;
  }

  // Whether the checks allow the design under the changed goal, whose one limit has moved by this share.
  [[nodiscard]] bool passes_checks(std::size_t index, const Goal& changed, std::size_t requirement,
                                   double share) const {
    const DesignCheck* const check = result_.check_of(index);
    if (index == result_.chosen)
      return share > 0 || check == nullptr || sample_of(changed, check->design).constraints[requirement].holds;
    if (!is_rejected(index)) return true;
    if (share < 0 || reasons_of_rejection(index) != RequirementSet{requirement}) return false;
    return check == nullptr || doubted_requirements(changed, *check).empty();
  }

  [[nodiscard]] std::optional<std::size_t> best_with_limit(std::size_t requirement, double share) const {
    const Goal changed = goal_.loosened(requirement, share);
    std::optional<std::size_t> best;
    Standing of_best;
    for (std::size_t index = 0; index < result_.designs.size(); ++index) {
      if (!result_.designs[index].has_all_seeds) continue;
      const Standing standing = standing_of(changed, result_.designs[index]);
      const bool is_better = standing < of_best || (standing == of_best && index == result_.chosen);
      if (!standing.meets() || !is_better || !passes_checks(index, changed, requirement, share)) continue;
      best = index;
      of_best = standing;
    }
    return best;
  }

  const Goal& goal_;
  const SearchResult& result_;
};

}  // namespace

std::vector<TradeOff> trade_offs_of(const Goal& goal, const SearchResult& result) {
  const TradeOffFinder finder{goal, result};
  std::vector<TradeOff> trade_offs;
  trade_offs.reserve(goal.requirements.size());
  for (std::size_t i = 0; i < goal.requirements.size(); ++i) trade_offs.push_back(finder.of(i));
  return trade_offs;
}

}  // namespace stakemine::study
