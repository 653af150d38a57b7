// SPDX-License-Identifier: Apache-2.0
/// The result of a sweep without a goal.
#include "report/answer/choice.hpp"
#include "report/answer/designs.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/long_run_words.hpp"
#include "report/answer/sweep_ranking.hpp"
#include "report/answer/verdicts.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/result_text.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Shares differ by percentage points.
Clause difference_to_baseline(const std::string& path, const study::MeasureSummary& summary) {
  if (!summary.difference) return "";
  const bool is_share = figure_of(path).unit == FigureUnit::share;
  const auto with_sign = [&](double value) -> Clause {
    if (is_share) return fmt::format("{:+.1f}", 100 * value);
    return say(value < 0 ? "-{}" : value > 0 ? "+{}" : "{}", number_cell(path, std::abs(value)));
  };
  Clause mean = say(is_share ? "{} points" : "{}", with_sign(*summary.difference));
  const auto& interval = summary.difference_student;
  if (!interval || with_sign(interval->low).text == with_sign(interval->high).text) return mean;
  return say("{} ({} to {})", mean, with_sign(interval->low), with_sign(interval->high));
}

class SweepFindings {
 public:
  explicit SweepFindings(const SweepReport& report) : report_(report), judged_(report) {}

  Findings find() && {
    constexpr std::size_t kMostBrief = 30, kMostDetailed = 200;
    Findings findings{
        fmt::format("sweep: {}, {}", plural(sweep_.cell_count(), "cell"), sample_of_seeds(judged_.repetitions()))};
    const Clause verdict = ranking_ && ranking_->unfit.empty() ? best_verdict(*ranking_) : range_verdict();
    findings.add(table_of_cells(kMostBrief, FindingRank::line));
    if (ranking_ && ranking_->is_averaged) findings.add(table_of_choices(*ranking_));
    findings.add("measure", FindingRank::basis, judged_.replacement());
    findings.add(ranking_ ? "choice" : "range", FindingRank::answer, verdict);
    const study::RankingCheck check = check_of_sweep(report_, judged_, ranking_);
    const study::SweepLongRuns& longer = check.longer;
    if (ranking_ && ranking_->unfit.empty()) add_check(*ranking_, check, findings);
    if (!add_long_runs(findings, longer.cells, kRoundsInFile) && !longer.has_tested_warm_up() && depends_on_start())
      findings.add_warning("warm_up", kStartWarning);
    add_warnings(findings);
    findings.add(table_of_cells(kMostDetailed, FindingRank::detail), FindingRank::detail);
    return findings;
  }

  // Has the cells that the verdict quotes, and then the first ones.
  [[nodiscard]] ResultTable table_of_cells(std::size_t most, FindingRank rank) const {
    std::set<std::uint64_t> cells = quoted_;
    for (std::uint64_t cell = 0; cell < sweep_.cell_count() && cells.size() < most; ++cell) cells.insert(cell);
    std::vector<SweepOption> rows;
    for (const std::uint64_t cell : cells) rows.push_back(cell_candidate(judged_, cell));
    if (ranking_ && !ranking_->is_averaged)
      for (const SweepOption& one : ranking_->ranked)
        if (cells.contains(one.cell)) std::ranges::find(rows, one.cell, &SweepOption::cell)->place = one.place;
    ResultTable table = table_of(rows, all_axes_, rank);
    if (rows.size() < sweep_.cell_count())
      table.caption = fmt::format("{} of {}; {}summary.csv has all", rows.size(), plural(sweep_.cell_count(), "cell"),
                                  rank == FindingRank::line ? "--verbose shows more, and " : "");
    return table;
  }

 private:
  using Axes = std::vector<std::size_t>;

  // \param metric absent for the figure that replaces the first metric.
  [[nodiscard]] Clause mean(const SweepOption& one, const Axes& axes, std::optional<std::size_t> metric) const {
    std::vector<study::Observation> values;
    for (const std::uint64_t row : one.rows) {
      const study::TrialRecord& record = report_.result.records[row];
      const study::Trial& trial = report_.result.trials[record.trial];
      const JudgedSweep::Trial& judged = judged_.trial(trial.cell, trial.repetition);
      if (const auto value = metric ? report_.result.values[row][*metric] : judged.value)
        values.push_back({*value, trial.seed, judged.facts, network_of_cell(sweep_, trial.cell)});
    }
    config::Value where = config::Value::make_object();
    for (const std::size_t axis : axes) where.set(report_.result.axes[axis], report_.result.cells[one.cell][axis]);
    MeanColumn column{judged_.figure().path, judged_.currency()};
    if (metric)
      column = {figure_path_of(metrics_[*metric]), judged_.currency(), "sweep.csv", report_.result.measures[*metric]};
    return column.cell(values, one.rows.size(), where, std::span{one.rows}.first(axes == all_axes_ ? 0 : one.rows.size()))
        .of(one.name);
  }

