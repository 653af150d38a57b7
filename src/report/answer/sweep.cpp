// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/answer.hpp"
#include "stakemine/report/wording.hpp"

#include "experiment/summary/coordinator_load.hpp"
#include "report/answer/assumed_work.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/designs.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/sweep_caveats.hpp"
#include "report/answer/sweep_figures.hpp"
#include "report/answer/sweep_sizes.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Whether all options tie although their means are far apart, so that the seeds were too few.
bool has_wide_tie(const AxisRanking& ranking) {
  constexpr double kWideGap = 0.1;
  const double best = ranking.ranked.front().mean, worst = ranking.ranked.back().mean;
  return std::ranges::none_of(ranking.ranked, &Candidate::is_clearly_worse) &&
         std::abs(best - worst) > kWideGap * std::max(std::abs(best), std::abs(worst));
}

// Collects the findings of a sweep that has at least one finished run.
class SweepFindings {
 public:
  explicit SweepFindings(const SweepReport& report)
      : report_(report), judged_(report), sweep_(judged_.sweep()), seeds_(judged_.repetitions()) {}

  Findings find() && {
    const Clause unfit = unfit_metric_sentence(report_, judged_);
    if (!unfit.empty()) {
      answer("measure", unfit);
    } else if (const auto ranking = rank_choices(judged_)) {
      find_choice(*ranking);
    } else {
      find_range();
    }
    answer("measure", judged_.replacement());
    if (const std::uint64_t ended = report_.result.records.size(); ended < sweep_.trial_count())
      findings_.add("outcome", FindingRank::warning,
                    say("This answer has only {} of {}; the others may change it.", format_count(ended),
                        plural(sweep_.trial_count(), "run")));
    find_changing_subjects();
    if (std::ranges::any_of(report_.result.records, study::has_untimed_messages, &study::TrialRecord::values))
      findings_.add("coordinator", FindingRank::warning, experiment::kUntimedMessages);
    find_basis();
    if (unfit.empty()) find_sweep_cards(report_, judged_, findings_);
    return std::move(findings_);
  }

 private:
  void answer(std::string_view topic, Clause clause) { findings_.add(topic, FindingRank::answer, std::move(clause)); }

  [[nodiscard]] Clause mean(const SweepReport& runs, const AxisRanking& ranking, const Candidate& one) const {
    return mean_of_candidate(runs, judged_, one, ranking.axes);
  }

  [[nodiscard]] const char* averaged_over(const AxisRanking& ranking) const {
    if (ranking.skips_failed_cells) return " on average over the cells that work";
    return first_cells_of(sweep_, ranking.axes).size() > 1 ? " on average over the other axes" : "";
  }

  [[nodiscard]] Clause plateau_sentence(const SweepReport& runs, const AxisRanking& ranking) const {
    const Candidate& worst = ranking.ranked.back();
    const Candidate& last = *std::ranges::max_element(ranking.ranked, {}, &Candidate::cell);
    Clause values = mean(runs, ranking, ranking.chosen());
    if (const Clause at_end = mean(runs, ranking, last); at_end.text != values.text)
      values += say(" there and {} for `{}`", at_end, last.name);
    const char* trend = judged_.figure().better == Better::higher ? "no longer rises" : "no longer falls";
    // If all earlier values were set aside, nothing shows that the figure has improved.
    return say(
        "From `{}` on, {} {} clearly: {}{}{}.", ranking.chosen().name, figure_name(judged_),
        worst.is_clearly_worse ? trend : "does not change", values, averaged_over(ranking),
        worst.is_clearly_worse ? say(", compared with {} for `{}`", mean(runs, ranking, worst), worst.name) : "");
  }

