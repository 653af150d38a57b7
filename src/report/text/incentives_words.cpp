// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/json.hpp"
#include "stakemine/report/advice.hpp"
#include "stakemine/report/incentives_report.hpp"
#include "stakemine/report/wording.hpp"

#include "core/printable.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using game::GainRow;
using game::StrategyReport;
using statistics::Verdict;

constexpr std::size_t kLeastNameWidth = 20;

// A share in percent: 24 or -0.3.
std::string percent_text(double share) {
  const double percent = 100 * share;
  return std::abs(percent) < 9.95 ? fmt::format("{:.1f}", percent) : fmt::format("{:.0f}", percent);
}

std::string gain_text(double share) {
  return (share <= -0.0005 ? "-" : "+") + percent_text(std::abs(share));
}

std::string interval_text(const statistics::PairedGain& gain) {
  return fmt::format("[{}, {}]", gain_text(gain.interval.low), gain_text(gain.interval.high));
}

std::string verdict_text(Verdict verdict) {
  switch (verdict) {
    case Verdict::profitable:
      return "profitable";
    case Verdict::not_profitable:
      return "not profitable";
    case Verdict::undecided:
      break;
  }
  return "undecided";
}

const GainRow* most_profitable(const game::Report& report) {
  const GainRow* most = nullptr;
  for (const GainRow& row : report.deviations)
    if (row.gain.verdict == Verdict::profitable && (most == nullptr || row.gain.gain > most->gain.gain)) most = &row;
  return most;
}

std::string value_text(const config::Value& value) {
  if (value.is_unsigned_integer()) return format_count(value.unsigned_integer());
  return value.is_string() ? value.string() : value.is_null() ? "none" : config::to_json(value);
}

// "all clinics play lazy (share 0.05)"
std::string strategies_text(const game::State& state) {
  std::string text;
  for (const auto& [group, strategy] : state.strategies)
    text += fmt::format("{}all {} play {}", text.empty() ? "" : ", ", group, strategy.text());
  return text;
}

// "clinics: lazy (share 0.05), largest holder". The group is left out if there is only one.
std::string row_text(const GainRow& row, bool has_groups) {
  return fmt::format("{}{}{}", has_groups ? row.group + ": " : "", row.strategy.text(),
                     row.member == "largest" ? ", largest holder" : "");
}

std::string costs_text(const game::RepairReport& repair) {
  const auto change = [&](const char* name, double game::RuleCosts::*cost, const char* unit) {
    const std::string before = percent_text(repair.costs_before.*cost), after = percent_text(repair.costs_after.*cost);
    return before == after ? "" : fmt::format("{} {} % of {} instead of {} %", name, after, unit, before);
  };
  const std::string work = change("checks add", &game::RuleCosts::extra_work, "the work");
  const std::string profit = change("honest members keep", &game::RuleCosts::profit, "their pay");
  if (work.empty() && profit.empty()) return "it costs honest members nothing";
  return work + (work.empty() || profit.empty() ? "" : ", ") + profit;
}

// "; accuracy goes from 98.0 % to 63.3 %"
std::string learning_text(const game::Report& report) {
  if (report.dynamics->path.size() < 2 || !report.honest_run || !report.score || !report.dynamics->score) return "";
  experiment::Judgement before = experiment::judge(*report.honest_run), after = before;
  before.value = report.score;
  after.value = report.dynamics->score;
  const std::string from = plain_measure_text(before), to = plain_measure_text(after);
  if (from == to) return fmt::format("; {} stays at {}", measure_label(before), from);
  return fmt::format("; {} {} from {} to {}", measure_label(before), after.value < before.value ? "falls" : "rises",
                     from, to);
}

// "the run got no updates (no miner is present)"
std::string failure_text(const experiment::Judgement& judgement) {
  return fmt::format("the run {}{}", outcome_words(judgement.outcome),
                     judgement.cause.empty() ? "" : " (" + judgement.cause + ")");
}

std::string why_no_repair(const game::RepairReport& repair) {
  if (repair.failed_run) return "where the gains end, " + failure_text(*repair.failed_run);
  if (repair.remaining) return repair.remaining->text() + " may gain even at its end";
  return "none was found at which the network runs and nothing gains";
}

}  // namespace

std::string describe_failure(const game::Report& report) {
  return report.honest_run ? problem_sentence(*report.honest_run, experiment::judge(*report.honest_run)) : "";
}

std::string describe_honesty(const game::Report& report) {
  if (!report.honesty) return "is unknown, because the study was interrupted";
  const std::size_t tried = report.deviations.size();
  switch (*report.honesty) {
    case game::Honesty::exploitable: {
      const GainRow& most = *most_profitable(report);
      return fmt::format("is not the best response: {} gains {} % of honest pay [{} %, {} %]", most.strategy.text(),
                         percent_text(most.gain.gain), percent_text(most.gain.interval.low),
                         percent_text(most.gain.interval.high));
    }
    case game::Honesty::best_response:
      return tried == 1
                 ? fmt::format("is the best response: {} does not gain", report.deviations.front().strategy.text())
                 : fmt::format("is the best response: none of the {} deviations that were tried gains", tried);
    case game::Honesty::undecided:
      break;
  }
  if (tried == 0) return "is unknown, because no deviation is possible in this network";
  return fmt::format("may be the best response: some of the {} that were tried gain too little to tell",
                     plural(tried, "deviation"));
}

