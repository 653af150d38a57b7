// SPDX-License-Identifier: Apache-2.0
/// Makes the second half of a scaling study's result: its bottleneck, and the changes that were simulated.
#include "experiment/summary/equal_miners.hpp"
#include "report/answer/best_curve.hpp"
#include "report/answer/change_names.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/key_columns.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/answer/scale_decision.hpp"
#include "report/answer/service_scale.hpp"
#include "report/store/advice.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/plain_number.hpp"
#include "report/text/wording.hpp"
#include "study/judge/decision.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::SizedRemedy;
using study::SizeLimits;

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

Clause time_to_target_text(const ScaleReport& report, const study::AdviceCheck& check) {
  if (check.time_to_target_s) return decisive_time_cell(report, *check.time_to_target_s);
  return fmt::format("reached in {} of {}", check.reached, std::max<std::uint64_t>(1, check.new_seeds));
}

std::string new_seeds_of_change(const SizedRemedy& row) {
  const auto& check = row.remedy->check;
  return check ? format_count(check->new_seeds) + (check->is_confirmed ? "" : ", not confirmed") : "";
}

ResultTable advice_table(const ScaleReport& report, std::span<const SizedRemedy> rows) {
  using study::AdviceCheck;
  ResultTable table{.topic = "sizes", .caption = "advice for each size as written: gain in speed (95 % CI)", .words = {"relieves"}};
  const auto add = [&](std::string head, const auto& cell_of) {
    table.add_column(std::move(head), rows, [&](const SizedRemedy& row) { return cell_of(*row.remedy); });
  };
  const auto add_checked = [&](std::string head, const auto& cell_of) {
    add(std::move(head), [&](const study::Remedy& one) { return one.check ? cell_of(*one.check) : ""; });
  };
  table.add_words("option", rows,
                  [&](const SizedRemedy& row) { return name_of_change(row.remedy->set, naming_of(report)); });
  table.add_column("nodes", rows, [](const SizedRemedy& row) { return format_count(row.nodes); });
  add("gain", [](const study::Remedy& one) { return one.factor ? factor_with_interval(*one.factor) : "–"; });
  add_checked("in longer runs", [](const AdviceCheck& check) {
    return check.long_run_gain ? factor_text(*check.long_run_gain) : "";
  });
  if (report.target)
    add_checked("time to " + target_words(report), [&](const AdviceCheck& check) { return time_to_target_text(report, check); });
  if (!report.target)
    add_checked("round time", [&](const AdviceCheck& check) { return check.round_s ? round_time_cell(report, check.round_s->after) : ""; });
  add_checked("round in longer runs", [&](const AdviceCheck& check) {
    return check.long_run_round_s ? round_time_cell(report, *check.long_run_round_s) : "";
  });
  const std::size_t columns = table.heads.size();
  add_checked("lost work", [](const AdviceCheck& check) { return before_and_after("lost_share", check.lost_work_share); });
  add(table.heads.size() > columns ? kLostShardsLabel : "lost work", lost_work_of_change);
  add_checked("lost in longer runs", [](const AdviceCheck& check) {
    return check.long_run_loss ? format_percent(*check.long_run_loss) : "";
  });
  const auto moves_pay = [](const SizedRemedy& row) {
    const auto& check = row.remedy->check;
    return check && check->pay_moved && format_percent(check->pay_moved->before) != format_percent(check->pay_moved->after);
  };
  if (std::ranges::any_of(rows, moves_pay))
    add_checked("pay not by stake", [](const AdviceCheck& check) { return before_and_after("dispatch/pay_moved", check.pay_moved); });
  add_checked("idle miners", [](const AdviceCheck& check) {
    return check.idle_share && check.idle_share->after > 0 ? format_result("work/idle_share", check.idle_share->after) : "";
  });
  add(with_currency("cost", "cost/total", report.currency), [](const study::Remedy& one) {
    return before_and_after("cost/total", one.check ? one.check->cost : one.cost) += one.check && one.check->lacks_price ? " + machines" : "";
  });
  std::set<std::string> harmed;
  for (const SizedRemedy& row : rows)
    if (const auto& check = row.remedy->check)
      for (const study::Harm& harm : check->harms) harmed.insert(harm.figure);
  harmed.erase("cost/total");
  for (const std::string& path : harmed)
    add_checked(figure_of(path).label, [&](const AdviceCheck& check) {
      const auto harm = std::ranges::find(check.harms, path, &study::Harm::figure);
      return harm == check.harms.end() ? "" : before_and_after(path, harm->mean);
    });
  table.add_column("new seeds", rows, new_seeds_of_change);
  add("relieves", [](const study::Remedy& one) { return listed_words(one.limits); });
  table.add_commands(rows, [](const SizedRemedy& row) { return change_text(row.remedy->set, kAdviceName); });
  return table;
}