  [[nodiscard]] Clause choice_sentence(const SweepReport& runs, const AxisRanking& ranking) const {
    if (ranking.plateau) return plateau_sentence(runs, ranking);
    std::vector<Option> options;
    for (const Candidate& one : ranking.ranked)
      options.push_back(
          {.name = one.name, .value = mean(runs, ranking, one), .is_clearly_worse = one.is_clearly_worse});
    const Option &best = options.front(), &worst = options.back();
    if (options.size() == 1)
      return say("Choose `{}`: {} {}{}.", best.name, figure_name(judged_), best.value, averaged_over(ranking));
    if (seeds_ < 2 && !has_tie_)
      return say(
          "With one seed, `{}` is best: {} {}{}, compared with {} for `{}`. More seeds would show whether this is "
          "chance.",
          best.name, figure_name(judged_), best.value, averaged_over(ranking), worst.value, worst.name);
    return recommend(figure_name(judged_), averaged_over(ranking), options);
  }

  void find_recommendation(const AxisRanking& ranking) {
    const std::optional<AxisRanking> fresh = under_new_seeds(report_, ranking);
    const bool has_figures = fresh && !fresh->chosen().rows.empty();
    answer("choice", has_figures ? choice_sentence(*report_.check, *fresh) : choice_sentence(report_, ranking));
    if (ranking.in_recommendation().empty()) return;
    findings_.add(
        "check", FindingRank::basis,
        has_figures ? "The recommendation was measured again with new seeds. The table shows the original runs."
                    : kOwnSeeds);
    if (!fresh) return;
    const Candidate &chosen = fresh->chosen(), &rival = fresh->ranked[ranking.in_recommendation().back()];
    if (chosen.failures.failed > ranking.chosen().failures.failed) {
      findings_.add("check", FindingRank::warning,
                    say("But under new seeds, `{}` {}.", chosen.name, chosen.failures.text()));
    } else if (has_figures && rival.is_clearly_worse && !has_clear_lead(judged_.figure().better, chosen, rival)) {
      findings_.add("check", FindingRank::warning, "But new seeds show no clear lead; set more `repetitions`.");
    }
  }

  void find_choice(const AxisRanking& ranking) {
    const Candidate& chosen = ranking.chosen();
    seeds_ = chosen.means.size();
    // A mean over sizes with different best choices fits none of them.
    if (Clause by_size = choice_by_size(report_, judged_, ranking); !by_size.empty()) {
      answer("choice", std::move(by_size));
      find_failed_options(ranking);
      findings_.add("check", FindingRank::basis, kOwnSeeds);
      return;
    }
    has_tie_ = std::ranges::count(ranking.ranked, false, &Candidate::is_clearly_worse) > 1;
    find_recommendation(ranking);
    if (seeds_ > 1 && has_wide_tie(ranking))
      findings_.add("check", FindingRank::basis, "These means are over a tenth apart; set more `repetitions` to decide.");
    find_failed_options(ranking);
    const auto values_of = [&](std::uint64_t row) { return std::span{report_.result.records[row].values}; };
    if ((judged_.gains_from_loss() || judged_.figure().path == "useful_rate" ||
         judged_.figure().path == "useful_flop_rate") &&
        std::ranges::all_of(chosen.rows, study::has_decisive_start, values_of))
      findings_.add("start", FindingRank::warning, kStartWarning);
    if (std::ranges::any_of(chosen.rows, study::has_forged_rounds, values_of))
      findings_.add("forgery", FindingRank::warning, say("But `{}` commits forged rounds.", chosen.name));
    answer("price", price_sentence(report_, judged_, ranking));
    answer("exception", exception_sentence(report_, judged_, ranking));
    if (chosen.rows.size() < chosen.failures.runs && chosen.failures.failed > 0 && !ranking.skips_failed_cells)
      findings_.add("basis", FindingRank::basis, "The means have only the runs that can be compared for all options.");
    const std::vector<std::size_t> choices = choice_axes(sweep_);
    if (choices.size() == ranking.axes.size()) return;
    answer("choice", say("The other choices matter less than `{}`.", sweep_.axes()[ranking.axes.front()].name));
    const std::optional<AxisRanking> combined = rank_axes(judged_, choices);
    if (!combined) return;
    std::vector<Candidate> with_chosen = combined->ranked;
    std::erase_if(with_chosen,
                  [&](const Candidate& one) { return cell_on_axes(sweep_, one.cell, ranking.axes) != chosen.cell; });
    if (std::ranges::any_of(with_chosen, &Candidate::is_clearly_worse))
      answer("choice", say("The best combination with `{}` is `{}`: {}.", chosen.name, with_chosen.front().name,
                           mean(report_, *combined, with_chosen.front())));
  }

