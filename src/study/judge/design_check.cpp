// SPDX-License-Identifier: Apache-2.0
#include "study/judge/design_check.hpp"

#include "study/old_formats.hpp"
#include "study/runs/changes.hpp"

#include <algorithm>
#include <array>

namespace stakemine::study {
namespace {

// Offers the designs of a study to the judge: first the chosen one, and then the next best ones.
class DesignSource final : public CandidateSource {
 public:
  DesignSource(const Goal& goal, SeedRange seeds, const DesignTools& tools, SearchResult& result)
      : goal_(goal), seeds_(seeds), tools_(tools), result_(result) {}

  bool run() && {
    try_as_candidate(*result_.chosen);
    const bool is_complete = ask_judge();
    const bool is_last_check_empty = present_check().design.runs.empty();  // A run for it was missing.
    if (is_last_check_empty) result_.checks.pop_back();
    const DesignCheck* const best = best_tested(result_.checks);
    if (best != nullptr) {
      result_.chosen = best->index;
      // Find the same check again without `const`, because longer runs may revise it.
      const auto index_of_check = static_cast<std::size_t>(best - result_.checks.data());
      check_in_longer_runs(result_.checks[index_of_check]);
    }
    return is_complete && !lacks_runs_;
  }

 private:
  // Returns false if a run is missing.
  bool ask_judge() {
    if (tools_.old_rules) return decide_as_old_judge(judge_, *this, seeds_);
    return judge_.decide(*this, seeds_);
  }

  [[nodiscard]] DesignCheck& present_check() const { return result_.checks.back(); }
  void record(Ruling ruling) override { present_check().ruling = ruling; }

  // Returns the rules for the present candidate, unless the journal of an old release dictates its own.
  JudgeRules rules() override {
    const std::size_t index = present_check().index;
    const Design& design = result_.designs[index];
    const double assigned_shards = design.runs.front().work.value_or(RunWork{}).assigned;  // 0 in older journals
    const JudgeRules current_rules = JudgeRules::of(tools_.config(index), design.changes, assigned_shards);
    return tools_.old_rules.value_or(current_rules);
  }

  // Runs the present candidate, and keeps these runs in its check.
  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    DesignCheck& check = present_check();
    Design fresh = result_.designs[check.index];
    fresh.runs.clear();
    const bool has_all_runs = tools_.fill(check.index, fresh, seeds, hardware);
    if (!has_all_runs) return std::nullopt;
    switch (hardware) {
      case Hardware::as_described:
        check.design = fresh;
        break;
      case Hardware::slower:
        check.slower = fresh;
        break;
      case Hardware::slower_with_long_limits:
        check.long_limits = fresh;
        break;
    }
    return sample_of(goal_, fresh);
  }

  // Repeats a design for longer, and revises its ruling if it fails there. The design stays the answer even then,
  // because the user may mean a short job.
  void check_in_longer_runs(DesignCheck& check) {
    if (tools_.long_runs == nullptr) return;
    LongRunSubject subject{.name = text_of_changes(check.design.changes),
                           .config = [&] { return tools_.config(check.index); },
                           .first_trial = {.seed = check.design.runs.front().seed},
                           .layout = goal_.layout,
                           .figures = watched_figures(goal_)};
    // Take the runs up to the first gap in their seeds. Gaps occur if the sweep varies the seed itself.
    for (const RunView& run : check.design.runs) {
      const std::uint64_t next_seed = subject.first_trial.seed + subject.short_runs.size();
      if (run.seed != next_seed) break;
      subject.short_runs.push_back(run);
    }
    check.long_run = repeat_for_longer(std::move(subject), *tools_.long_runs);
    if (check.long_run == nullptr) return;
    check.ruling = check.long_run->revised(check.ruling);
    lacks_runs_ = lacks_runs_ || check.long_run->lacks_runs;
  }

