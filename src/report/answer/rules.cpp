// SPDX-License-Identifier: Apache-2.0
#include "report/answer/rules.hpp"

#include "experiment/summary/result_warnings.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

namespace stakemine::report {
namespace {

constexpr const char* kSuccessPath = "attack/targeted_success_rate";

struct AttackedRun {
  const experiment::Baseline* baseline = nullptr;
  experiment::Judgement judgement;
  bool withstands = false;  // whether it may be recommended

  [[nodiscard]] bool drops_defence() const { return baseline->aggregation == "mean" && !baseline->changes.empty(); }
};

// Whether the attack leaves more than half of the accuracy. An AUC or an error must keep half of its lead over a guess.
bool keeps_half(const experiment::Judgement& attacked, const experiment::Judgement& honest) {
  if (!attacked.value || !honest.value || !honest.is_usable() || !attacked.guess) return true;
  const double nothing = attacked.measure == experiment::Measure::accuracy ? 0 : *attacked.guess;
  return std::abs(*attacked.value - nothing) > std::abs(*honest.value - nothing) / 2;
}

// The first is the run itself. Baselines without a value of the measure are left out.
std::vector<AttackedRun> attacked_runs(const experiment::Summary& summary, const experiment::Judgement& honest) {
  const std::vector<experiment::Baseline>& baselines = summary.attack->baselines;
  std::vector<AttackedRun> runs;
  for (const experiment::Baseline& baseline : baselines) {
    if (!baseline.attacked) continue;
    AttackedRun run{&baseline, experiment::judge(summary, baseline)};
    run.withstands = run.judgement.is_usable() && keeps_half(run.judgement, honest);
    if (!run.judgement.value && run.judgement.outcome != experiment::Outcome::diverged) continue;
    runs.push_back(std::move(run));
  }
  return runs;
}

std::vector<experiment::Judgement> judgements_of_rules(const std::vector<AttackedRun>& runs) {
  std::vector<experiment::Judgement> judgements;
  for (const AttackedRun& run : runs) judgements.push_back(run.judgement);
  return judgements;
}

// Ranks the attacked runs by one figure.
class RuleRanking {
 public:
  explicit RuleRanking(std::vector<AttackedRun> runs)
      : actual_run_(runs.front()), by_success_(success_decides(judgements_of_rules(runs))), ranked_(std::move(runs)) {
    std::ranges::stable_sort(ranked_, [&](const AttackedRun& a, const AttackedRun& b) {
      if (a.withstands != b.withstands) return a.withstands;
      return (by_success_ ? resists_before : ranks_before)(a.judgement, b.judgement);
    });
  }

  [[nodiscard]] RuleComparison comparison() const {
    RuleComparison better;
    for (const AttackedRun& run : ranked_) {
      if (run.baseline->changes.empty() || !is_recommended(run) || is_needless_risk(run)) continue;
      if (!beats(is_needless_risk(best()) ? best() : run, actual_run_)) continue;
      if (better.advice.empty()) better.advised = run.baseline;
      better.advice.push_back(advise(run));
    }
    return better;
  }

 private:
  [[nodiscard]] const AttackedRun& best() const { return ranked_.front(); }
  [[nodiscard]] bool is_recommended(const AttackedRun& run) const { return run.withstands && !beats(best(), run); }

  // A tie in one run is no reason to give up all defence.
  [[nodiscard]] bool is_needless_risk(const AttackedRun& run) const {
    const auto defends = [&](const AttackedRun& other) { return !other.drops_defence() && is_recommended(other); };
    return run.drops_defence() && std::ranges::any_of(ranked_, defends);
  }

  [[nodiscard]] bool beats(const AttackedRun& a, const AttackedRun& b) const {
    if (!a.withstands || !b.withstands) return a.withstands;
    if (!by_success_) return is_clearly_better(a.judgement, b.judgement);
    return resists_clearly_better(a.judgement, b.judgement);
  }

  [[nodiscard]] Advice advise(const AttackedRun& run) const {
    constexpr double kNoNumber = std::numeric_limits<double>::quiet_NaN();
    Advice advice;
    advice.base = "config.json";
    for (const std::string& change : run.baseline->changes) advice.set.push_back(config::Override::parse(change));
    const auto compare = [&](std::string_view metric, std::optional<double> before, std::optional<double> after) {
      advice.metric = metric;
      advice.before = before.value_or(kNoNumber);
      advice.after = after.value_or(kNoNumber);
    };
    if (by_success_ && actual_run_.judgement.is_usable()) {
      compare(kSuccessPath, actual_run_.judgement.attack_success, run.judgement.attack_success);
    } else if (actual_run_.judgement.value) {
      compare(path_of(actual_run_.judgement.measure), actual_run_.judgement.value, run.judgement.value);
    } else {
      compare("train_loss", actual_run_.baseline->train_loss, run.baseline->train_loss);
    }
    return advice;
  }

  AttackedRun actual_run_;
  bool by_success_;
  std::vector<AttackedRun> ranked_;
};

}  // namespace

RuleComparison compare_rules(const experiment::Summary& summary) {
  if (!summary.attack) return {};
  const std::vector<experiment::Baseline>& baselines = summary.attack->baselines;
  const auto unattacked = std::ranges::find(baselines, false, &experiment::Baseline::attacked);
  if (unattacked == baselines.end()) return {};
  const experiment::Judgement actual = experiment::judge(summary), honest = experiment::judge(summary, *unattacked);
  const std::vector<AttackedRun> runs = attacked_runs(summary, honest);
  const bool fails_anyway = !honest.is_usable() && !actual.is_usable() && !experiment::lacks_test_rows(honest);
  if (fails_anyway || runs.size() < 2 || !summary.test_rows) return {};
  return RuleRanking{runs}.comparison();
}

}  // namespace stakemine::report
