// SPDX-License-Identifier: Apache-2.0
#include "study/judge/design_check.hpp"

#include "study/old_formats.hpp"
#include "study/runs/changes.hpp"

#include <algorithm>
#include <array>

namespace stakemine::study {
namespace {

class DesignSource final : public CandidateSource {
 public:
  DesignSource(const Goal& goal, SeedRange seeds, const DesignTools& tools, SearchResult& result)
      : goal_(goal), seeds_(seeds), tools_(tools), result_(result) {}

  bool run() && {
    admit(*result_.chosen);
    const bool is_complete =
        tools_.old_rules ? decide_as_old_judge(judge_, *this, seeds_) : judge_.decide(*this, seeds_);
    if (present().design.runs.empty()) result_.checks.pop_back();
    if (const DesignCheck* const best = best_tested(result_.checks)) {
      result_.chosen = best->index;
      repeat(result_.checks[static_cast<std::size_t>(best - result_.checks.data())]);
    }
    return is_complete && !lacks_runs_;
  }

 private:
  [[nodiscard]] DesignCheck& present() const { return result_.checks.back(); }
  void record(Ruling ruling) override { present().ruling = ruling; }

  JudgeRules rules() override {
    const Design& design = result_.designs[present().index];
    const double shards = design.runs.front().work.value_or(RunWork{}).assigned;
    return tools_.old_rules.value_or(JudgeRules::of(tools_.config(present().index), design.changes, shards));
  }

  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    DesignCheck& check = present();
    Design fresh = result_.designs[check.index];
    fresh.runs.clear();
    if (!tools_.fill(check.index, fresh, seeds, hardware)) return std::nullopt;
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

  // The design stays the answer if it fails in longer runs, because the user may mean a short job.
  void repeat(DesignCheck& check) {
    if (tools_.long_runs == nullptr) return;
    LongRunSubject subject{.name = text_of_changes(check.design.changes),
                           .config = [&] { return tools_.config(check.index); },
                           .first_trial = {.seed = check.design.runs.front().seed},
                           .layout = goal_.layout,
                           .figures = watched_figures(goal_)};
    for (const RunView& run : check.design.runs) {
      if (run.seed != subject.first_trial.seed + subject.short_runs.size()) break;  // An axis of seeds leaves gaps.
      subject.short_runs.push_back(run);
    }
    check.long_run = repeat_for_longer(std::move(subject), *tools_.long_runs);
    if (check.long_run == nullptr) return;
    check.ruling = check.long_run->revised(check.ruling);
    lacks_runs_ = lacks_runs_ || check.long_run->lacks_runs;
  }

  // Whether the next design has more slack than the failed one under the study's own seeds. If not, it could pass only
  // by luck. These seeds say nothing if a rare fault or a time limit has caused the failure.
  [[nodiscard]] bool may_be_safer(const Sample& next) const {
    const Sample fresh = sample_of(goal_, present().design), own = sample_of(goal_, result_.designs[present().index]);
    if (own.runs.front().unobserved_faults || !present().slower.runs.empty()) return true;
    for (std::size_t i = 0; i < own.constraints.size(); ++i) {
      const bool is_in_doubt = fresh.constraints[i].ruling() != Ruling::confirmed && fresh.constraints[i].varies();
      const bool tells = own.constraints[i].varies() || own.runs.size() == 1;
      if (is_in_doubt && tells && next.constraints[i].slack <= own.constraints[i].slack) return false;
    }
    return true;
  }

  // Makes a design the candidate if it meets the goal under all seeds of the study, and has had no check.
  bool admit(std::size_t index) {
    Design& design = result_.designs[index];
    if (lacks_runs_ || result_.check_of(index) != nullptr || !standing_of(goal_, design).meets()) return false;
    if (!design.has_all_seeds) {
      design.has_all_seeds = tools_.fill(index, design, {1, seeds_.first - 1}, Hardware::as_described);
      lacks_runs_ = !design.has_all_seeds;
      return admit(index);
    }
    const Sample sample = sample_of(goal_, design);
    if (!result_.checks.empty() && !tools_.old_rules && !may_be_safer(sample)) return false;
    judge_.learn_misses(sample);
    result_.checks.push_back({index});
    return true;
  }

  bool fall_back() override {
    constexpr std::size_t kMostChecks = 8, kMostOldChecks = 5;
    if (tools_.old_rules && (present().ruling != Ruling::refuted || !criteria_of(goal_, present().design)))
      return false;
    if (result_.checks.size() == (tools_.old_rules ? kMostOldChecks : kMostChecks)) return false;
    if (const auto index = tools_.propose ? tools_.propose(present()) : std::nullopt; index && admit(*index))
      return true;
    std::vector<std::pair<Standing, std::size_t>> ranked;
    for (const Design& design : result_.designs) ranked.emplace_back(standing_of(goal_, design), ranked.size());
    std::ranges::sort(ranked);
    return std::ranges::any_of(ranked, [this](const auto& one) { return admit(one.second); });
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
