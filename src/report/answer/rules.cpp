// SPDX-License-Identifier: Apache-2.0
#include "report/answer/rules.hpp"

#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr const char* kSuccessPath = "attack/targeted_success_rate";

struct AttackedRun {
  const experiment::Baseline* baseline = nullptr;
  experiment::Judgement judgement;
  std::string name;
  std::size_t index = 0;    // among the baselines
  bool withstands = false;  // whether it may be recommended

  [[nodiscard]] bool drops_defence() const { return name == "mean" && !baseline->changes.empty(); }

  [[nodiscard]] Clause measure() const {
    if (!judgement.value) return say("a run that {}", outcome_words(judgement.outcome));
    return Clause{figure_in_summary(baseline_path(index, judgement.measure), *judgement.value, measure_text(judgement))}
        .of(name);
  }
  [[nodiscard]] Clause success() const {
    const double share = judgement.attack_success.value_or(0);
    const std::string path = fmt::format("attack/baselines/{}/targeted_success_rate", index);
    return Clause{figure_in_summary(path, share, format_percent(share))}.of(name);
  }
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
    AttackedRun run{&baseline, experiment::judge(summary, baseline), baseline.aggregation};
    run.index = static_cast<std::size_t>(&baseline - baselines.data());
    run.withstands = run.judgement.is_usable() && keeps_half(run.judgement, honest);
    if (!run.judgement.value && run.judgement.outcome != experiment::Outcome::diverged) continue;
    // The plain mean resists no attack, so its steps belong to the advice. The summary names them before a semicolon.
    if (runs.empty() && summary.aggregation.starts_with("mean after "))
      run.name = summary.aggregation.substr(0, summary.aggregation.find(';'));
    if (!runs.empty() && run.name == runs.front().name && baseline.byzantine_share)
      run.name += fmt::format(" with byzantine_share {}", *baseline.byzantine_share);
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
      : own_(runs.front()), by_success_(success_decides(judgements_of_rules(runs))), ranked_(std::move(runs)) {
    std::ranges::stable_sort(ranked_, [&](const AttackedRun& a, const AttackedRun& b) {
      if (a.withstands != b.withstands) return a.withstands;
      return (by_success_ ? resists_before : ranks_before)(a.judgement, b.judgement);
    });
  }

  [[nodiscard]] const AttackedRun& best() const { return ranked_.front(); }
  [[nodiscard]] bool is_by_success() const { return by_success_; }
  [[nodiscard]] bool is_recommended(const AttackedRun& run) const { return run.withstands && !beats(best(), run); }

  [[nodiscard]] Clause recommendation() const {
    if (by_success_) return recommend("the attack succeeds on", " of the targeted rows", options());
    return recommend(measure_label(own_.judgement), " under this attack", options());
  }

  [[nodiscard]] Clause none_withstands() const {
    std::vector<Clause> results;
    for (const AttackedRun& run : ranked_) results.push_back(say("{} for `{}`", run.measure(), run.name));
    return say("{} withstands this attack: {} {}.",
               ranked_.size() == 2 ? std::string{"Neither rule that was tried"}
                                   : fmt::format("None of the {} rules that were tried", ranked_.size()),
               measure_label(own_.judgement), list_clauses(results, "and"));
  }

  [[nodiscard]] Clause successes() const {
    std::vector<Clause> results;
    for (const AttackedRun& run : ranked_)
      if (run.withstands) results.push_back(say("{} for `{}`", run.success(), run.name));
    return say("The success of the attack on the targeted rows is {}.", list_clauses(results, "and"));
  }

  [[nodiscard]] std::string basis() const {
    constexpr const char* kNotTried = "No other rule was tried.";
    if (!has_tie(options())) return kNotTried;
    return fmt::format("{} {}", by_success_ ? kSuccessTieRule : tie_rule(own_.judgement), kNotTried);
  }

  [[nodiscard]] std::vector<Advice> advice() const {
    std::vector<Advice> all;
    for (const AttackedRun& run : ranked_) {
      if (run.baseline->changes.empty() || !is_recommended(run) || is_needless_risk(run)) continue;
      if (beats(is_needless_risk(best()) ? best() : run, own_)) all.push_back(advise(run));
    }
    return all;
  }

  [[nodiscard]] Clause risk_of_mean() const {
    const auto mean = std::ranges::find_if(ranked_, &AttackedRun::drops_defence);
    if (mean == ranked_.end() || !is_recommended(*mean) || is_recommended(own_)) return {};
    return "But `mean` has no defence, so it can fail under another seed or a stronger attack.";
  }

 private:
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

  [[nodiscard]] std::vector<Option> options() const {
    std::vector<Option> all;
    for (const AttackedRun& run : ranked_)
      all.push_back({.name = run.name, .value = value_of(run), .is_clearly_worse = !is_recommended(run)});
    if (is_needless_risk(best()) && !all[1].is_clearly_worse && all.back().is_clearly_worse) std::swap(all[0], all[1]);
    return all;
  }

  [[nodiscard]] Clause value_of(const AttackedRun& run) const {
    if (!by_success_) return run.measure();
    return run.judgement.is_usable() ? run.success() : say("a run that {}", outcome_words(run.judgement));
  }