// Stakes and speeds hold a round back only by their quotient.
std::string bottleneck_name(const study::LimitGain& gain, std::span<const study::LimitGain> all) {
  const auto mismatch = std::ranges::find(all, study::kMismatchLimit, &study::LimitGain::limit);
  const bool has_mismatch = mismatch != all.end() && mismatch->factor.value >= study::kLeastGain;
  const bool is_mismatch =
      gain.limit == name_of(study::Limit::stake) || (has_mismatch && study::is_source_of_mismatch(gain.limit));
  return is_mismatch ? "load imbalance from " + gain.limit : limit_name(gain);
}

// Names the groups, links or regions in which a limit lies, if they are few.
std::string place_of_limit(const ScaleReport& report, const std::string& limit) {
  constexpr std::size_t kMostNamed = 3;
  if (report.search.decision == nullptr) return {};
  const auto& parts = report.search.decision->slow_parts;
  const bool is_of_speeds = limit == name_of(study::Limit::speed) || limit == study::kStragglerLimit;
  const auto found = parts.find(is_of_speeds ? "slow miners" : limit);
  if (found == parts.end() || found->second.empty() || found->second.size() > kMostNamed) return {};
  std::vector<std::string> names;
  for (const std::string& name : found->second) names.push_back("`" + name + "`");
  return ", in " + listed_words(names);
}

// Returns the limit with the largest gain if chance may explain that gain, and no certain limit gains about as much.
const study::LimitGain* uncertain_leader(std::span<const study::LimitGain> limits, const study::LimitGain* certain) {
  if (limits.empty()) return nullptr;
  const auto& leader = *std::ranges::max_element(limits, {}, [](const study::LimitGain& one) { return one.factor.value; });
  const bool is_uncertain = leader.factor.interval && leader.factor.interval->low <= 1;
  const double to_beat = study::kLeastGain * (certain != nullptr ? certain->factor.value : 1);
  return is_uncertain && leader.factor.value >= to_beat ? &leader : nullptr;
}

void add_bottleneck(const ScaleReport& report, Findings& findings) {
  const std::string nodes = plural(std::stoull(report.network.cells.back()[0]), "node");
  const auto gain_of = [](const study::LimitGain& gain, std::string text) -> Clause {
    const config::Value row = config::Value::make_object({{"without", gain.limit}});
    return figure_in_table("limits.csv", "times_as_fast", row, gain.factor.value, std::move(text));
  };
  // An unfinished study may not have tried the limit that matters most.
  const study::LimitGain* const most = report.is_complete ? study::bottleneck_of(report.limits) : nullptr;
  if (const study::LimitGain* const open = report.is_complete ? uncertain_leader(report.limits, most) : nullptr) {
    const Clause other = most == nullptr ? Clause{}
                                         : say(" The largest certain one is {} ({}).", bottleneck_name(*most, report.limits),
                                               gain_of(*most, factor_text(most->factor.value)));
    findings.add("limit", FindingRank::answer,
                 say("The bottleneck at {} is uncertain. It may be {} ({} as fast without it), but that varies too much by "
                     "seed; raise `--seeds`.{}",
                     nodes, bottleneck_name(*open, report.limits), gain_of(*open, factor_text(open->factor.value)), other));
  } else if (most != nullptr) {
    // The answer and the page begin with the decision, whose settings may have removed this limit.
    const std::optional<study::DecidedDesign>& decided = report.search.decided;
    findings.add("limit", FindingRank::answer,
                 say("Bottleneck at {}: {}{} ({} as fast without it){}.", nodes, bottleneck_name(*most, report.limits),
                     place_of_limit(report, most->limit), gain_of(*most, factor_text(most->factor.value)),
                     decided && !decided->set.empty() ? ", as written" : ""));
    const bool is_of_network = most->limit == name_of(study::Limit::hub) || most->limit == name_of(study::Limit::links);
    const ScaleSize largest{report.network, report.network.cells.size() - 1};
    if (is_of_network && largest.mean("wait_compute_s") > largest.mean("round_time_s").value_or(0) / 2)
      findings.add("limit", FindingRank::basis, "Computing takes longer, but that is the job itself.");
  }
  ResultTable table{.topic = "limit", .caption = nodes + " as written, with one limit removed (small gains: first seed only)"};
  table.add_words("without", report.limits,
                   [&](const study::LimitGain& gain) { return bottleneck_name(gain, report.limits); });
  table.add_column("gain", report.limits, [&](const study::LimitGain& gain) { return gain_of(gain, factor_with_interval(gain.factor)); });
  if (std::ranges::any_of(report.limits, &study::LimitGain::miniature))
    table.add_words("measured on", report.limits,
                    [](const study::LimitGain& gain) { return gain.miniature > 0 ? measured_on(gain) : "the real size"; });
  table.add_commands(report.limits, [](const study::LimitGain& gain) { return change_text(gain.set, "the page"); });
  findings.add(std::move(table), FindingRank::detail);
}

