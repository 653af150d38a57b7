// SPDX-License-Identifier: Apache-2.0
/// Lists the released topics of a sweep without a goal.
#include "stakemine/report/metrics.hpp"
#include "stakemine/report/sweep_report.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/designs.hpp"
#include "report/answer/sweep_ranking.hpp"
#include "report/answer/verdicts.hpp"
#include "report/compat/figure_topics.hpp"
#include "report/compat/stored_findings.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

class SweepTopics {
 public:
  SweepTopics(const SweepReport& report, Findings& findings) : report_(report), findings_(findings), judged_(report) {
    for (std::uint64_t cell = 0; cell < report.sweep->cell_count(); ++cell)
      cells_.push_back(cell_candidate(judged_, cell));
  }

  void keep_all() {
    const std::vector<study::TrialRecord>& records = report_.result.records;
    if (std::ranges::none_of(records, [](const study::TrialRecord& record) { return record.failure.empty(); })) {
      findings_.keep("outcome", answer, "no run was finished");
      return;
    }
    const std::optional<Ranking> ranking = rank_choices(report_, judged_);
    if (ranking) {
      keep_choice(*ranking);
    } else {
      keep_tie_of_cells();
    }
    for (const study::TrialRecord& record : records) keep_untimed_messages(record.notes, findings_);
    findings_.keep("basis", basis, plural(judged_.repetitions(), "seed"));
    keep_failures();
    if (judged_.replacement().empty()) keep_best_and_worst();
  }

 private:
  using enum FindingRank;

  // The estimate from the runs that have the metric.
  [[nodiscard]] std::optional<ShownFigure> mean(const SweepOption& option, std::size_t metric) const {
    const StudyResult& result = report_.result;
    std::vector<study::Observation> values;
    std::vector<std::uint64_t> rows;
    for (const std::uint64_t row : option.rows) {
      const study::TrialRecord& record = result.records[row];
      if (metric >= record.values.size() || !std::isfinite(record.values[metric].value_or(NAN))) continue;
      const study::Trial& trial = result.trials[record.trial];
      rows.push_back(row);
      values.push_back({record.values[metric].value_or(0), trial.seed,
                        judged_.trial(trial.cell, trial.repetition).facts,
                        network_of_cell(*report_.sweep, trial.cell)});
    }
    if (rows.empty()) return std::nullopt;
    config::Value where = config::Value::make_object();
    if (option.rows == cells_[option.cell].rows && option.name == cells_[option.cell].name)
      for (std::size_t axis = 0; axis < result.axes.size(); ++axis)
        where.set(result.axes[axis], result.cells[option.cell][axis]);
    const MeanColumn column{figure_path_of(metrics_[metric]), judged_.currency(), "sweep.csv", result.measures[metric]};
    const Clause cell = column.cell(values, rows.size(), where, rows).of(option.name);
    return cell.figures.empty() ? std::nullopt : std::optional{cell.figures.front()};
  }
  [[nodiscard]] Clause named_mean(const SweepOption& option, std::size_t metric = 0) const {
    const std::optional<ShownFigure> figure = mean(option, metric);
    return figure ? say("{}: {}", *figure, option.name) : option.name;
  }

  void keep_choice(const Ranking& ranking) {
    findings_.keep("measure", answer, ranking.unfit);
    std::vector<Clause> tied;
    for (const SweepOption& option : ranking.ranked)
      if (option.place < RankPlace::worse) tied.push_back(named_mean(option));
    if (tied.size() > 1) findings_.keep("tie", basis, join_clauses(tied, "; "));
    for (const std::uint64_t row : ranking.best().rows)
      keep_forgery(report_.result.records[row].key_figures, findings_);
    findings_.keep("price", answer, ranking.shut_out);
    // A sweep without a list of metrics has all numbers of the summary, and the user has chosen none of them.
    if (constexpr std::size_t kMaxChosenMetrics = 10; metrics_.size() <= kMaxChosenMetrics)
      for (std::size_t metric = 1; metric < metrics_.size(); ++metric) keep_price(ranking, metric);
  }

