// SPDX-License-Identifier: Apache-2.0
#include "study/judge/trade_offs.hpp"

#include <algorithm>
#include <set>

namespace stakemine::study {
namespace {

// Indices of requirements. The index after the last one stands for a failure that no limit explains.
using RequirementSet = std::set<std::size_t>;

// Returns the requirements that the check of a design does not confirm.
RequirementSet doubted_requirements(const Goal& goal, const DesignCheck& check) {
  RequirementSet doubted;
  // Add those that the new seeds do not confirm. Constraint i of a sample belongs to requirement i.
  const Sample fresh = sample_of(goal, check.design);
  for (std::size_t i = 0; i < fresh.constraints.size(); ++i)
    if (fresh.constraints[i].ruling() != Ruling::confirmed) doubted.insert(i);
  // If a time limit was too tight for slower hardware, add those that fail there.
  if (check.doubts.ruling != Ruling::no_margin) return doubted;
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

  // Whether the checks have turned this design down in favour of the chosen one.
  [[nodiscard]] bool is_rejected(std::size_t index) const {
    if (index == result_.chosen) return false;
    const bool has_lost_its_check = result_.check_of(index) != nullptr;
    if (has_lost_its_check) return true;
    if (result_.checks.empty()) return false;
    // The checks have passed over an unchecked design if it meets the goal, and is better than the chosen one.
    const Standing standing = standing_of(goal_, result_.designs[index]);
    return standing.meets() && standing < standing_of(goal_, chosen());
  }

  // Returns the requirements because of which a design was rejected. A design without a check of its own shares the
  // failures of the other rejected ones.
  [[nodiscard]] RequirementSet reasons_of_rejection(std::size_t index) const {
    const DesignCheck* const check_of_design = result_.check_of(index);
    if (check_of_design != nullptr) return doubted_requirements(goal_, *check_of_design);
    RequirementSet reasons;
    for (const DesignCheck& check : result_.checks)
      if (check.index != result_.chosen) reasons.merge(doubted_requirements(goal_, check));
    return reasons;
  }

  [[nodiscard]] bool is_rejected_only_for(std::size_t index, std::size_t requirement) const {
    return reasons_of_rejection(index) == RequirementSet{requirement};
  }

  // Whether this requirement is the only one that a design misses. \param criteria those of that design.
  [[nodiscard]] bool misses_only(std::size_t index, const Criteria& criteria, std::size_t requirement) const {
    if (is_rejected(index)) return is_rejected_only_for(index, requirement);
    return missed_requirements(goal_, criteria) == std::vector{requirement};
  }

  // Whether this requirement keeps the objective from being better.
  [[nodiscard]] bool binds(std::size_t requirement) const {
    constexpr double kClose = 0.01;
    const Criteria chosen_criteria = criteria_of(goal_, chosen()).value();
    const double chosen_objective = chosen_criteria.front();
    const double chosen_figure = chosen_criteria[requirement + 1];  // The objective comes first.
    // Test whether the chosen design is at the limit. A figure of 0, such as no loss, does not count, because it is
    // natural and not forced by the limit.
    const bool is_at_limit = chosen_figure != 0 && goal_.requirements[requirement].distance(chosen_figure) <= kClose;
    if (is_at_limit) return true;

    // Look for a clearly better design that only this requirement excludes.
    for (std::size_t index = 0; index < result_.designs.size(); ++index) {
      const std::optional<Criteria> criteria = criteria_of(goal_, result_.designs[index]);
      if (!criteria) continue;
      const bool is_better = goal_.gain(criteria->front(), chosen_objective) > kClose;
      if (is_better && misses_only(index, *criteria, requirement)) return true;
    }
    return false;
  }

  // Whether the results of the checks allow this design under the changed goal.
  // \param share by which `changed` loosens the limit of `requirement`; a negative share tightens it.
  [[nodiscard]] bool passes_checks(std::size_t index, const Goal& changed, std::size_t requirement,
                                   double share) const {
    const DesignCheck* const check = result_.check_of(index);
    if (index == result_.chosen) {
      // The chosen design must meet a tighter limit under its new seeds too.
      const bool is_looser = share > 0;
      if (is_looser || check == nullptr) return true;
      const Sample on_new_seeds = sample_of(changed, check->design);
      return on_new_seeds.constraints[requirement].holds;
    }
    if (!is_rejected(index)) return true;

    // A rejected design passes only if the limit is looser and was its only failure. If it has a check, those runs must
    // also confirm the changed goal.
    const bool is_tighter = share < 0;
    if (is_tighter || !is_rejected_only_for(index, requirement)) return false;
    return check == nullptr || doubted_requirements(changed, *check).empty();
  }

  // Returns the best design that meets the goal if one limit is looser by this share. The chosen design wins a tie.
  [[nodiscard]] std::optional<std::size_t> best_with_limit(std::size_t requirement, double share) const {
    const Goal changed = goal_.loosened(requirement, share);
    std::optional<std::size_t> best;
    Standing best_standing;  // begins as that of a design without a result
    for (std::size_t index = 0; index < result_.designs.size(); ++index) {
      const Design& design = result_.designs[index];
      if (!design.has_all_seeds) continue;
      const Standing standing = standing_of(changed, design);
      if (!standing.meets()) continue;
      const bool wins_tie = standing == best_standing && index == result_.chosen;
      const bool is_better = standing < best_standing || wins_tie;
      if (!is_better || !passes_checks(index, changed, requirement, share)) continue;
      best = index;
      best_standing = standing;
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
