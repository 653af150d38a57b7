// SPDX-License-Identifier: Apache-2.0
#include "report/answer/verdicts.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/metrics.hpp"

#include "experiment/config/fixed_defaults.hpp"
#include "experiment/summary/equal_miners.hpp"
#include "input/json/json.hpp"
#include "report/answer/choice.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/table.hpp"
#include "report/text/wording.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/useful_work.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Whether some values of an axis choose this model, and others do not.
bool varies_use_of_model(std::span<const config::Axis> axes, std::string_view model) {
  const auto names_model = [&](const config::Override& change) {
    return change.path.front() == "task" &&
           config::to_json(change.value).find('"' + std::string{model} + '"') != std::string::npos;
  };
  const auto uses_model = [&](const config::AxisPoint& point) {
    return std::ranges::any_of(point.changes, names_model);
  };
  return std::ranges::any_of(axes, [&](const config::Axis& axis) {
    return std::ranges::any_of(axis.points, uses_model) && !std::ranges::all_of(axis.points, uses_model);
  });
}

Clause ruling_text(study::Ruling ruling, const Evidence& evidence) {
  using enum study::Ruling;
  Clause what = evidence.what;
  if (ruling == untested) return "Not tested on new seeds, so its figures may be too good.";
  if (ruling == no_margin) return say("No margin: {}, {}.", study::kOnSlowerHardware, what);
  if (ruling == by_chance && what.empty()) what = "it may hold only by chance";
  if (ruling == rare_fault) what = "these seeds are too few to rule out a rare loss";
  if (ruling == same_draws) what = "all gave the same value; if your rule draws random numbers, they ignore the seed";
  const char* word = "Not confirmed";
  if (ruling == confirmed) word = "Confirmed";
  if (ruling == refuted) word = "Refuted";
  Clause text = say("{} on {}.", word, join_clauses({plural(evidence.seeds, "new seed"), what}, ": "));
  if (evidence.seeds == 0) text = say("{}. The config has no random draws, so other seeds give the same answer.", word);
  if (!evidence.has_slower_runs || ruling < same_draws) return text;
  const Clause where = join_clauses({study::kOnSlowerHardware, evidence.slower_miss}, ", but then ");
  return text += say(" The time limit also suffices {}.", where);
}

}  // namespace

std::string SearchRows::harms_of_first(std::span<const std::string> goal) && {
  const auto is_weighed = [&](const experiment::KeyFigure& key) {
    return std::ranges::any_of(goal, [&](const std::string& path) {
      return path == key.path || (path.ends_with("_s") && key.path == "round_s") ||
             (path.starts_with("cost/") && key.path.starts_with("cost/"));
    });
  };
  for (study::TrialRecord& record : records_) std::erase_if(record.key_figures, is_weighed);
  return harms_of(rows_.front(), rows_, "");
}

std::string head_of_figure(const std::string& path) {
  const ResultFigure figure = figure_of(path);
  return figure.path.find('*') == std::string::npos ? figure.label : path;
}

std::string head_of_metric(const study::MetricConfig& metric) {
  if (!metric.name.empty()) return metric.name;
  return head_of_figure(figure_path_of(metric)) + (metric.round ? fmt::format(" in round {}", *metric.round) : "");
}

Clause MeanColumn::cell(std::span<const study::Observation> values, std::size_t runs, config::Value where,
                        std::span<const std::uint64_t> rows) const {
  Clause mean = mean_text(path, values, runs, limit);
  if (mean.numbers.empty()) return mean.empty() ? "–" : mean;
  ShownFigure shown = figure_in_table(file, column, std::move(where), mean.numbers.front().exact.value, mean.text);
  if (!rows.empty()) shown.place.set("rows", config::Value::Array(rows.begin(), rows.end()));
  if (study::traits_of(path).kind == study::FigureKind::rate) {
    const std::vector<double> weights = study::weights_of(study::FigureKind::rate, values);
    shown.place.set("weights", config::Value::Array(weights.begin(), weights.end()));
  }
  if (!file.empty()) mean.figures = {std::move(shown)};
  return mean += with_currency("", path, currency);
}

std::string names_or_count(const std::vector<std::string>& names, std::string_view noun) {
  constexpr std::size_t kLongestList = 70;
  std::vector<Clause> quoted;
  quoted.reserve(names.size());
  for (const std::string& name : names) quoted.push_back(say("`{}`", name));
  const std::string list = list_clauses(quoted, "and").text;
  return list.size() <= kLongestList ? list : plural(names.size(), noun);
}