  void find_failed_options(const AxisRanking& ranking) {
    const std::size_t most_named = ranking.axes.size() == 1 ? 3 : 1;  // Combinations have long names.
    const Candidate& chosen = ranking.chosen();
    const std::vector<Candidate>& set_aside = ranking.set_aside;
    const auto failures_of = [&](const Candidate& one) {
      // The number of runs that reach a target is not that of the failed ones.
      return say("`{}` {}{}.", one.name, one.failures.text(),
                 one.failures.mostly_miss_target() ? "" : where_it_fails(judged_, ranking, one));
    };
    if (chosen.failures.failed > 0) {
      answer("failures", say("Even {}", failures_of(chosen)));
    } else if (judged_.needs_target() && !set_aside.empty()) {
      answer("failures", say("`{}` reached the target in {} of {}.", chosen.name, format_count(chosen.failures.runs),
                             plural(chosen.failures.runs, "run")));
    }
    for (std::size_t i = 0; i < std::min(most_named, set_aside.size()); ++i)
      answer("failures", failures_of(set_aside[i]));
    if (set_aside.size() <= most_named) return;
    const bool only_lack_work = std::all_of(set_aside.begin() + static_cast<std::ptrdiff_t>(most_named), set_aside.end(),
        [](const Candidate& one) { return one.failures.lossy == one.failures.failed; });
    answer("failures", say("{} {}.", plural(set_aside.size() - most_named, "other option"),
        only_lack_work ? "did too little useful work" : "failed more often than the best"));
  }

  // The answer of a sweep that recommends nothing.
  void find_range() {
    answer("failures", failed_cells_sentence());
    if (sweep_.axes().size() > 1 && sweep_.sweep_config().baseline.is_object() && find_effects_of_axes()) return;
    const auto only_axis = sweep_.axes().size() == 1 ? rank_axes(judged_, {0}) : std::nullopt;
    has_tie_ = only_axis && only_axis->plateau;
    answer("range", has_tie_ ? plateau_sentence(report_, *only_axis) : range_sentence());
  }

  // Says what each axis changes while the others keep the baseline's values. Returns whether there was anything to say.
  bool find_effects_of_axes() {
    bool has_effect = false;
    for (const std::size_t axis : axes_in_order_of_baseline()) {
      const std::vector<Candidate> line = cells_through_baseline(axis);
      if (line.size() < 2) continue;
      // The second sentence has no meaning without the first, so they are one finding.
      answer("range", join_clauses({effect_sentence(axis, line), levelling_sentence(axis, line)}, " "));
      has_effect = true;
    }
    return has_effect;
  }

  // The axes that the baseline does not name come last.
  [[nodiscard]] std::vector<std::size_t> axes_in_order_of_baseline() const {
    const auto& named = sweep_.sweep_config().baseline.object();
    std::vector<std::size_t> axes = all_axes(sweep_);
    std::ranges::stable_sort(axes, {}, [&](std::size_t axis) {
      return std::ranges::find(named, sweep_.axes()[axis].name, &config::Entry::key) - named.begin();
    });
    return axes;
  }

  // The cells that have a value, and that differ from the baseline at most on this axis.
  [[nodiscard]] std::vector<Candidate> cells_through_baseline(std::size_t axis) const {
    const std::uint64_t first = sweep_.baseline_cell() - cell_on_axes(sweep_, sweep_.baseline_cell(), {axis});
    std::vector<Candidate> line;
    for (std::uint64_t cell = 0; cell < sweep_.cell_count(); ++cell) {
      if (cell - cell_on_axes(sweep_, cell, {axis}) != first) continue;
      if (Candidate one = cell_candidate(judged_, cell); !one.means.empty()) line.push_back(std::move(one));
    }
    return line;
  }

