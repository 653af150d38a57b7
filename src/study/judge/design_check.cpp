// SPDX-License-Identifier: Apache-2.0
#include "study/judge/design_check.hpp"

#include "experiment/summary/equal_miners.hpp"
#include "study/judge/confirm.hpp"
#include "study/judge/single_runs.hpp"
#include "study/runs/changes.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

// Offers the designs of a study to confirm(): first the chosen one, and then its successors.
class DesignCandidate final : public Candidate {
 public:
  DesignCandidate(const Goal& goal, const DesignTools& tools, Successors& successors, SearchResult& result)
      : goal_(goal), tools_(tools), successors_(successors), result_(result), first_(result.chosen.value()) {}

  // Returns false if a run is missing.
  bool run() && {
    successors_.teach(judge_);
    begin_check(first_);
    constexpr std::uint64_t kMinNewSeeds = 3;  // Fewer would often refute a design by chance.
    const SeedRange new_seeds{.first = tools_.seeds, .count = std::max(kMinNewSeeds, tools_.seeds)};
    Doubts doubts = confirm(*this, new_seeds, judge_);
    if (lacks_runs_) doubts.lacks_runs = true;
    if (!result_.checks.empty()) chosen_check().doubts = doubts;
    return !doubts.lacks_runs;
  }

 private:
  [[nodiscard]] DesignCheck& present_check() const { return result_.checks.back(); }
  [[nodiscard]] DesignCheck& chosen_check() const {
    return *std::ranges::find(result_.checks, result_.chosen, &DesignCheck::index);
  }
  JudgeRules rules() override { return present_check().rules; }
  void record(Ruling ruling) override { present_check().doubts.ruling = ruling; }

  // Makes a design the present candidate. Returns false if there is none.
  bool begin_check(std::optional<std::size_t> index) {
    if (!index) return false;
    const Design& design = result_.designs[*index];
    const Design& with_runs = design.runs.empty() ? result_.designs[first_] : design;
    const double assigned_shards = with_runs.runs.front().work.value_or(RunWork{}).assigned;  // 0 in older journals
    JudgeRules rules = JudgeRules::of(tools_.config(*index), design.changes, assigned_shards, goal_.in_runs);
    if (std::ranges::any_of(sample_of(goal_, with_runs).constraints, &Constraint::varies)) rules.is_stochastic = true;
    result_.checks.push_back({.index = *index, .rules = rules});
    return true;
  }

  bool fall_back() override try { return begin_check(successors_.safer(judge_)); } catch (const RunsAreMissing&) {
    lacks_runs_ = true;
    return false;
  }

  bool refine() override try { return begin_check(successors_.bolder()); } catch (const RunsAreMissing&) {
    lacks_runs_ = true;
    return false;
  }

  // Runs the present candidate, and keeps these runs in its check.
  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    DesignCheck& check = present_check();
    if (!check.rules.is_stochastic) seeds.count = 1;  // All seeds give the same run.
    Design fresh = result_.designs[check.index];
    fresh.runs.clear();
    fresh.has_all_seeds = false;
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

  Ruling settle() override {
    const bool is_last_check_empty = present_check().design.runs.empty();  // A run for it was missing.
    if (is_last_check_empty) result_.checks.pop_back();
    if (result_.checks.empty()) return Ruling::untested;
    if (const DesignCheck* const best = result_.best_check()) {
      result_.chosen = best->index;
    } else if (goal_.in_runs) {
      give_up_share();
    }
    return chosen_check().doubts.ruling;
  }

  // Names the design that came closest. The few seeds of the search are no evidence for any share.
  void give_up_share() {
    const auto seen_share = [this](const DesignCheck& check) {
      return runs_that_hold(goal_, check.judged()).lower_bound();
    };
    result_.chosen = std::ranges::max_element(result_.checks, {}, seen_share)->index;
    result_.outcome = PlanOutcome::out_of_reach;
  }

  LongerRuns repeat_for_longer() override {
    if (tools_.long_runs == nullptr || result_.best_check() == nullptr) return {};
    DesignCheck& check = chosen_check();
    LongRunSubject subject{.name = text_of_changes(check.design.changes) + mark_of(tools_.speeds),
                           .config = [&] { return tools_.config(check.index); },
                           .first_trial = {.seed = check.design.runs.front().seed},
                           .metrics = goal_.metrics,
                           .figures = watched_figures(goal_)};
    // Take the runs up to the first gap in their seeds. Gaps occur if the sweep varies the seed itself.
    for (const RunView& run : check.design.runs) {
      const std::uint64_t next_seed = subject.first_trial.seed + subject.short_runs.size();
      if (run.seed != next_seed) break;
      subject.short_runs.push_back(run);
    }
    check.long_run = study::repeat_for_longer(std::move(subject), *tools_.long_runs);
    return {.of_answer = {check.long_run}};
  }

  // Repeats the whole search, because a small change of a figure can move the best design far.
  NoisyRuns repeat_with_noise() override {
    if (result_.is_share_refuted()) return {};
    const bool shares_link = has_flag(result_.designs[first_].runs.front(), common_figure::kSharesLink);
    if (!shares_link || !experiment::may_stay_in_step(tools_.config(first_))) return {};
    SearchResult noisy = tools_.repeat_with_noise(PlanSteps::search);
    if (noisy.outcome == PlanOutcome::unfinished) return {.are_missing = true};
    if (has_same_objective(noisy)) return {};

    // Check the other answer too, because the user gets to see it.
    noisy = tools_.repeat_with_noise(PlanSteps::search_and_check);
    if (noisy.outcome == PlanOutcome::unfinished) return {.are_missing = true};
    result_.with_noise = std::make_shared<const SearchResult>(std::move(noisy));
    return {.changes_answer = true};
  }

  [[nodiscard]] bool has_same_objective(const SearchResult& noisy) const {
    if (noisy.outcome == PlanOutcome::out_of_reach) return false;
    const double exact = criteria_of(goal_, result_.designs[first_]).value().front();
    return !is_moved_by_noise(exact, criteria_of(goal_, noisy.chosen_design()).value().front());
  }

  const Goal& goal_;
  const DesignTools& tools_;
  Successors& successors_;
  SearchResult& result_;
  std::size_t first_;  // the design that the search has chosen
  Judge judge_;
  bool lacks_runs_ = false;
};

}  // namespace

const DesignCheck* SearchResult::check_of(std::optional<std::size_t> index) const {
  const auto found = std::ranges::find(checks, index, &DesignCheck::index);
  return found == checks.end() ? nullptr : &*found;
}

const DesignCheck* SearchResult::best_check() const {
  const DesignCheck* last_confirmed = nullptr;
  const DesignCheck* last_that_held = nullptr;
  for (const DesignCheck& check : checks) {
    if (check.doubts.ruling == Ruling::confirmed) last_confirmed = &check;
    if (check.doubts.ruling >= Ruling::by_chance) last_that_held = &check;
  }
  return last_confirmed != nullptr ? last_confirmed : last_that_held;
}

const Design& SearchResult::boundary() const {
  return designs[checks.empty() ? chosen.value() : checks.front().index];
}

const Design& SearchResult::chosen_design() const {
  const Design& design = designs[chosen.value()];
  const DesignCheck* const check = check_of(chosen);
  return design.runs.empty() && check != nullptr ? check->design : design;
}

bool check_designs(const Goal& goal, const DesignTools& tools, Successors& successors, SearchResult& result) {
  return DesignCandidate{goal, tools, successors, result}.run();
}

}  // namespace stakemine::study
