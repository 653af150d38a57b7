// SPDX-License-Identifier: Apache-2.0
#include "report/answer/sweep_ranking.hpp"

#include "input/table/csv.hpp"
#include "report/answer/goal.hpp"
#include "report/answer/verdicts.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

std::string name_on_axes(const study::Sweep& sweep, std::uint64_t cell, const std::vector<std::size_t>& axes) {
  const std::vector<std::size_t> points = sweep.points(cell);
  std::vector<Clause> parts;
  for (const std::size_t index : axes) {
    const config::Axis& axis = sweep.axes()[index];
    const config::AxisPoint& point = axis.points[points[index]];
    if (axes.size() > 1) {
      parts.emplace_back(fmt::format("{} = {}", axis.name, point.label));
    } else {
      parts.emplace_back(point.number ? fmt::format("{} {}", axis.name, point.label) : point.label);
    }
  }
  return join_clauses(parts, ", ").text;
}

void describe_best(const SweepReport& report, const JudgedSweep& judged, Ranking& ranking) {
  const study::Sweep& sweep = judged.sweep();
  const SweepOption& best = ranking.best();
  const std::string& path = judged.figure().path;
  ranking.changes = study::changes_of_option(sweep, ranking, best);
  std::set<std::uint64_t> seeds;
  for (const std::uint64_t row : best.rows) {
    seeds.insert(sweep.trial(report.result.records[row].trial).seed);
    if (ranking.shut_out.empty()) ranking.shut_out = shut_out_note(report.result.records[row].notes);
  }
  ranking.seeds = seeds.size();
  for (const std::uint64_t setting : ranking.settings) {
    if (ranking.unfit.empty())
      ranking.unfit = why_unfit(
          path, [&] { return sweep.config(setting + best.cell); }, sweep.axes());
    if (!ranking.harms.empty()) continue;
    // An average could hide a harm, so each setting is looked at alone.
    std::vector<SweepOption> rivals;
    for (const SweepOption& option : ranking.ranked)
      if (option.place != RankPlace::set_aside)
        rivals.push_back(ranking.is_averaged ? cell_candidate(judged, setting + option.cell) : option);
    const std::vector<RowRuns> rows = runs_of(report, rivals);
    ranking.harms = harms_of(rows.front(), rows, path);
    if (ranking.is_averaged && !ranking.harms.empty()) ranking.harms += " in that setting";
  }
  if (path == "consensus/unpaid_honest_miners" && !ranking.shut_out.empty())
    ranking.unfit = "this metric counts only unpaid miners that got work, and " + ranking.shut_out;
}

}  // namespace

std::string currency_of(const study::Sweep& sweep) {
  const auto is_of_prices = [](const config::Override& change) { return change.path.front() == "prices"; };
  if (sweep.base_document().find("prices") == nullptr && std::ranges::none_of(sweep.changes(0), is_of_prices))
    return {};
  for (const config::Override& change : sweep.axis_changes(0))
    if (change.path.back() == "prices" || change.path.back() == "currency") return {};
  const experiment::ExperimentConfig config = sweep.config(sweep.valid_cell());
  return config.prices ? config.prices->currency : "";
}

JudgedSweep::JudgedSweep(const SweepReport& report)
    : SweepTrials(*report.sweep, stored_metrics(report.sweep->sweep_config()), report.result.records) {}

std::string JudgedSweep::replacement() const {
  const std::string& asked = metrics().all().front().path;
  if (path() == asked) return {};
  if (path() != path_of(experiment::Measure::auc))
    return fmt::format("The shards of these designs hold different work, so they are compared by `{}`.", path());
  return fmt::format("One class is so rare that a constant answer {}, so the runs are compared by their AUC.",
                     asked == "test_accuracy" ? "has a high accuracy" : "reaches the target");
}

std::string failures_text(const FailedRuns& failures) {
  const auto& by_outcome = failures.by_outcome;
  const std::uint64_t runs = failures.runs, failed = failures.failed, lossy = failures.lossy;
  const auto usual = std::ranges::max_element(by_outcome, {}, [](const auto& entry) { return entry.second; });
  const std::string all = plural(runs, "run");
  const auto in_runs = [&](std::string_view words) {
    return fmt::format("{} in {} of {}", words, format_count(failed), all);
  };
  if (usual == by_outcome.end()) {
    const double shortfall = failures.shortfall_sum / static_cast<double>(lossy);
    return in_runs(fmt::format("did {} useful work", shortfall == 1 ? "no" : format_loss(shortfall) + " less"));
  }
  if (study::is_usable_outcome(usual->first) && lossy <= usual->second)
    return fmt::format("reached the target in {} of {}", format_count(runs - failed + lossy), all);
  if (usual->second < failed) return in_runs(lossy > 0 ? "did less or no useful work" : "had no usable result");
  if (usual->first == experiment::Outcome::cut_short) return in_runs("failed");  // It may not even have begun.
  std::string words{outcome_words(usual->first)};
  if (usual->first == experiment::Outcome::no_updates && failures.has_model) words += " and learned nothing";
  return in_runs(words);
}