  [[nodiscard]] Advice advise(const AttackedRun& run) const {
    constexpr double kNoNumber = std::numeric_limits<double>::quiet_NaN();
    Advice one;
    one.base = "config.json";
    for (const std::string& change : run.baseline->changes) one.set.push_back(config::Override::parse(change));
    const auto compare = [&](std::string_view metric, std::optional<double> before, std::optional<double> after) {
      one.metric = metric;
      one.before = before.value_or(kNoNumber);
      one.after = after.value_or(kNoNumber);
    };
    if (by_success_ && own_.judgement.is_usable()) {
      compare(kSuccessPath, own_.judgement.attack_success, run.judgement.attack_success);
    } else if (own_.judgement.value) {
      compare(path_of(own_.judgement.measure), own_.judgement.value, run.judgement.value);
    } else {
      compare("train_loss", own_.baseline->train_loss, run.baseline->train_loss);
    }
    return one;
  }

  AttackedRun own_;
  bool by_success_;
  std::vector<AttackedRun> ranked_;
};

// Empty if the attack made no difference that the reader would notice.
Clause without_attackers(const experiment::Judgement& own, const experiment::Judgement& honest, std::size_t index) {
  if (!honest.value) return {};
  const bool is_alike = own.interval ? own.interval->contains(*honest.value)
                                     : !is_clearly_better(honest, own) && !is_clearly_better(own, honest);
  if ((is_alike || own.value == honest.value) && own.is_usable()) return {};
  return say("Without attackers, the {} is {}.", measure_label(honest),
             figure_in_summary(baseline_path(index, honest.measure), *honest.value, measure_text(honest)));
}

// Whether no rule is shown to withstand the attack, but more test rows might show it.
bool is_undecided(const std::vector<AttackedRun>& runs, const experiment::Judgement& honest) {
  const auto may_be_unharmed = [&](const AttackedRun& run) {
    const auto& interval = run.judgement.interval;
    return lacks_test_rows(run.judgement) && interval && interval->high >= honest.value;
  };
  return std::ranges::none_of(runs, &AttackedRun::withstands) &&
         (lacks_test_rows(honest) || std::ranges::any_of(runs, may_be_unharmed));
}

// The attack may still be the cause of another failure than that of the honest network.
Clause failure_without_attackers(const experiment::Judgement& own, const experiment::Judgement& honest) {
  if (honest.outcome != own.outcome) return say("Even without attackers, the model {}.", outcome_words(honest));
  return say("The attack is not the cause: without attackers, the model {} too.", outcome_words(honest));
}

}  // namespace

std::string baseline_path(std::size_t index, experiment::Measure measure) {
  return fmt::format("attack/baselines/{}/{}", index, column_of(measure));
}

RuleComparison compare_rules(const experiment::Summary& summary) {
  if (!summary.attack) return {};
  const std::vector<experiment::Baseline>& baselines = summary.attack->baselines;
  const auto unattacked = std::ranges::find(baselines, false, &experiment::Baseline::attacked);
  if (unattacked == baselines.end()) return {};
  const experiment::Judgement own = experiment::judge(summary), honest = experiment::judge(summary, *unattacked);
  const std::vector<AttackedRun> runs = attacked_runs(summary, honest);
  const Clause unharmed = without_attackers(own, honest, static_cast<std::size_t>(unattacked - baselines.begin()));
  if (is_undecided(runs, honest))
    return {.sentences = {"The test rows are too few to tell which rule withstands this attack.", unharmed},
            .advice = {}};
  if (!honest.is_usable() && !own.is_usable() && !lacks_test_rows(honest))
    return {.sentences = {failure_without_attackers(own, honest)}, .advice = {}};
  if (runs.size() < 2 || !summary.test_rows) {
    if (own.is_usable()) return {};
    return {.sentences = {unharmed}, .advice = {}};
  }

  const RuleRanking ranking{runs};
  const AttackedRun& best = ranking.best();
  RuleComparison comparison{.sentences = {}, .advice = ranking.advice(), .basis = ranking.basis()};
  std::vector<Clause>& sentences = comparison.sentences;
  sentences.push_back(best.withstands ? ranking.recommendation() : ranking.none_withstands());
  if (best.withstands && ranking.is_by_success()) {
    sentences.push_back(say("With `{}`, the {} is {}.", best.name, measure_label(own), best.measure()));
  } else if (best.withstands && best.judgement.attack_success) {
    // A good accuracy must not hide an attack that mostly succeeds. But a model can miss a rare class even without an
    // attack, so the success of the attack does not come first if the measure is the AUC.
    const bool leads = best.judgement.attack_success > 0.5 && own.measure != experiment::Measure::auc;
    sentences.insert(leads ? sentences.begin() : sentences.end(), ranking.successes());
  }
  for (const AttackedRun& run : runs)
    if (run.baseline->byzantine_share > 0.0 && ranking.is_recommended(run) && run.name == run.baseline->aggregation)
      sentences.emplace_back(fmt::format("For this result, `{}` needs \"byzantine_share\": {:.3g}.", run.name,
                                         *run.baseline->byzantine_share));
  sentences.push_back(ranking.risk_of_mean());
  sentences.push_back(unharmed);
  if (summary.attack->weight_share >= 0.5)
    sentences.emplace_back("Attackers have half of the weight or more, so no rule is safe.");
  return comparison;
}

}  // namespace stakemine::report