  // "`hub = 1 Gbit/s`"
  [[nodiscard]] std::string setting(std::size_t axis, std::uint64_t cell) const {
    const config::Axis& varied = sweep_.axes()[axis];
    return fmt::format("`{} = {}`", varied.name, varied.points[sweep_.points(cell)[axis]].label);
  }

  Clause effect_sentence(std::size_t axis, const std::vector<Candidate>& line) {
    std::vector<Clause> fixed;
    for (std::size_t other = 0; other < sweep_.axes().size(); ++other)
      if (other != axis) fixed.emplace_back(setting(other, sweep_.baseline_cell()));
    const auto [least, most] = std::ranges::minmax_element(line, {}, &Candidate::mean);
    const bool is_clear = is_clearly_more(*most, *least);
    has_tie_ = has_tie_ || !is_clear;
    return say("With {}, {} {} from {} for {} to {} for {}.", list_clauses(fixed, "and"), figure_name(judged_),
               is_clear ? "ranges" : "does not change clearly:",
               mean_of_candidate(report_, judged_, *least, all_axes(sweep_)), setting(axis, least->cell),
               mean_of_candidate(report_, judged_, *most, all_axes(sweep_)), setting(axis, most->cell));
  }

  // Empty unless the figure changes along an ascending axis and then stays, for at least two values.
  Clause levelling_sentence(std::size_t axis, const std::vector<Candidate>& line) {
    const std::vector<config::AxisPoint>& points = sweep_.axes()[axis].points;
    if (line.size() != points.size() ||
        !std::ranges::all_of(points, [](const config::AxisPoint& point) { return point.number.has_value(); }) ||
        !std::ranges::is_sorted(points, {}, &config::AxisPoint::number))
      return {};
    const auto stays_from = [&](std::size_t index) {
      for (std::size_t later = index + 1; later < line.size(); ++later)
        if (is_clearly_more(line[later], line[index]) || is_clearly_more(line[index], line[later])) return false;
      return true;
    };
    std::size_t first = line.size() - 1;
    while (first > 0 && stays_from(first - 1)) --first;
    if (first == 0 || points[first].number == points.back().number) return {};
    has_tie_ = true;
    return say("From {} on, it no longer changes clearly.", setting(axis, line[first].cell));
  }

  // Names the cells with the least and the largest mean.
  Clause range_sentence() {
    std::optional<Candidate> least, most;
    std::uint64_t measured = 0;
    for (std::uint64_t cell = 0; cell < sweep_.cell_count(); ++cell) {
      const Candidate one = cell_candidate(judged_, cell);
      if (one.means.empty()) continue;
      ++measured;
      if (!least || one.mean < least->mean) least = one;
      if (!most || one.mean > most->mean) most = one;
    }
    const std::string name = figure_name(judged_);
    if (!least || !most) return say("No run has a value for {}.", name);
    const Clause low = mean_of_candidate(report_, judged_, *least, all_axes(sweep_));
    const Clause high = mean_of_candidate(report_, judged_, *most, all_axes(sweep_));
    if (measured == 1) return say("The mean of {} is {}.", name, high);
    if (least->cell == most->cell)
      return say("The axes make no difference to {}: it is {} in {} cells.", name, high, format_count(measured));
    has_tie_ = !is_clearly_more(*most, *least);
    if (has_tie_)
      return say("The axes make no clear difference to {}: from {} with `{}` to {} with `{}`.", name, low, least->name,
                 high, most->name);
    return say("{} rises from {} with `{}` to {} with `{}`.", capitalised(name), low, least->name, high, most->name);
  }

