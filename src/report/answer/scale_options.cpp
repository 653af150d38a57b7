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
  return table;
}

// The search has chosen the option under the study's own seeds, so its time under new ones is the fairer promise.
std::string size_with_option(const study::SizeLimits& size, const SizedRemedy& option) {
  constexpr double kManyIdle = 0.25;
  const study::AdviceCheck check = size.nodes == option.nodes ? check_of_option(option) : study::AdviceCheck{};
  const double idle = check.idle_share ? check.idle_share->after : 0;
  const double lost = check.lost_share.after;
  return fmt::format("{}{}, {} a round{}", plural(size.nodes, "node"),
                     idle >= kManyIdle ? fmt::format(" ({} of them idle)", format_percent(idle)) : "",
                     time_or_dash(check.round_s ? check.round_s->after : size.advised_round_s),
                     lost >= study::kNotableLoss ? fmt::format(" ({} of the work is lost)", format_percent(lost)) : "");
}

// Empty unless the option's two measurements at this size differ much.
std::string spread_between_seeds(const study::SizeLimits& size, const SizedRemedy& option) {
  constexpr double kMuchLonger = 1.25;
  const study::AdviceCheck check = check_of_option(option);
  const std::optional<study::BeforeAndAfter>& fresh = check.round_s;
  if (size.nodes != option.nodes || check.new_seeds == 0 || !fresh || !size.advised_round_s) return {};
  const auto [shorter_s, longer_s] = std::minmax(fresh->after, *size.advised_round_s);
  if (longer_s <= kMuchLonger * shorter_s) return {};
  return fmt::format("The round time with option 1 varies by seed: {} under new seeds, {} under those of the curve.",
                     time_or_dash(fresh->after), time_or_dash(size.advised_round_s));
}

Clause decision_for_target(const ScaleReport& report, const SizedRemedy& option, const std::string& with) {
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
             with);
}

void add_decision_with_own_option(const ScaleReport& report, const study::SizeLimits& size, Findings& findings) {
  const study::Remedy& remedy = size.remedies.front();
  const std::string name = name_of_change(remedy.set);
  if (const std::string note = note_on_option(report, remedy); !note.empty())
    findings.add("decision", FindingRank::basis, say("{} with {}: {}", plural(size.nodes, "node"), name, note));
  findings.add("decision", FindingRank::answer,
               say("Decision: {}, with {}: `{}`", size_with_option(size, {size.nodes, &remedy}), name,
                   change_text(remedy.set, kAdviceName)));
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
  const std::vector<SizedRemedy> options = best_options(report);
  if (options.empty() || !report.search.is_complete()) return;
  const std::string with =
      fmt::format("with option 1{}: `{}`", check_of_option(options.front()).is_confirmed ? "" : " (not confirmed)",
                  change_text(options.front().remedy->set, kAdviceName));
  if (report.target)
    return findings.add("decision", FindingRank::answer, decision_for_target(report, options.front(), with));
  const auto [written, advised, is_better, smaller] = study::best_sizes(report.search);
  if (advised == nullptr) return;
  if (advised != written) findings.add(both_curves(report));
  if (smaller != nullptr) return add_decision_with_own_option(report, *smaller, findings);
  findings.add("decision", FindingRank::basis, spread_between_seeds(*advised, options.front()));
  const std::string best = size_with_option(*advised, options.front());
  if (is_better) return findings.add("decision", FindingRank::answer, say("Decision: {}, {}", best, with));
  const std::optional<study::PeakSize>& peak = report.search.peak;
  findings.add("decision", FindingRank::answer,
               say("Decision: {} as written, {} a round. Option 1 is no better; its best is {}.",
                   plural(peak ? peak->nodes : written->nodes, "node"),
                   time_or_dash(peak ? peak->round_s : mean_at(report, written->nodes, "round_time_s")), best));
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
