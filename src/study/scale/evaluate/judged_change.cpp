// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/judged_change.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::study {

bool can_be_lengthened(const FieldChange& field) {
  return is_time_limit(field) && field.set.empty();
}

Evaluator::JudgedChange::JudgedChange(Evaluator& evaluator, std::uint64_t nodes, Change& change, SeedRange first,
                                      double messages, std::uint64_t max_seeds)
    : evaluator_(evaluator), nodes_(nodes), change_(change), seeds_(first) {
  rules_.is_stochastic = !evaluator.is_exact(nodes, change, Fidelity::real);
  // Test a change of a time limit on slower hardware too, if the network model allows that.
  rules_.tests_margin = std::ranges::any_of(change, is_time_limit) && can_be_slowed(evaluator.study_.base());
  rules_.is_at_boundary = false;  // No search has pushed the change to the limit of a condition.

  // Let the judge add seeds within the budget, unless the test begins with a single one.
  double max_messages = kMaxAssignments;  // the judge's budget for one candidate
  if (is_large(evaluator.study_)) max_messages = std::min(evaluator.budget().of_extras(), kMaxAssignments);
  const auto affordable_seeds = static_cast<std::uint64_t>(max_messages / messages);
  const std::uint64_t allowed_seeds = std::min(max_seeds, affordable_seeds);
  rules_.max_seeds = seeds_.count == 1 ? 1 : std::max(seeds_.count, allowed_seeds);
}

Doubts Evaluator::JudgedChange::decide(Question question) {
  question_ = std::move(question);
  Judge judge;
  return study::confirm(*this, seeds_, judge);
}

std::optional<Sample> Evaluator::JudgedChange::measure(SeedRange seeds, Hardware hardware) {
  STAKEMINE_ASSERT(!evaluator_.has_chosen_with(seeds), "no seed that confirms a change has chosen it");
  ruling_ = Ruling::untested;  // A ruling on fewer seeds does not stand if these runs are missing.
  const std::uint64_t missing_before = evaluator_.probes_.missing();
  std::optional<Sample> sample = question_.measure(seeds);
  if (!sample) return std::nullopt;

  // Add the constraint that slower hardware keeps nearly all work. Use as many seeds as the test began with.
  double kept_work = 1;
  if (hardware != Hardware::as_described) {
    const SeedRange seeds_of_margin{seeds.first, rules_.is_stochastic ? seeds_.count : 1};
    kept_work = evaluator_.share_kept_on(hardware, nodes_, change_, seeds_of_margin);
  }
  const bool lacks_runs = evaluator_.probes_.missing() > missing_before;
  if (lacks_runs) return std::nullopt;
  sample->constraints.push_back({.holds = experiment::is_negligible_loss(1 - kept_work), .slack = kept_work});
  return sample;
}

// Lengthens the time limits, if they are the reason why the change has failed.
bool Evaluator::JudgedChange::fall_back() {
  constexpr int kMaxSteps = 4;
  if (std::ranges::none_of(change_, can_be_lengthened) || steps_ == kMaxSteps) return false;
  // `is_tight`: they lose work on the written hardware. `no_margin`: they lose work on slower hardware.
  const bool has_short_limits = is_tight || ruling_ == Ruling::no_margin;
  if (!has_short_limits) return false;
  ++steps_;
  for (FieldChange& field : change_) {
    if (!can_be_lengthened(field)) continue;
    if (is_tight) {
      // Double the limit, and round it down to a round number.
      field.target = round_number(step_at_most(2 * field.target));
    } else {
      // Lengthen the limit by as much as the slower hardware lengthens all times.
      constexpr PlanGoal kLengthening = PlanGoal::least;
      field.target = with_margin(kLengthening, field.target);
    }
  }
  return true;
}

}  // namespace stakemine::study
