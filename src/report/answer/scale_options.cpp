// SPDX-License-Identifier: Apache-2.0
#include "report/answer/scale_options.hpp"

#include "stakemine/report/advice.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/change_names.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/plain_number.hpp"
#include "study/judge/advice_check.hpp"
#include "study/judge/scenario.hpp"
#include "study/runs/changes.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::SizedRemedy;

study::AdviceCheck check_of_option(const SizedRemedy& option) {
  return option.remedy->check.value_or(study::AdviceCheck{});
}

double gain_of_option(const SizedRemedy& option) {
  return option.remedy->factor ? option.remedy->factor->value : 0;
}

// The first one may ask for less than one with a larger gain.
std::vector<SizedRemedy> best_options(const ScaleReport& report) {
  constexpr std::size_t kMostOptions = 3;
  const auto is_confirmed = [](const SizedRemedy& one) { return check_of_option(one).is_confirmed; };
  std::vector<SizedRemedy> options = study::ranked_remedies(report.search);
  std::erase_if(options, [&](const SizedRemedy& one) {
    return !report.target && one.nodes != report.search.sizes.front().nodes;
  });
  options.resize(std::min(options.size(), kMostOptions));
  if (!report.target && !options.empty())
    std::ranges::stable_sort(options.begin() + 1, options.end(), std::greater{}, gain_of_option);
  std::ranges::stable_partition(options, is_confirmed);
  return options;
}

ResultTable table_of_options(const ScaleReport& report, const std::vector<SizedRemedy>& options) {
  constexpr std::size_t kWidestName = 54, kWidestNameBesideNodes = 40;
  ResultTable table{.topic = "limit",
                    .caption = report.target ? "options" : "options for " + plural(options.front().nodes, "node")};
  if (check_of_option(options.back()).is_confirmed) table.caption += ", confirmed on new seeds";
  table.add_words("option", options, [&](const SizedRemedy& one) {
    return name_of_change(one.remedy->set, report.target ? kWidestNameBesideNodes : kWidestName);
  });
  if (report.target) table.add_column("nodes", options, [](const SizedRemedy& one) { return format_count(one.nodes); });
  table.add_column("gain", options,
                   [](const SizedRemedy& one) { return one.remedy->factor ? factor_text(gain_of_option(one)) : "–"; });
  table.add_column(report.target ? "time to " + target_words(report) : "round time", options,
                   [&](const SizedRemedy& one) -> Clause {
                     const study::AdviceCheck check = check_of_option(one);
                     if (report.target && one.remedy->check) return time_to_target_text(check);
                     return check.round_s ? number_cell("round_s", check.round_s->after) : "";
                   });
  table.add_commands(options, [](const SizedRemedy& one) { return change_text(one.remedy->set, kAdviceName); });
  return table;
}

// Says how far the gain of an option can be trusted.
std::vector<Clause> doubts_about(const study::Remedy& remedy, const study::AdviceCheck& check) {
  constexpr double kWideInterval = 2;
  std::vector<Clause> doubts, later;
  if (!check.is_confirmed) doubts.emplace_back(check.new_seeds == 0 ? "not tested on new seeds" : "not confirmed");
  if (const auto interval = remedy.factor.value_or(study::SpeedFactor{}).interval;
      interval && interval->high > kWideInterval * interval->low)
    doubts.push_back(say("the gain varies by seed: {}", factor_with_interval(*remedy.factor)));
  if (remedy.factor && check.long_run_gain == remedy.factor->value) {
    doubts.emplace_back("the gain is that of longer runs");
  } else if (check.long_run_gain) {
    later.push_back(say("gain {}", factor_text(*check.long_run_gain)));
  }
  if (check.long_run_round_s) later.push_back(say("round time {}", format_result("round_s", *check.long_run_round_s)));
  if (check.long_run_loss) later.push_back(say("lost work {}", format_percent(*check.long_run_loss)));
  if (!later.empty()) doubts.push_back(say("in longer runs {}", list_clauses(later, "and")));
  return doubts;
}

