// SPDX-License-Identifier: Apache-2.0
#include "study/judge/next_best_designs.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::study {

NextBestDesigns::NextBestDesigns(const Goal& goal, const DesignTools& tools, SearchResult& result, Proposer propose)
    : goal_(goal), tools_(tools), result_(result), propose_(std::move(propose)) {}

void NextBestDesigns::teach(Judge& judge) {
  judge.learn_misses(sample_of(goal_, result_.chosen_design()));
}

std::optional<std::size_t> NextBestDesigns::safer(Judge& judge) {
  constexpr std::size_t kMaxChecks = 8;
  if (result_.checks.size() == kMaxChecks) return std::nullopt;
  const std::optional<std::size_t> next = find_next();
  if (next) judge.learn_misses(sample_of(goal_, result_.designs[*next]));
  return next;
}

std::optional<std::size_t> NextBestDesigns::find_next() {
  if (propose_) {
    const std::optional<std::size_t> proposed = propose_(result_.checks.back());
    if (proposed && can_follow(*proposed)) return proposed;
  }
  std::vector<std::pair<Standing, std::size_t>> ranked;
  for (std::size_t index = 0; index < result_.designs.size(); ++index)
    ranked.emplace_back(standing_of(goal_, result_.designs[index]), index);
  std::ranges::sort(ranked);
  for (const auto& [standing, index] : ranked)
    if (can_follow(index)) return index;
  return std::nullopt;
}

// Whether a design has had no check, meets the goal under all seeds of the study, and may be safer than the last one.
bool NextBestDesigns::can_follow(std::size_t index) {
  Design& design = result_.designs[index];
  if (result_.check_of(index) != nullptr || !standing_of(goal_, design).meets()) return false;
  if (design.has_all_seeds) return may_be_safer(sample_of(goal_, design));
  // The design has run only under the first seed. Run the other seeds of the study, and then ask again.
  design.has_all_seeds = tools_.fill(index, design, {.first = 1, .count = tools_.seeds - 1}, Hardware::as_described);
  if (!design.has_all_seeds) throw RunsAreMissing{};
  return can_follow(index);
}

// Whether the next design may be safer than the one whose check has just failed. If not, it could pass only by luck.
// \param next its runs under the seeds of the study.
bool NextBestDesigns::may_be_safer(const Sample& next) const {
  const DesignCheck& failed = result_.checks.back();
  const Sample on_new_seeds = sample_of(goal_, failed.design);
  const Sample on_study_seeds = sample_of(goal_, result_.designs[failed.index]);
  // Accept any design if a rare fault or a time limit may have caused the failure. The seeds of the study say nothing
  // about these.
  const bool has_chance_faults = on_study_seeds.runs.front().unobserved_faults.has_value();
  const bool has_tested_time_limit = !failed.slower.runs.empty();  // Only that test uses slower hardware.
  if (has_chance_faults || has_tested_time_limit) return true;

  // Go through the constraints that the check has left in doubt. In each, `next` must have more slack than the failed
  // design had under the same seeds of the study.
  for (std::size_t i = 0; i < goal_.requirements.size(); ++i) {
    const Constraint& in_check = on_new_seeds.constraints[i];
    const Constraint& in_study = on_study_seeds.constraints[i];
    if (in_check.ruling() == Ruling::confirmed) continue;
    // If several seeds of the study all gave the same margin, they met no bad run, so their slack proves nothing.
    const bool is_slack_informative = in_study.varies() || on_study_seeds.runs.size() == 1;
    const bool compares_slack = goal_.in_runs || (in_check.varies() && is_slack_informative);
    if (compares_slack && next.constraints[i].slack <= in_study.slack) return false;
  }
  return true;
}

}  // namespace stakemine::study
