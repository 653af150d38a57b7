// SPDX-License-Identifier: Apache-2.0
#include "report/answer/rules.hpp"

#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <limits>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr const char* kSuccessPath = "attack/targeted_success_rate";

struct AttackedRun {
  const experiment::Baseline* baseline = nullptr;
  experiment::Judgement judgement;
  std::string name;
};

// The first is the run itself. Baselines without a value of the measure are left out.
std::vector<AttackedRun> attacked_runs(const experiment::Summary& summary,
                                       const std::vector<experiment::Baseline>& baselines) {
  std::vector<AttackedRun> runs;
  for (const experiment::Baseline& baseline : baselines) {
    if (!baseline.attacked) continue;
    AttackedRun run{&baseline, experiment::judge(summary, baseline), baseline.aggregation};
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

bool resists_clearly_better(const experiment::Judgement& first, const experiment::Judgement& second) {
  constexpr double kClearDifference = 0.1;
  return first.is_usable() && first.attack_success && second.attack_success &&
         *first.attack_success + kClearDifference < *second.attack_success;
}

// Poisoned data can leave the accuracy as it is. Rules are then compared by the success of the attack, provided that
// the one which resists best has no clearly worse model.
bool success_decides(const std::vector<AttackedRun>& runs) {
  return std::ranges::any_of(runs, [&](const AttackedRun& one) {
    const auto resists = [&](const AttackedRun& other) {
      return resists_clearly_better(one.judgement, other.judgement);
    };
    const auto learns = [&](const AttackedRun& other) { return is_clearly_better(other.judgement, one.judgement); };
    return std::ranges::any_of(runs, resists) && std::ranges::none_of(runs, learns);
  });
}

// Ranks the attacked runs by one figure.
class RuleRanking {
 public:
  explicit RuleRanking(std::vector<AttackedRun> runs)
      : own_(runs.front()), by_success_(success_decides(runs)), ranked_(std::move(runs)) {
    std::ranges::stable_sort(ranked_, [&](const AttackedRun& a, const AttackedRun& b) {
      if (!by_success_ || !a.judgement.is_usable() || !b.judgement.is_usable())
        return ranks_before(a.judgement, b.judgement);
      return a.judgement.attack_success < b.judgement.attack_success;
    });
  }

  [[nodiscard]] const AttackedRun& best() const { return ranked_.front(); }
  [[nodiscard]] std::size_t size() const { return ranked_.size(); }
  [[nodiscard]] bool is_by_success() const { return by_success_; }

  [[nodiscard]] std::string recommendation() const {
    std::vector<Option> options;
    options.reserve(ranked_.size());
    for (const AttackedRun& run : ranked_)
      options.push_back({.name = run.name, .value = text_of(run), .is_clearly_worse = beats(best(), run)});
    if (by_success_) return recommend("the attack succeeds on", " of the targeted rows", options);
    return recommend(measure_label(own_.judgement), " under this attack", options);
  }

  [[nodiscard]] std::vector<Advice> advice() const {
    std::vector<Advice> all;
    for (const AttackedRun& run : ranked_)
      if (!run.baseline->changes.empty() && beats(run, own_) && !beats(best(), run)) all.push_back(advise(run));
    return all;
  }

 private:
  [[nodiscard]] bool beats(const AttackedRun& a, const AttackedRun& b) const {
    if (!a.judgement.is_usable()) return false;
    if (!by_success_ || !b.judgement.is_usable()) return is_clearly_better(a.judgement, b.judgement);
    return resists_clearly_better(a.judgement, b.judgement);
  }

  [[nodiscard]] std::string text_of(const AttackedRun& run) const {
    if (by_success_ && run.judgement.is_usable()) return format_percent(run.judgement.attack_success.value_or(0));
    if (!by_success_ && run.judgement.value) return measure_text(run.judgement);
    return fmt::format("a run that {}", outcome_words(run.judgement.outcome));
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

std::string none_withstands(const RuleRanking& ranking) {
  const experiment::Judgement& best = ranking.best().judgement;
  return fmt::format("None of the {} simulated rules withstands this attack: with `{}`, the best one, the model {}.",
                     ranking.size(), ranking.best().name, outcome_words(best.outcome));
}

// Empty if the attack made no difference that the reader would notice.
std::string without_attackers(const experiment::Judgement& own, const experiment::Judgement& honest) {
  if (!honest.value) return {};
  const bool is_alike = own.interval ? own.interval->contains(*honest.value) : !is_clearly_better(honest, own);
  if ((is_alike || own.value == honest.value) && own.is_usable()) return {};
  return fmt::format("Without attackers, the {} is {}.", measure_label(honest), measure_text(honest));
}

}  // namespace

RuleComparison compare_rules(const experiment::Summary& summary) {
  if (!summary.attack) return {};
  const std::vector<experiment::Baseline>& baselines = summary.attack->baselines;
  const auto unattacked = std::ranges::find(baselines, false, &experiment::Baseline::attacked);
  if (unattacked == baselines.end()) return {};
  const experiment::Judgement own = experiment::judge(summary), honest = experiment::judge(summary, *unattacked);
  if (!honest.is_usable() && !own.is_usable())
    return {.sentences = {fmt::format("The attack is not the cause: without attackers, the model {} too.",
                                      honest.outcome == own.outcome ? outcome_words(own.outcome) : "failed")},
            .advice = {}};
  const std::vector<AttackedRun> runs = attacked_runs(summary, baselines);
  if (runs.size() < 2 || !summary.test_rows) {
    if (own.is_usable()) return {};
    return {.sentences = {without_attackers(own, honest)}, .advice = {}};
  }

  const RuleRanking ranking{runs};
  const AttackedRun& best = ranking.best();
  RuleComparison comparison{.sentences = {}, .advice = ranking.advice()};
  std::vector<std::string>& sentences = comparison.sentences;
  sentences.push_back(best.judgement.is_usable() ? ranking.recommendation() : none_withstands(ranking));
  if (ranking.is_by_success()) {
    sentences.push_back(fmt::format("Its {} is {}.", measure_label(own), measure_text(best.judgement)));
  } else if (best.judgement.is_usable() && best.judgement.attack_success) {
    sentences.push_back(fmt::format("With `{}`, the attack succeeds on {} of the targeted rows.", best.name,
                                    format_percent(*best.judgement.attack_success)));
  }
  for (const AttackedRun& run : runs)
    if (run.baseline->byzantine_share && best.judgement.is_usable() && run.name == run.baseline->aggregation)
      sentences.push_back(fmt::format("For this result, `{}` needs \"byzantine_share\": {:.3g}.", run.name,
                                      *run.baseline->byzantine_share));
  sentences.push_back(without_attackers(own, honest));
  if (summary.attack->weight_share >= 0.5)
    sentences.emplace_back("Attackers have half of the weight or more, so no rule is safe.");
  return comparison;
}

}  // namespace stakemine::report