  [[nodiscard]] Clause measure_of(const SweepOption& one, const Axes& axes) const {
    return mean(one, axes, judged_.replacement().empty() ? std::optional<std::size_t>{0} : std::nullopt);
  }

  // Only times are compared by their ratio, and only if all runs of both rows have worked.
  [[nodiscard]] std::vector<std::optional<double>> ratios_to_best(const std::vector<SweepOption>& rows, bool is_averaged) const {
    std::vector<std::optional<double>> ratios(rows.size());
    const auto is_whole = [](const SweepOption& one) { return !one.estimate.by_seed.empty() && one.missing == 0 && one.failures.failed == 0; };
    if (judged_.figure().unit != FigureUnit::seconds) return ratios;
    if (ranking_ && (!ranking_->unfit.empty() || ranking_->is_averaged != is_averaged || !is_whole(ranking_->best())))
      return ratios;
    double lowest = INFINITY;
    for (const SweepOption& one : rows)
      if (is_whole(one)) lowest = std::min(lowest, one.estimate.value);
    const double reference = ranking_ ? ranking_->best().estimate.value : lowest;
    for (std::size_t row = 0; row < rows.size(); ++row)
      if (is_whole(rows[row])) ratios[row] = rows[row].estimate.value / reference;
    return ratios;
  }

  [[nodiscard]] ResultTable table_of(const std::vector<SweepOption>& rows, const Axes& axes, FindingRank rank) const {
    // A sweep without a list of metrics has all numbers of the summary, and the user has chosen none of them.
    constexpr std::size_t kMostChosenMetrics = 10;
    const StudyResult& result = report_.result;
    const bool is_averaged = axes != all_axes_, is_brief = rank == FindingRank::line;
    ResultTable table{.topic = is_averaged ? "choices" : "cells", .words = axes_of_words(sweep_)};
    for (const std::size_t axis : axes)
      table.add_column(result.axes[axis], rows,
                       [&](const SweepOption& one) { return shown_label(sweep_, axis, result.cells[one.cell][axis]); });
    table.add_column(measure_, rows, [&](const SweepOption& one) { return measure_of(one, axes); });
    std::vector<std::string> shown{judged_.figure().path};
    for (std::size_t metric = 0; !is_averaged && metric < std::min(metrics_.size(), result.measures.size()); ++metric) {
      if (metric > 0 && is_brief && metrics_.size() > kMostChosenMetrics) break;
      shown.push_back(figure_path_of(metrics_[metric]));
      if (metric > 0 || !judged_.replacement().empty())
        table.add_column(head_of_metric(metrics_[metric]), rows,
                         [&](const SweepOption& one) { return mean(one, axes, metric); });
      if (metric > 0 || rows.size() < 2 || (is_brief && !sweep_.sweep_config().baseline.is_object())) continue;
      table.add_column("to baseline", rows, [&](const SweepOption& one) -> Clause {
        if (one.cell == result.baseline) return "baseline";
        const study::MeasureSummary &own = result.estimate(one.cell, 0),
                                    &base = result.summary(sweep_.baseline_cell(), 0);
        return std::min(own.count, base.count) < one.rows.size() ? "" : difference_to_baseline(shown.back(), own);
      });
    }
    // The user's metrics always stay. Of the other columns, the harms matter most, and the ratio least.
    const std::size_t asked = table.heads.size();
    const std::vector<RowRuns> runs = runs_of(report_, rows);
    if (!is_averaged) add_key_columns(table, runs, shown, judged_.currency());
    for (const std::string& path : key_paths(runs))
      if (figure_of(path).better == Better::lower && path != "round_s") table.spare.push_back(figure_of(path).label);
    add_spare_columns(table, asked, judged_.currency());
    table.spare.emplace_back("to baseline");
    const std::string ratio = table.spare.emplace_back(ranking_ ? "ratio to best" : "ratio to lowest");
    table.add_ratios(measure_, ratio, ratios_to_best(rows, is_averaged));
    table.add_words("result", rows, [&](const SweepOption& one) {
      const bool is_ranked = ranking_ && ranking_->unfit.empty();
      return join_clauses({is_ranked ? name_of(one.place) : "", one.failures.failed > 0 ? failures_text(one.failures) : ""},
                          "; ");
    });
    return table;
  }

