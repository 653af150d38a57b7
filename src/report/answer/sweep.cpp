// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/answer.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/sweep_ranking.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// The label of the figure, or the name that the sweep file gives it.
std::string figure_name(const JudgedSweep& judged) {
  const study::MetricConfig& metric = judged.sweep().sweep_config().metrics.front();
  if (!judged.replacement().empty()) return judged.figure().label;
  if (judged.figure().path.find('*') != std::string::npos)
    return fmt::format("`{}`", metric.name.empty() ? figure_path_of(metric) : metric.name);
  return judged.figure().label + (metric.round ? fmt::format(" in round {}", *metric.round) : "");
}

std::string averaged_over(const JudgedSweep& judged) {
  return judged.sweep().axes().size() > 1 ? " on average over the other axes" : "";
}

std::string plateau_sentence(const JudgedSweep& judged, const AxisRanking& ranking) {
  const Candidate& worst = ranking.ranked.back();
  return fmt::format(
      "From `{}` on, {} no longer {} clearly: {}{}{}.", ranking.chosen().name, figure_name(judged),
      judged.figure().better == Better::higher ? "rises" : "falls", value_text(judged, ranking.chosen()),
      averaged_over(judged),
      worst.is_clearly_worse ? fmt::format(", compared with {} for `{}`", value_text(judged, worst), worst.name) : "");
}

std::string choice_sentence(const JudgedSweep& judged, const AxisRanking& ranking) {
  if (ranking.plateau) return plateau_sentence(judged, ranking);
  std::vector<Option> options;
  for (const Candidate& one : ranking.ranked)
    options.push_back({.name = one.name, .value = value_text(judged, one), .is_clearly_worse = one.is_clearly_worse});
  const Option &best = options.front(), &worst = options.back();
  if (options.size() == 1)
    return fmt::format("Choose `{}`: {} {}{}.", best.name, figure_name(judged), best.value, averaged_over(judged));
  if (ranking.ranked.front().means.size() < 2 && worst.is_clearly_worse)
    return fmt::format(
        "With one seed, `{}` is best: {} {}, compared with {} for `{}`. More seeds would show whether this is chance.",
        best.name, figure_name(judged), best.value, worst.value, worst.name);
  return recommend(figure_name(judged), averaged_over(judged), options);
}

std::vector<std::string> failure_sentences(const JudgedSweep& judged, const AxisRanking& ranking) {
  constexpr std::size_t kMostNamed = 3;
  std::vector<std::string> sentences;
  const Candidate& chosen = ranking.chosen();
  if (chosen.failures.failed > 0) {
    sentences.push_back(fmt::format("Even `{}` {}.", chosen.name, chosen.failures.text()));
  } else if (judged.needs_target() && !ranking.set_aside.empty()) {
    sentences.push_back(fmt::format("`{}` reached the target in {} of {}.", chosen.name,
                                    format_count(chosen.failures.runs), plural(chosen.failures.runs, "run")));
  }
  for (std::size_t i = 0; i < std::min(kMostNamed, ranking.set_aside.size()); ++i)
    sentences.push_back(fmt::format("`{}` {}.", ranking.set_aside[i].name, ranking.set_aside[i].failures.text()));
  if (ranking.set_aside.size() > kMostNamed)
    sentences.push_back(fmt::format("{} failed more often than the best.",
                                    plural(ranking.set_aside.size() - kMostNamed, "other option")));
  return sentences;
}

Candidate cell_candidate(const JudgedSweep& judged, std::uint64_t cell) {
  Candidate one;
  one.point = cell;
  for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition) {
    const JudgedSweep::Trial& trial = judged.trial(cell, repetition);
    one.failures.add(trial);
    if (!trial.value) continue;
    one.means[repetition] = *trial.value;
    one.mean += *trial.value;
  }
  if (!one.means.empty()) one.mean /= static_cast<double>(one.means.size());
  return one;
}

// Names the cells with the least and the largest mean.
std::string range_sentence(const JudgedSweep& judged) {
  std::optional<Candidate> least, most;
  for (std::uint64_t cell = 0; cell < judged.sweep().cell_count(); ++cell) {
    const Candidate one = cell_candidate(judged, cell);
    if (one.means.empty()) continue;
    if (!least || one.mean < least->mean) least = one;
    if (!most || one.mean > most->mean) most = one;
  }
  const std::string name = figure_name(judged);
  if (!least || !most) return fmt::format("No run has a value for {}.", name);
  const std::string low = value_text(judged, *least), high = value_text(judged, *most);
  if (least->point == most->point) return fmt::format("The mean of {} is {}.", name, high);
  if (!is_clearly_more(*most, *least))
    return fmt::format("The axes make no clear difference to {}: {} to {}.", name, low, high);
  return fmt::format("{} rises from {} with `{}` to {} with `{}`.", capitalised(name), low,
                     judged.sweep().name(least->point), high, judged.sweep().name(most->point));
}

// Says what happened in the cell that failed most often, and how many others had failures.
std::string failed_cells_sentence(const JudgedSweep& judged) {
  FailedRuns all, worst;
  std::uint64_t worst_cell = 0, cells = 0;
  for (std::uint64_t cell = 0; cell < judged.sweep().cell_count(); ++cell) {
    for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition)
      all.add(judged.trial(cell, repetition));
    const FailedRuns failures = failed_runs_of(judged, cell);
    if (failures.failed > 0) ++cells;
    if (failures.failed <= worst.failed) continue;
    worst = failures;
    worst_cell = cell;
  }
  if (cells == 0) return {};
  if (all.failed == all.runs) return fmt::format("Nothing can be recommended: the network {}.", all.text());
  return fmt::format("With `{}`, the network {}{}.", judged.sweep().name(worst_cell), worst.text(),
                     cells > 1 ? fmt::format("; runs of {} failed too", plural(cells - 1, "other cell")) : "");
}

std::vector<std::string> sentences_of(const JudgedSweep& judged) {
  if (const auto ranking = rank_choices(judged)) {
    std::vector<std::string> sentences = failure_sentences(judged, *ranking);
    sentences.insert(sentences.begin(), choice_sentence(judged, *ranking));
    if (choice_axes(judged.sweep()).size() > 1)
      sentences.push_back(
          fmt::format("The other choices matter less than `{}`.", judged.sweep().axes()[ranking->axis].name));
    return sentences;
  }
  const auto only_axis = judged.sweep().axes().size() == 1 ? rank_axis(judged, 0) : std::nullopt;
  return {failed_cells_sentence(judged),
          only_axis && only_axis->plateau ? plateau_sentence(judged, *only_axis) : range_sentence(judged)};
}

}  // namespace

Answer answer_of(const SweepReport& report) {
  const auto& records = report.result.records;
  if (std::ranges::none_of(records, [](const study::TrialRecord& record) { return record.failure.empty(); }))
    return {"No run was finished, so there is no result.", ""};
  const JudgedSweep judged{report};
  std::vector<std::string> sentences = sentences_of(judged);
  sentences.push_back(judged.replacement());
  if (judged.repetitions() < 2) return fit_headline(sentences, "");
  return fit_headline(
      sentences,
      fmt::format("Means over {}; ± is their 95 % interval. Differences are judged by runs with the same seed.",
                  plural(judged.repetitions(), "seed")));
}

}  // namespace stakemine::report