  // Names the option whose mean is best by another metric, if the gap matters.
  void keep_price(const Ranking& ranking, std::size_t metric) {
    const ResultFigure figure = figure_of(figure_path_of(metrics_[metric]));
    const double least_gap = std::isfinite(range_of(figure.unit).high) ? 0.01 : 0.05;
    const std::optional<ShownFigure> of_best = mean(ranking.best(), metric);
    if (!of_best || figure.better == Better::neither) return;
    const auto lead = [&](const SweepOption& option) {
      const double gap = mean(option, metric).value_or(*of_best).value - of_best->value;
      if (option.place == RankPlace::set_aside) return 0.0;
      return figure.better == Better::higher ? gap : -gap;
    };
    const SweepOption& rival = *std::ranges::max_element(ranking.ranked, {}, lead);
    if (lead(rival) > least_gap * std::abs(of_best->value))
      findings_.keep("price", answer, say("{}; {}", named_mean(rival, metric), named_mean(ranking.best(), metric)));
  }

  // Names the first two neighbours, by their means, that do not differ clearly.
  void keep_tie_of_cells() {
    std::vector<SweepOption> measured = cells_;
    std::erase_if(measured, [](const SweepOption& option) { return option.estimate.by_seed.empty(); });
    std::ranges::stable_sort(measured, std::greater{}, [](const SweepOption& option) { return option.estimate.value; });
    for (std::size_t next = 1; next < measured.size(); ++next)
      if (!study::is_clearly_more(measured[next - 1].estimate, measured[next].estimate)) {
        findings_.keep("tie", basis, say("{}; {}", named_mean(measured[next - 1]), named_mean(measured[next])));
        return;
      }
  }

  void keep_failures() {
    const auto failed = [](const SweepOption& option) { return option.failures.failed; };
    const auto count = std::ranges::count_if(cells_, [&](const SweepOption& option) { return failed(option) > 0; });
    const SweepOption& worst = *std::ranges::max_element(cells_, {}, failed);
    const Clause example = count > 0 ? say("{} {}", worst.name, failures_text(worst.failures)) : "";
    findings_.keep("failures", answer, example);
    findings_.keep("cells with failed runs", card,
                   join_clauses({fmt::format("{} of {}", count, cells_.size()), example}, ": "));
    for (const SweepOption& option : cells_)
      if (option.failures.lossy > 0) {
        findings_.keep("loss", basis, say("{} {}", option.name, failures_text(option.failures)));
        return;
      }
  }

  void keep_best_and_worst() {
    const Better better = judged_.figure().better;
    const SweepOption *best = nullptr, *worst = nullptr;
    double most = 0, least = 0;
    for (const SweepOption& option : cells_) {
      const std::optional<ShownFigure> figure = mean(option, 0);
      if (!figure) continue;
      const double merit = better == Better::lower ? -figure->value : figure->value;
      if ((option.failures.failed == 0 || better == Better::neither) && (best == nullptr || merit > most))
        std::tie(best, most) = std::pair{&option, merit};
      if (worst == nullptr || merit < least) std::tie(worst, least) = std::pair{&option, merit};
    }
    const study::MetricConfig& metric = metrics_.front();
    const bool is_in_list = judged_.figure().path.find('*') != std::string::npos;
    const std::string name = is_in_list && !metric.name.empty()
                                 ? metric.name
                                 : topic_of_figure(figure_path_of(metric)) +
                                       (metric.round ? fmt::format(" in round {}", *metric.round) : "");
    if (best != nullptr)
      findings_.keep((better == Better::neither ? "highest " : "best ") + name, card, named_mean(*best));
    if (worst != best)
      findings_.keep((better == Better::neither ? "lowest " : "worst ") + name, card, named_mean(*worst));
  }

  const SweepReport& report_;
  Findings& findings_;
  JudgedSweep judged_;
  const std::vector<study::MetricConfig>& metrics_ = report_.sweep->sweep_config().metrics;
  std::vector<SweepOption> cells_;
};

}  // namespace

Findings stored_findings(const SweepReport& report) {
  if (report.sweep->sweep_config().has_goal()) return stored_findings(designs_of_sweep(report));
  Findings findings = findings_of(report);
  SweepTopics{report, findings}.keep_all();
  return findings;
}

}  // namespace stakemine::report