  [[nodiscard]] ResultTable table_of_choices(const Ranking& ranking) const {
    constexpr std::size_t kMostChoices = 10;
    const auto best = std::span{ranking.ranked}.first(std::min(kMostChoices, ranking.ranked.size()));
    ResultTable table = table_of({best.begin(), best.end()}, ranking.axes, FindingRank::line);
    std::vector<std::string> others;
    for (const std::size_t axis : other_axes(sweep_, ranking.axes)) others.push_back(report_.result.axes[axis]);
    table.caption = fmt::format("on average over {}{}, {}", listed_words(others),
                                ranking.skips_failed_cells ? " (except where all choices fail)" : "",
                                plural(ranking.seeds, "seed"));
    return table;
  }

  Clause best_verdict(const Ranking& ranking) {
    const SweepOption& best = ranking.best();
    const bool is_higher = judged_.figure().better == Better::higher;
    std::map<RankPlace, std::vector<std::string>> names;
    const char* among = "";
    for (const SweepOption& one : ranking.ranked) {
      names[one.place].push_back(one.name);
      const double own = one.estimate.value, of_best = best.estimate.value;
      const bool looks_better = !one.estimate.by_seed.empty() && (is_higher ? own > of_best : own < of_best);
      if (!looks_better) continue;
      if (one.failures.lossy > 0) among = " with enough useful work";
      if (one.failures.lossy == 0 && *among == 0) among = " of those that fail least";
    }
    quoted_.insert(best.cell);
    std::string rivals = close_rivals(names[RankPlace::tie], names[RankPlace::undecided], best.estimate);
    if (const std::string doubt = doubt_about(ranking.ranked); !doubt.empty())
      rivals.insert(rivals.size() - 1, "; " + doubt);
    if (best.missing > 0 && best.failures.failed > 0)
      return say("Fewest failed runs: `{}`, which {}{}", best.name, failures_text(best.failures), rivals);
    return say("{} {}{}{}: `{}`{}, {}{}{}", is_higher ? "Highest" : "Lowest", measure_,
               ranking.is_averaged ? " on average" : "", among, best.name, as_in_config(sweep_, ranking.changes),
               measure_of(best, ranking.axes), ranking.harms, rivals);
  }

  // The verdict of a sweep that chooses nothing.
  Clause range_verdict() {
    if (ranking_) return say("Nothing is ranked: {}.", ranking_->unfit);
    std::vector<SweepOption> whole;
    FailedRuns all;
    for (std::uint64_t cell = 0; cell < sweep_.cell_count(); ++cell) {
      SweepOption one = cell_candidate(judged_, cell);
      std::uint64_t values = 0;
      for (std::uint64_t repetition = 0; repetition < judged_.repetitions(); ++repetition) {
        all.add(judged_.trial(cell, repetition));
        values += judged_.trial(cell, repetition).value ? 1 : 0;
      }
      if (values > 0 && values >= one.rows.size()) whole.push_back(std::move(one));
    }
    // A cell that fails to do its work may have a short time or little traffic for that reason.
    const auto has_failed = [](const SweepOption& one) { return one.failures.failed > 0; };
    const bool omits_cells = judged_.gains_from_loss() && !std::ranges::all_of(whole, has_failed) &&
                             std::erase_if(whole, has_failed) > 0;
    if (failure_count(report_.result) == all.runs) return "No run was finished, so there is no result.";
    if (all.failed == all.runs) return say("Nothing is ranked: the network {}.", failures_text(all));
    const std::string name = capitalised(measure_) + (omits_cells ? " of the cells that do their work" : "");
    const std::string failures = all.failed > 0 ? "; the network " + failures_text(all) : "";
    if (whole.empty()) return say("{}: no cell has a value under all seeds{}.", name, failures);
    const auto [least, most] = std::ranges::minmax_element(whole, {}, [](const SweepOption& one) { return one.estimate.value; });
    quoted_ = {least->cell, most->cell};
    const auto end = [&](const SweepOption& one) { return say("{} (`{}`)", measure_of(one, all_axes_), one.name); };
    if (least->cell == most->cell) return say("{}: {}{}.", name, end(*most), failures);
    const bool is_single = most->estimate.rests_on_one_seed() || least->estimate.rests_on_one_seed();
    const char* const doubt = is_single ? ", with no clear difference from one seed" : ", with no clear difference";
    const Clause range = say("{}: from {} to {}{}{}", name, end(*least), end(*most),
               study::is_clearly_more(most->estimate, least->estimate) ? "" : doubt, failures);
    return join_clauses({range, doubt_about(std::vector{*least, *most})}, "; ") += ".";
  }