std::string close_rivals(const std::vector<std::string>& tied, const std::vector<std::string>& undecided,
                         const study::FigureEstimate& best) {
  std::string text = tied.empty() ? "" : "; tied within 1 % with " + names_or_count(tied, "other");
  if (!undecided.empty())
    text += fmt::format("; {}undecided against {}: use more seeds (`repetitions`)",
                        best.by_seed.size() == 1 ? kRestsOnOneSeed : "", names_or_count(undecided, "other"));
  return text + '.';
}

std::string unlucky_candidates(const std::vector<std::string>& names, std::string_view option) {
  if (names.empty()) return {};
  return fmt::format(" But {} may miss only by chance: use more seeds (`{}`).", names_or_count(names, "row"), option);
}

std::string work_rule() {
  return fmt::format(
      "at least {:g} % of the most useful work that was seen (to drop this, require `useful_shards >= 0`)",
      100 * (1 - experiment::kToleratedLoss));
}

std::string as_in_config(const study::Sweep& sweep, const std::vector<config::Override>& changes) {
  try {
    const experiment::ExperimentConfig base = sweep.config_with({});
    if (experiment::is_fixed(base, experiment::kNoticeLeaveKey)) return {};  // The config itself notices goodbyes.
    return experiment::resolved_text(base) == experiment::resolved_text(sweep.config_with(changes))
               ? " (as in the config)"
               : "";
  } catch (const UserError&) {  // The base may be valid only together with the axes.
    return {};
  }
}

Clause doubts_text(const study::Doubts& doubts, const Evidence& evidence) {
  const bool has_only_later_doubts = doubts.ruling == study::Ruling::confirmed && !doubts.is_confirmed();
  Clause text = has_only_later_doubts ? Clause{} : ruling_text(doubts.ruling, evidence);
  if (doubts.is_transient) return join_clauses({text, "Not confirmed: it does not hold in longer runs."}, " ");
  if (text.empty()) return "Not confirmed: some of its tests have not run.";
  return text;
}

void add_doubts(Findings& findings, const study::Doubts& doubts, Clause text) {
  const bool is_only_untested = doubts.ruling == study::Ruling::untested && !doubts.is_transient;
  const bool has_doubt = !doubts.is_confirmed() && !is_only_untested;
  findings.add("check", has_doubt ? FindingRank::answer : FindingRank::basis, std::move(text));
}

void add_noise_warning(Findings& findings, const Clause& effect) {
  findings.add_warning("noise", say("{} With 5 % of noise in their speed, {}. {}", experiment::kEqualMinersInStep,
                                    effect, experiment::kHowToAddNoise));
}

std::string sample_of_seeds(std::uint64_t seeds) {
  return plural(seeds, "seed") + (seeds > 1 ? " (mean ± 95 % CI)" : " (differences may be chance)");
}

std::string first_table_text(const Findings& findings) {
  const auto table = std::ranges::find_if(findings.parts(), &ResultPart::is_table);
  return table == findings.parts().end() ? "" : aligned_table(table->cells());
}

std::string why_unfit(const std::string& path, const std::function<experiment::ExperimentConfig()>& chosen,
                      std::span<const config::Axis> axes) {
  const bool is_loss = path.ends_with("train_loss") || path.ends_with("test_loss");
  const bool is_quality = is_loss || path.ends_with("test_rmse") || path.ends_with("test_accuracy");
  if (is_quality && varies_use_of_model(axes, "linear_regression"))
    return "these models cannot be compared: `linear_regression` predicts a number, and the others take each value of "
           "the label for a class; keep only the kind that fits your label";
  if (is_loss && varies_use_of_model(axes, "linear_svm"))
    return "these losses cannot be compared: `linear_svm` has another loss function than the other models; judge them "
           "by `test_accuracy`";
  // Measures of inequality count identities, so they improve under a rule that favours an owner with many.
  constexpr std::array<std::string_view, 6> kInequalities{"gini", "/hhi", "nakamoto", "/entropy", "/theil", "/jain"};
  if (std::ranges::none_of(kInequalities, [&](std::string_view name) { return path.ends_with(name); })) return {};
  const experiment::ExperimentConfig config = chosen();
  for (const auto& group : config.miners)
    if (group.identities > 1)
      return fmt::format(
          "`{}` counts an owner in `{}` as {}; judge by `/splitting/0/pay/gain`, or give each owner one identity", path,
          group.name, plural(group.identities, "separate miner"));
  return {};
}

std::string shut_out_note(std::span<const experiment::RunNote> notes) {
  for (const experiment::RunNote& note : notes)
    if (note.kind == "shut_out") return note.text;
  return {};
}

}  // namespace stakemine::report