void add_changes(const ScaleReport& report, Findings& findings) {
  if (!report.search.is_complete())
    findings.add_warning("unfinished_study", report.search.best_so_far ? "the search was interrupted, so a better design may exist"
                                                                       : "the search was interrupted, so there is no decision yet");
  const std::vector<SizedRemedy> rows = study::ranked_remedies(report.search);
  // The finished studies of early releases have only this table in place of a decision.
  const bool is_only_answer = report.search.is_complete() && report.search.decision == nullptr;
  findings.add(advice_table(report, rows), is_only_answer ? FindingRank::line : FindingRank::detail);
  for (std::size_t row = 0; row < rows.size(); ++row)
    findings.add("limit", FindingRank::detail, rows[row].remedy->caution, fmt::format("option {}", row + 1));
}

// Names the size that the noise changes most.
std::string noise_warning(const ScaleReport& report) {
  const std::vector<SizeLimits>& sizes = report.search.sizes;
  if (sizes.empty()) return {};
  const auto effect = [](const SizeLimits& size) {
    return size.round_s_with_noise ? std::abs(std::log(size.round_s_with_noise->after / size.round_s_with_noise->before)) : 0;
  };
  const SizeLimits& size = *std::ranges::max_element(sizes, {}, effect);
  if (!size.round_s_with_noise) return {};
  return fmt::format("exactly equal miners stay in step; 5 % of noise in their speed changes the round time of {}: {} → {}. {}",
                     plural(size.nodes, "node"), round_time_cell(report, size.round_s_with_noise->before).text,
                     round_time_cell(report, size.round_s_with_noise->after).text, experiment::kHowToAddNoise);
}

}  // namespace

std::string limit_name(const study::LimitGain& gain) {
  if (gain.limit == study::kRoundingLimit) return "load imbalance from rounding";
  if (gain.limit == study::kMismatchLimit) return "load imbalance from mismatched shares";
  const auto is_between = [](const config::Override& change) { return change.path[0] == "network" && change.path[1] != "link"; };
  const bool has_others = gain.limit == study::name_of(study::Limit::links) && std::ranges::any_of(gain.set, is_between);
  return gain.limit + (has_others ? " and those between places" : "");
}

std::string measured_on(const study::LimitGain& gain) {
  return gain.miniature == 0 ? "" : "a miniature of " + plural(gain.miniature, "node");
}

Findings with_advice(const ScaleReport& report, Findings findings, const std::string& folder) {
  if (report.is_service) add_service_decision(report, folder, findings);
  if (!report.seeks_advice || report.is_in_real_time) return findings;
  findings.add_warning("noise", noise_warning(report));
  if (report.search.decision != nullptr) add_best_curve(report, findings);
  add_bottleneck(report, findings);
  add_decided_lines(report, folder, findings);
  if (report.search.sizes.empty()) {
    findings.add("limit", FindingRank::basis, "No advice was simulated.");
    return findings;
  }
  add_changes(report, findings);
  return findings;
}

Findings findings_of(const ScaleReport& report) {
  return with_advice(report, curve_findings(report));
}

}  // namespace stakemine::report