// Lists what an option changes besides the time.
std::string note_on_option(const ScaleReport& report, const study::Remedy& remedy) {
  constexpr double kNotableRise = 0.05;
  if (!remedy.check) return remedy.caution;
  const study::AdviceCheck& check = *remedy.check;
  std::vector<Clause> facts = doubts_about(remedy, check);
  if (check.lost_share.before + check.lost_share.after > 0)
    facts.push_back(say("lost work {}", lost_work_of_change(remedy)));
  const auto add_share = [&](const char* label, const std::optional<study::BeforeAndAfter>& share) {
    if (share && share->after > share->before + kNotableRise)
      facts.push_back(say("{} {}", label, before_and_after("work/idle_share", share)));
  };
  add_share("idle miners", check.idle_share);
  add_share("pay not by stake", check.pay_moved);
  if (remedy.mean_cost)
    facts.emplace_back(
        with_currency("cost " + before_and_after("cost/total", remedy.mean_cost).text, "cost/total", report.currency));
  for (const auto& [path, mean] : check.harms)
    if (path != "cost/total") facts.push_back(say("{} {}", figure_of(path).label, before_and_after(path, mean)));
  return join_clauses({facts.empty() ? "" : join_clauses(facts, "; ").text + ".", remedy.caution}, " ").text;
}

// The search prefers the kinds of change that ask for less.
std::string reason_for_first_option(std::span<const SizedRemedy> options) {
  if (options.size() < 2 || options[0].remedy->kind >= options[1].remedy->kind ||
      gain_of_option(options[1]) < study::kLeastGain * gain_of_option(options[0]))
    return {};
  return options[0].remedy->kind == study::AdviceKind::level
             ? "Option 1 gains less than option 2, but upgrades only the weakest part."
             : "Option 1 gains less than option 2, but changes of design are listed before faster hardware.";
}

std::optional<double> mean_at(const ScaleReport& report, std::uint64_t nodes, const char* column) {
  for (std::size_t index = 0; index < report.network.cells.size(); ++index)
    if (const ScaleSize size{report.network, index}; size.nodes() == nodes && size.summary(column).count == size.runs())
      return size.mean(column);
  return std::nullopt;
}

std::string time_or_dash(std::optional<double> time_s) {
  return time_s ? format_result("round_s", *time_s) : "–";
}

std::string lost_or_dash(std::span<const study::Scenario> scenarios, std::uint64_t nodes,
                         std::optional<study::RemedyIndex> remedy) {
  for (const study::Scenario& one : scenarios)
    if (one.nodes == nodes && one.remedy == remedy) return format_percent(one.lost_share);
  return "–";
}

ResultTable both_curves(const ScaleReport& report) {
  struct CurveRow {
    std::uint64_t nodes = 0;
    Clause written, advised;
  };
  const auto cell = [](std::optional<double> time_s) { return time_s ? number_cell("round_s", *time_s) : "–"; };
  std::vector<CurveRow> rows;
  for (auto size = report.search.sizes.rbegin(); size != report.search.sizes.rend(); ++size)
    rows.push_back({size->nodes, cell(mean_at(report, size->nodes, "round_time_s")), cell(size->advised_round_s)});
  std::vector<Clause*> times;
  for (CurveRow& row : rows) times.insert(times.end(), {&row.written, &row.advised});
  give_one_notation(times);

  ResultTable table{.topic = "decision", .caption = "round time, under the seeds of the curve"};
  table.add_column("nodes", rows, [](const CurveRow& row) { return format_count(row.nodes); });
  table.add_column("as written", rows, [](const CurveRow& row) { return row.written.text; });
  table.add_column("with option 1", rows, [](const CurveRow& row) { return row.advised.text; });
  const auto loses_work = [](const study::Scenario& one) { return one.lost_share > study::kNotableLoss; };
  if (const std::vector<study::Scenario>& all = report.search.decision->compared; std::ranges::any_of(all, loses_work))
    table.add_column("lost work", rows, [&](const CurveRow& row) {
      return lost_or_dash(all, row.nodes, std::nullopt) + " → " + lost_or_dash(all, row.nodes, study::RemedyIndex{});
    });
  return table;
}

// The figures under new seeds exist only for the size at which the remedy was found.
std::optional<study::AdviceCheck> check_of_scenario(const ScaleReport& report, const study::Scenario& scenario) {
  if (!scenario.remedy) return std::nullopt;
  const auto [nodes, remedy] = scenario.remedy->in(report.search);
  return nodes == scenario.nodes && remedy->check->round_s ? remedy->check : std::nullopt;
}