  // Whether the next design may be safer than the one whose check has just failed. If not, it could pass only by luck.
  // \param next its runs under the seeds of the study.
  [[nodiscard]] bool may_be_safer(const Sample& next) const {
    const DesignCheck& failed = present_check();
    const Sample on_new_seeds = sample_of(goal_, failed.design);
    const Sample on_study_seeds = sample_of(goal_, result_.designs[failed.index]);
    // Accept any design if a rare fault or a time limit may have caused the failure. The seeds of the study say nothing
    // about these.
    const bool has_chance_faults = on_study_seeds.runs.front().unobserved_faults.has_value();
    const bool has_tested_time_limit = !failed.slower.runs.empty();  // Only that test uses slower hardware.
    if (has_chance_faults || has_tested_time_limit) return true;

    // Go through the constraints that the check has left in doubt. In each, `next` must have more slack than the failed
    // design had under the same seeds of the study.
    for (std::size_t i = 0; i < on_study_seeds.constraints.size(); ++i) {
      const Constraint& in_check = on_new_seeds.constraints[i];
      const Constraint& in_study = on_study_seeds.constraints[i];
      const bool is_in_doubt = in_check.ruling() != Ruling::confirmed && in_check.varies();
      // If several seeds of the study all gave the same margin, they met no bad run, so their slack proves nothing.
      const bool is_slack_informative = in_study.varies() || on_study_seeds.runs.size() == 1;
      const bool has_no_more_slack = next.constraints[i].slack <= in_study.slack;
      if (is_in_doubt && is_slack_informative && has_no_more_slack) return false;
    }
    return true;
  }

  // Makes a design the candidate if it has had no check, meets the goal under all seeds of the study, and may be safer
  // than the present candidate. Returns whether it did.
  bool try_as_candidate(std::size_t index) {
    Design& design = result_.designs[index];
    const bool has_had_check = result_.check_of(index) != nullptr;
    if (lacks_runs_ || has_had_check) return false;
    if (!standing_of(goal_, design).meets()) return false;
    if (!design.has_all_seeds) {
      // The design has run only under the first seed. Run the other seeds of the study, and then try again.
      const std::uint64_t study_seed_count = seeds_.first;  // The judge's seeds follow those of the study.
      const SeedRange other_seeds{.first = 1, .count = study_seed_count - 1};
      design.has_all_seeds = tools_.fill(index, design, other_seeds, Hardware::as_described);
      lacks_runs_ = !design.has_all_seeds;
      return try_as_candidate(index);
    }
    const Sample sample = sample_of(goal_, design);
    const bool is_fallback = !result_.checks.empty();
    const bool must_be_safer = is_fallback && !tools_.old_rules;  // Old releases did not demand it.
    if (must_be_safer && !may_be_safer(sample)) return false;
    judge_.learn_misses(sample);
    result_.checks.push_back({.index = index});  // The last check is that of the present candidate.
    return true;
  }

  // Whether a further design may get a check.
  [[nodiscard]] bool may_check_further_design() const {
    constexpr std::size_t kMaxChecks = 8;
    constexpr std::size_t kMaxOldChecks = 5;
    if (!tools_.old_rules) return result_.checks.size() != kMaxChecks;
    // An old release went on only if the present design was refuted and had a result.
    if (present_check().ruling != Ruling::refuted) return false;
    const bool has_result = criteria_of(goal_, present_check().design).has_value();
    return has_result && result_.checks.size() != kMaxOldChecks;
  }

  // Tries the design that the search proposes, and then all designs from the best to the worst.
  bool fall_back() override {
    if (!may_check_further_design()) return false;
    if (tools_.propose) {
      const std::optional<std::size_t> proposed = tools_.propose(present_check());
      if (proposed && try_as_candidate(*proposed)) return true;
    }
    std::vector<std::pair<Standing, std::size_t>> ranked;
    for (std::size_t index = 0; index < result_.designs.size(); ++index)
      ranked.emplace_back(standing_of(goal_, result_.designs[index]), index);
    std::ranges::sort(ranked);
    bool has_candidate = false;
    for (const auto& [standing, index] : ranked) {
      has_candidate = try_as_candidate(index);
      if (has_candidate) break;
    }
    return has_candidate;
  }

  const Goal& goal_;
  SeedRange seeds_;
  const DesignTools& tools_;
  SearchResult& result_;
  Judge judge_;
  bool lacks_runs_ = false;
};

}  // namespace

const DesignCheck* SearchResult::check_of(std::optional<std::size_t> index) const {
  const auto found = std::ranges::find(checks, index, &DesignCheck::index);
  return found == checks.end() ? nullptr : &*found;
}

bool check_designs(const Goal& goal, SeedRange seeds, const DesignTools& tools, SearchResult& result) {
  return DesignSource{goal, seeds, tools, result}.run();
}

}  // namespace stakemine::study