std::vector<RowRuns> runs_of(const SweepReport& report, std::span<const SweepOption> candidates) {
  std::vector<RowRuns> rows;
  for (const SweepOption& option : candidates) {
    rows.push_back({"`" + option.name + "`"});
    for (const std::uint64_t row : option.rows) rows.back().runs.push_back(&report.result.records[row]);
  }
  return rows;
}

std::string doubt_about(std::span<const SweepOption> compared) {
  std::vector<std::string> names;
  for (const SweepOption& option : compared)
    if (study::may_owe_place_to_rare_fault(option)) names.push_back(option.name);
  return rare_fault_doubt(names_or_count(names, "option"));
}

std::string_view name_of(RankPlace rank) {
  constexpr std::array<std::string_view, 5> kNames{"best", "tie", "undecided", "", ""};
  return kNames.at(static_cast<std::size_t>(rank));
}

std::optional<Ranking> rank_choices(const SweepReport& report, const JudgedSweep& judged) {
  std::optional<study::SweepRanking> order = study::rank_options(judged);
  if (!order) return std::nullopt;
  Ranking ranking{std::move(*order)};
  for (SweepOption& option : ranking.ranked) option.name = name_on_axes(judged.sweep(), option.cell, ranking.axes);
  describe_best(report, judged, ranking);
  return ranking;
}

study::RankingCheck check_of_sweep(const SweepReport& report, const JudgedSweep& judged,
                                   const std::optional<Ranking>& ranking, study::SearchRuns* runs,
                                   std::span<const study::CellEstimate> estimates) {
  if (!report.is_complete) return {};
  study::SearchRuns stored{report.check_records};
  study::SearchRuns& source = runs != nullptr ? *runs : stored;
  if (ranking && ranking->unfit.empty()) return study::check_ranking(judged, *ranking, source, estimates);
  return {.longer = repeat_cells(judged, ranking ? &*ranking : nullptr, source)};
}

std::string reason_of_check(const study::RankingCheck& check, const Ranking& ranking) {
  using enum study::RankingCheck::Reason;
  const study::Ruling ruling = check.doubts.ruling;
  if (check.reason == lack_of_memory) return "these runs lack memory; allow more, and use `--resume`";
  if (ruling == study::Ruling::untested) return "";
  if (ruling == study::Ruling::no_margin)
    return fmt::format("`{}` loses {} of its shards", ranking.best().name, format_loss(check.slower.lost_share()));
  const bool is_confirmed = ruling == study::Ruling::confirmed;
  const std::string rival = "`" + ranking.to_confirm().back()->name + "`";
  std::string more = "use more seeds (`repetitions`)";
  if (check.reason == one_seed) return more;
  if (check.reason == lead) return "its lead over " + rival + (is_confirmed ? "" : "; " + more);
  if (check.reason == rival_failures) return rival + " " + failures_text(check.failures);
  if (check.failures.failed == 0) return "none of its runs failed";
  return (ruling == study::Ruling::refuted ? "`" + ranking.best().name + "` " : "it ") + failures_text(check.failures);
}

std::string shown_label(const study::Sweep& sweep, std::size_t axis, const std::string& label) {
  const config::AxisConfig& written = sweep.sweep_config().axes[axis];
  double number = 0;
  const bool is_count =
      config::parse_number(label, number) && number >= 1e3 && number < 1e15 && number == std::floor(number);
  return is_count && written.labels.empty() && written.pointer != "/seed"
             ? format_count(static_cast<std::uint64_t>(number))
             : label;
}

std::vector<std::string> axes_of_words(const study::Sweep& sweep) {
  std::vector<std::string> names;
  for (const config::Axis& axis : sweep.axes())
    if (std::ranges::none_of(axis.points, [](const auto& point) { return point.number.has_value(); }))
      names.push_back(axis.name);
  return names;
}

std::vector<std::size_t> other_axes(const study::Sweep& sweep, const std::vector<std::size_t>& axes) {
  std::vector<std::size_t> others;
  for (std::size_t axis = 0; axis < sweep.axes().size(); ++axis)
    if (std::ranges::count(axes, axis) == 0) others.push_back(axis);
  return others;
}

}  // namespace stakemine::report