// The search has chosen a remedy under the study's own seeds, so its figures under new ones are the fairer promise.
std::string size_and_time(const ScaleReport& report, const study::Scenario& scenario) {
  constexpr double kManyIdle = 0.25;
  const std::optional<study::AdviceCheck> check = check_of_scenario(report, scenario);
  const double lost = check ? check->lost_share.after : scenario.lost_share;
  const double idle = check && check->idle_share ? check->idle_share->after : scenario.idle_share;
  std::string text = plural(scenario.nodes, "node") + (scenario.remedy ? "" : " as written");
  if (idle >= kManyIdle && !report.is_asynchronous) text += fmt::format(" ({} of them idle)", format_percent(idle));
  text += fmt::format(", {} a round", time_or_dash(check ? check->round_s->after : scenario.round_s));
  if (check && check->long_run_round_s)
    text += fmt::format(" ({} in longer runs)", time_or_dash(check->long_run_round_s));
  if (lost > 0) text += fmt::format(" ({} of the work is lost)", format_percent(lost));
  return text;
}

// Empty unless the two measurements of a scenario differ much.
std::string spread_between_seeds(const ScaleReport& report, const study::Scenario& scenario) {
  constexpr double kMuchLonger = 1.25;
  const std::optional<study::AdviceCheck> check = check_of_scenario(report, scenario);
  if (!check || check->new_seeds == 0) return {};
  const auto [shorter_s, longer_s] = std::minmax(check->round_s->after, scenario.round_s);
  if (longer_s <= kMuchLonger * shorter_s) return {};
  return fmt::format("The decision's round time varies by seed: {} under new seeds, {} under those of the curve.",
                     time_or_dash(check->round_s->after), time_or_dash(scenario.round_s));
}

// Absent for a remedy that is not in the table of options.
std::optional<std::size_t> number_of_option(const ScaleReport& report, const SizedRemedy& option) {
  const std::vector<SizedRemedy> options = best_options(report);
  const auto changes_of = [](const SizedRemedy& one) { return study::text_of_changes(one.remedy->set); };
  const auto row = std::ranges::find(options, changes_of(option), changes_of);
  if (row == options.end()) return std::nullopt;
  return static_cast<std::size_t>(row - options.begin()) + 1;
}

std::string with_option(const ScaleReport& report, const SizedRemedy& option) {
  const std::optional<std::size_t> number = number_of_option(report, option);
  return fmt::format("with {}{}", number ? fmt::format("option {}", *number) : name_of_change(option.remedy->set),
                     check_of_option(option).is_confirmed ? "" : " (not confirmed)");
}

std::string with_settings(const ScaleReport& report, const SizedRemedy& option) {
  return fmt::format("{}: `{}`", with_option(report, option), change_text(option.remedy->set, kAdviceName));
}

Clause decision_for_target(const ScaleReport& report, const SizedRemedy& option) {
  const std::optional<double> time_s = check_of_option(option).time_to_target_s;
  if (!time_s) return {};
  const auto as_written = [&](const study::SizeLimits& size) {
    return mean_at(report, size.nodes, "time_to_target_s").value_or(INFINITY);
  };
  const study::SizeLimits& best = *std::ranges::min_element(report.search.sizes, {}, as_written);
  if (as_written(best) <= *time_s)
    return say("Decision: {} as written, {} to {}; no option is faster.", plural(best.nodes, "node"),
               time_or_dash(as_written(best)), target_words(report));
  return say("Decision: {}, {} to {}, {}", plural(option.nodes, "node"), time_or_dash(time_s), target_words(report),
             with_settings(report, option));
}

// The table of options has the notes on its own rows.
Clause note_on_unlisted_option(const ScaleReport& report, const study::Scenario& scenario) {
  if (!scenario.remedy) return {};
  const SizedRemedy option = scenario.remedy->in(report.search);
  const std::string note = note_on_option(report, *option.remedy);
  if (number_of_option(report, option)) return {};
  return say("The decision's option was first found for {}{}", plural(option.nodes, "node"),
             note.empty() ? "." : ": " + note);
}

Clause faster_alternative(const ScaleReport& report, const study::Scenario& faster) {
  const bool is_by_loss = faster.lost_share > study::kNotableLoss;
  return say("Faster, but {}: {}{}.",
             is_by_loss ? "does less of the job"
                        : fmt::format("only {} of its work is useful", format_percent(faster.useful_share)),
             size_and_time(report, faster),
             faster.remedy ? ", " + with_option(report, faster.remedy->in(report.search)) : "");
}