  // The verdict has already stated a doubt about rare faults.
  [[nodiscard]] static Clause text_of_check(const Ranking& ranking, const study::RankingCheck& check) {
    study::Doubts doubts = check.doubts;
    const bool has_ruling = !ranking.to_confirm().empty() && doubts.ruling != study::Ruling::rare_fault;
    const bool is_confirmed_on_seeds = doubts.ruling == study::Ruling::confirmed;
    Clause later;
    if (doubts.is_transient) later = "Not confirmed: it does not hold in longer runs.";
    if (check.longer.is_overtaken) later = say("Not confirmed: in longer runs, `{}` is better.", ranking.ranked[1].name);
    if (!has_ruling || (is_confirmed_on_seeds && doubts.is_transient)) return later;
    const std::string what = reason_of_check(check, ranking);
    if (doubts.ruling == study::Ruling::untested && !what.empty()) return say("Not tested on new seeds: {}.", what);
    doubts.is_transient = false;
    const Evidence evidence{.seeds = ranking.seeds, .has_slower_runs = check.slower.runs > 0, .what = what};
    return join_clauses({doubts_text(doubts, evidence), later}, " ");
  }

  void add_check(const Ranking& ranking, const study::RankingCheck& check, Findings& findings) const {
    if (!ranking.exceptions.empty())
      findings.add("exception", FindingRank::answer,
                   say("Clearly better than `{}` in the same setting: {}.", ranking.best().name,
                       names_or_count(ranking.exceptions, "cell")));
    add_doubts(findings, check.doubts, text_of_check(ranking, check));
    if (check.doubts.is_in_step) add_noise_warning(findings, say("`{}` is no longer the best", ranking.best().name));
    if (std::ranges::any_of(ranking.ranked, [](const SweepOption& one) { return one.failures.lossy > 0; }))
      findings.add("loss", FindingRank::basis,
                   "To rank all options, make `useful_rate` or a time to a `target` the first metric.");
  }

  // Whether the warm-up decides the figure of the best option, or of a cell that the verdict quotes.
  [[nodiscard]] bool depends_on_start() const {
    const std::string& path = judged_.figure().path;
    if (!judged_.gains_from_loss() && path != "useful_rate" && path != "useful_flop_rate") return false;
    const auto run_of = [&](std::uint64_t row) { return judged_.run(row); };
    const auto is_short = [&](const SweepOption& one) {
      return std::ranges::all_of(one.rows, &study::RunView::is_decided_by_start, run_of);
    };
    if (ranking_) return is_short(ranking_->best());
    return std::ranges::any_of(quoted_, [&](std::uint64_t cell) { return is_short(cell_candidate(judged_, cell)); });
  }

  void add_warnings(Findings& findings) const {
    std::vector<RowRuns> cells(sweep_.cell_count());
    // Some lists are sorted by a result, so an index may mean another element in each run.
    std::vector<std::set<double>> subjects(metrics_.size());
    for (const study::TrialRecord& record : report_.result.records) {
      const study::Trial& trial = report_.result.trials[record.trial];
      if (!record.failure.empty() && sweep_.skips(trial.cell)) continue;
      cells[trial.cell].runs.push_back(&record);
      if (!record.notes.empty() || !record.failure.empty()) cells[trial.cell].name = "`" + sweep_.name(trial.cell) + "`";
      for (std::size_t metric = 0; metric < subjects.size(); ++metric)
        if (const auto hash = record.figure(study::name_of_subject(metrics_[metric]))) subjects[metric].insert(*hash);
    }
    const bool is_timed = judged_.gains_from_loss() || study::traits_of(judged_.figure().path).kind == study::FigureKind::rate || judged_.figure().unit == FigureUnit::seconds;
    add_notes(findings, cells, is_timed ? ResultSubject::time : ResultSubject::other);
    for (std::size_t metric = 0; metric < subjects.size(); ++metric)
      if (subjects[metric].size() > 1)
        findings.add_warning(
            "mixed_elements",
            say("the index in `{}` means {} different elements in these runs, and the means mix them; write an "
                "element's name in its place",
                metrics_[metric].field, format_count(subjects[metric].size())));
    if (const std::uint64_t ended = report_.result.records.size(); ended < sweep_.trial_count())
      findings.add_warning("unfinished_study",
                   say("this result has only {} of {}; the others may change it", format_count(ended),
                       plural(sweep_.trial_count(), "run")));
  }

  const SweepReport& report_;
  JudgedSweep judged_;
  const study::Sweep& sweep_ = judged_.sweep();
  const std::vector<study::MetricConfig>& metrics_ = sweep_.sweep_config().metrics;
  std::string measure_ = judged_.replacement().empty() ? head_of_metric(metrics_.front()) : judged_.figure().label;
  Axes all_axes_ = other_axes(sweep_, {});
  std::optional<Ranking> ranking_ = rank_choices(report_, judged_);
  std::set<std::uint64_t> quoted_;
};

}  // namespace

Findings findings_of(const SweepReport& report) {
  return report.sweep->sweep_config().has_goal() ? findings_of(designs_of_sweep(report)) : SweepFindings{report}.find();
}

}  // namespace stakemine::report