std::string deviations_text(const game::Report& report) {
  const bool has_groups = std::ranges::any_of(
      report.deviations, [&](const GainRow& row) { return row.group != report.deviations.front().group; });
  std::size_t width = kLeastNameWidth;
  for (const GainRow& row : report.deviations) width = std::max(width, row_text(row, has_groups).size());
  std::string text = report.description.empty() ? "" : printable(report.description) + "\n";
  text += fmt::format("  honesty      {}\n\n", printable(describe_honesty(report)));
  text += fmt::format("  {:<{}}  {:<23}  {}\n", "deviation", width, "gain, % of honest pay", "verdict");
  for (const GainRow& row : report.deviations)
    text += fmt::format("  {:<{}}  {:<5} {:<17}  {}\n", printable(row_text(row, has_groups)), width,
                        gain_text(row.gain.gain), interval_text(row.gain), verdict_text(row.gain.verdict));
  if (std::ranges::any_of(report.deviations, [](const GainRow& row) { return row.is_best_attack; }))
    text += "  An attack is the one that gains most among all other behaviours that this network accepts.\n";
  if (report.work_is_free)
    text += "  Work costs nothing in this config (/miners/.../work_cost), so avoiding it saves no money.\n";
  if (!report.are_gains_final) text += "  The study was interrupted, so some intervals are wider than planned.\n";
  return text + "\n";
}

std::string describe_coalition(const game::CoalitionReport& coalition) {
  if (coalition.members == 1) return fmt::format("{}: one member is enough", coalition.group);
  const std::string who =
      fmt::format("{}, the {} first: {}", coalition.group, coalition.order == "smallest_first" ? "smallest" : "largest",
                  coalition.strategy.text());
  if (!coalition.high) return who + " pays for no coalition";
  return fmt::format("{} pays from {} with {} of the stake on; {} is too little", who,
                     plural(*coalition.members, "member"), format_percent(*coalition.high),
                     format_percent(coalition.low));
}

std::string describe_end(const game::Report& report) {
  const game::DynamicsReport& dynamics = *report.dynamics;
  std::string text;
  switch (dynamics.status) {
    case incentive::DynamicsStatus::equilibrium:
      text = dynamics.path.size() == 1 ? "all stay honest" : strategies_text(dynamics.path.back());
      break;
    case incentive::DynamicsStatus::mixed_equilibrium:
      for (const auto& [strategy, share] : dynamics.shares)
        text += fmt::format("{}{} of the {} play {}", text.empty() ? "" : ", ", format_percent(share),
                            dynamics.mixed_group, strategy.text());
      break;
    case incentive::DynamicsStatus::cycle:
      text = "play returns to an earlier state, and no equilibrium was found";
      break;
    case incentive::DynamicsStatus::undecided:
      text = dynamics.leaving_group.empty()
                 ? "no equilibrium was found"
                 : fmt::format("the {} leave, because they lose money", dynamics.leaving_group);
      break;
  }
  if (dynamics.has_small_gains) text += ", as far as these runs can tell";
  return text + learning_text(report);
}

std::string describe_repair(const game::RepairReport& repair) {
  const std::string low = value_text(repair.low), present = value_text(repair.present);
  if (!repair.high)
    return fmt::format("{}: no value in its range is enough (now {}); {}", repair.pointer, present,
                       why_no_repair(repair));
  const std::string enough =
      repair.with.empty() ? fmt::format("{}: {} is enough (now {}{})", repair.pointer, value_text(*repair.high),
                                        present, low == present ? "" : fmt::format("; {} is too little", low))
                          : fmt::format("together, these changes are enough: {}", set_arguments(repair.changes()));
  if (repair.failed_run) return fmt::format("{}, but is not advised: {}", enough, failure_text(*repair.failed_run));
  return fmt::format("{}; {}", enough, costs_text(repair));
}

std::vector<const game::RepairReport*> advised_repairs(const game::Report& report) {
  std::vector<const game::RepairReport*> advised;
  for (const auto* repairs : {&report.repairs, &report.combined_repairs})
    for (const game::RepairReport& repair : *repairs)
      if (repair.price) advised.push_back(&repair);
  std::ranges::stable_sort(advised, {}, [](const game::RepairReport* repair) {
    const game::RuleCosts& costs = repair->costs_after;
    return std::tuple{std::max(costs.pay, repair->costs_before.pay), costs.extra_work, -costs.profit};
  });
  return advised;
}

}  // namespace stakemine::report