Clause decision_for_throughput(const ScaleReport& report, const study::Decision& decision) {
  const std::string best = size_and_time(report, decision.best);
  if (decision.best.remedy)
    return say("Decision: {}, {}", best, with_settings(report, decision.best.remedy->in(report.search)));
  return say("Decision: {}. Option 1 is no better; its best is {}.", best,
             size_and_time(report, *decision.with_first_option));
}

}  // namespace

bool add_options(const ScaleReport& report, Findings& findings) {
  const std::vector<SizedRemedy> options = best_options(report);
  if (options.empty()) return false;
  findings.add(table_of_options(report, options));
  std::vector<std::string> notes(options.size());
  std::ranges::transform(options, notes.begin(), [&](const auto& one) { return note_on_option(report, *one.remedy); });
  for (std::size_t i = 0; i < notes.size(); ++i) {
    std::vector<std::string> rows;
    for (std::size_t other = 0; other < notes.size(); ++other)
      if (notes[other] == notes[i]) rows.push_back(std::to_string(other + 1));
    if (!notes[i].empty() && rows.front() == std::to_string(i + 1))
      findings.add("limit", FindingRank::basis,
                   say("Option{} {}: {}", rows.size() > 1 ? "s" : "", listed_words(rows), notes[i]));
  }
  if (!report.target) findings.add("limit", FindingRank::basis, reason_for_first_option(options));
  return true;
}

void add_decision(const ScaleReport& report, Findings& findings) {
  if (!report.search.is_complete()) return;
  if (const std::vector<SizedRemedy> options = best_options(report); report.target && !options.empty())
    return findings.add("decision", FindingRank::answer, decision_for_target(report, options.front()));
  if (report.search.decision == nullptr) return;
  const auto& [best, faster, written, advised, compared] = *report.search.decision;
  if (!advised && !best.remedy) return;  // The curve has named the best size already.
  // The table of options has only the largest size.
  const bool is_elsewhere = best.remedy == study::RemedyIndex{} && best.nodes != report.search.sizes.front().nodes;
  if (advised && (is_elsewhere || !written || advised->nodes != written->nodes)) findings.add(both_curves(report));
  findings.add("decision", FindingRank::basis, note_on_unlisted_option(report, best));
  findings.add("decision", FindingRank::basis, spread_between_seeds(report, best));
  if (faster) findings.add("decision", FindingRank::basis, faster_alternative(report, *faster));
  findings.add("decision", FindingRank::answer, decision_for_throughput(report, *report.search.decision));
}

std::string factor_with_interval(const study::SpeedFactor& factor) {
  const auto& interval = factor.interval;
  if (!interval || factor_text(interval->low) == factor_text(interval->high)) return factor_text(factor.value);
  const double digit = factor.value >= 9.95 ? 1 : factor.value >= 2 ? 0.1 : 0.01;  // as in the factor
  const auto number = [&](double end) {
    return end < 10 * digit ? plain_number(end, first_digit_of(end) / 10) : plain_number(end, digit);
  };
  return fmt::format("{} ({} to {})", factor_text(factor.value), number(interval->low), number(interval->high));
}

std::string change_text(const std::vector<config::Override>& set, std::string_view whole_list) {
  constexpr std::size_t kMostFields = 40;
  return set.size() <= kMostFields ? set_arguments(set)
                                   : fmt::format("a change of {} fields; see {}", set.size(), whole_list);
}

Clause before_and_after(std::string_view path, const std::optional<study::BeforeAndAfter>& figure) {
  if (!figure) return {};
  const Clause before = number_cell(path, figure->before), after = number_cell(path, figure->after);
  return before.text == after.text ? after : say("{} → {}", before, after);
}

Clause lost_work_of_change(const study::Remedy& remedy) {
  constexpr double kMuchMore = 0.1;
  if (!remedy.check) return format_percent(remedy.lost_share);
  const study::AdviceCheck& check = *remedy.check;
  const bool varies = check.worst_lost_share > check.lost_share.after + kMuchMore;
  return before_and_after("lost_share", check.lost_share) +=
         varies ? ", up to " + format_percent(check.worst_lost_share) : "";
}

std::string time_to_target_text(const study::AdviceCheck& check) {
  if (check.time_to_target_s) return format_result("round_s", *check.time_to_target_s);
  return fmt::format("reached in {} of {}", check.reached, std::max<std::uint64_t>(1, check.new_seeds));
}

}  // namespace stakemine::report