  // Says what happened in the cell that failed most often, and how many others had failures.
  [[nodiscard]] Clause failed_cells_sentence() const {
    FailedRuns all, worst;
    std::uint64_t worst_cell = 0, cells = 0;
    for (std::uint64_t cell = 0; cell < sweep_.cell_count(); ++cell) {
      for (std::uint64_t repetition = 0; repetition < judged_.repetitions(); ++repetition)
        all.add(judged_.trial(cell, repetition));
      const FailedRuns failures = failed_runs_of(judged_, cell);
      if (failures.failed > 0) ++cells;
      if (failures.failed <= worst.failed) continue;
      worst = failures;
      worst_cell = cell;
    }
    if (cells == 0) return {};
    if (all.failed == all.runs) return say("Nothing can be recommended: the network {}.", all.text());
    return say("With `{}`, the network {}{}.", sweep_.name(worst_cell), worst.text(),
               cells > 1 ? say("; runs of {} failed too", plural(cells - 1, "other cell")) : "");
  }

  template <class See>
  void for_each_trial(const See& see) const {
    for (std::uint64_t cell = 0; cell < sweep_.cell_count(); ++cell)
      for (std::uint64_t repetition = 0; repetition < judged_.repetitions(); ++repetition)
        see(judged_.trial(cell, repetition));
  }

  // Some lists are sorted by a result, so an index may mean another element in each run.
  void find_changing_subjects() {
    const std::vector<study::MetricConfig>& metrics = sweep_.sweep_config().metrics;
    for (std::size_t metric = 0; metric < metrics.size(); ++metric) {
      std::set<double> subjects;
      for_each_trial([&](const JudgedSweep::Trial& trial) {
        const std::vector<std::optional<double>>& hashes = trial.judgement.subjects;
        if (metric < hashes.size() && hashes[metric]) subjects.insert(*hashes[metric]);
      });
      if (subjects.size() > 1)
        findings_.add("warning", FindingRank::warning,
                      say("Warning: the index in `{}` means {} different elements in these runs, and the means mix "
                          "them; write an element's name in its place.",
                          metrics[metric].field, format_count(subjects.size())));
    }
  }

  void find_basis() {
    constexpr FindingRank kBasis = FindingRank::basis;
    bool has_lossy_runs = false;
    for_each_trial([&](const JudgedSweep::Trial& trial) { has_lossy_runs = has_lossy_runs || trial.loses_too_much; });
    if (has_lossy_runs)
      findings_.add("loss", kBasis,
                    "An option with over a tenth less useful work than another is not the best by time, bytes or cost. "
                    "To compare all, make `useful_rate` or a time to a `target` the first metric.");
    if (seeds_ > 1)
      findings_.add("basis", kBasis,
                    say("Means over {}, with their 95 % interval. Differences are judged by runs with the same seed.",
                        plural(seeds_, "seed")));
    if (has_tie_ && seeds_ < 2) findings_.add("basis", kBasis, "One seed; more would show what is chance.");
    if (has_tie_)
      findings_.add(
          "tie", kBasis,
          fmt::format("Options tie if they differ by at most {:g} % of their value{}.", 100 * kLeastDifference,
                      seeds_ > 1 ? ", or if the 95 % interval of their difference includes 0" : ""));
  }

  const SweepReport& report_;
  JudgedSweep judged_;
  const study::Sweep& sweep_;
  std::uint64_t seeds_;  // of the means that the answer shows
  bool has_tie_ = false;
  Findings findings_;
};

}  // namespace

Findings findings_of(const SweepReport& report) {
  if (report.sweep->sweep_config().has_goal()) return findings_of(designs_of_sweep(report));
  const auto& records = report.result.records;
  if (std::ranges::any_of(records, [](const study::TrialRecord& record) { return record.failure.empty(); })) {
    Findings found = SweepFindings{report}.find();
    if (assumes_time_of_work(*report.sweep)) found.qualify_answer(kAssumedWork);
    return found;
  }
  Findings findings;
  findings.add("outcome", FindingRank::answer, "No run was finished, so there is no result.");
  return findings;
}

Answer answer_of(const SweepReport& report) {
  return findings_of(report).answer();
}

}  // namespace stakemine::report
