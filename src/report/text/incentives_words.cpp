// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/json.hpp"
#include "stakemine/report/incentives_report.hpp"
#include "stakemine/report/wording.hpp"

#include <algorithm>
#include <cmath>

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
  return value.is_string()   ? value.string()
         : value.is_number() ? format_significant(value.number())
                             : config::to_json(value);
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

}  // namespace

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
  return fmt::format("may be the best response: some of the {} that were tried gain too little to tell",
                     plural(tried, "deviation"));
}

std::string deviations_text(const game::Report& report) {
  const bool has_groups = std::ranges::any_of(
      report.deviations, [&](const GainRow& row) { return row.group != report.deviations.front().group; });
  std::size_t width = kLeastNameWidth;
  for (const GainRow& row : report.deviations) width = std::max(width, row_text(row, has_groups).size());
  std::string text = report.description.empty() ? "" : report.description + "\n";
  text += fmt::format("  honesty      {}\n\n", describe_honesty(report));
  text += fmt::format("  {:<{}}  {:<23}  {}\n", "deviation", width, "gain, % of honest pay", "verdict");
  for (const GainRow& row : report.deviations)
    text += fmt::format("  {:<{}}  {:<5} {:<17}  {}\n", row_text(row, has_groups), width, gain_text(row.gain.gain),
                        interval_text(row.gain), verdict_text(row.gain.verdict));
  if (report.work_is_free)
    text += "  Work costs nothing in this config (/miners/.../work_cost), so nobody gains by avoiding it.\n";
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
      if (dynamics.has_small_gains) text += ", as far as these runs can tell";
      break;
    case incentive::DynamicsStatus::mixed_equilibrium:
      for (const auto& [strategy, share] : dynamics.shares)
        text += fmt::format("{}{} of the {} play {}", text.empty() ? "" : ", ", format_percent(share),
                            dynamics.mixed_group, strategy.text());
      break;
    case incentive::DynamicsStatus::cycle:
      text = "play returns to an earlier state, so there is no equilibrium";
      break;
    case incentive::DynamicsStatus::undecided:
      text = dynamics.leaving_group.empty()
                 ? "no equilibrium was found"
                 : fmt::format("the {} leave, because they lose money", dynamics.leaving_group);
      break;
  }
  if (dynamics.path.size() > 1 && report.test_accuracy && dynamics.test_accuracy)
    text += fmt::format("; accuracy {} from {} to {}",
                        *dynamics.test_accuracy < *report.test_accuracy ? "falls" : "changes",
                        format_percent(*report.test_accuracy), format_percent(*dynamics.test_accuracy));
  return text;
}

std::string describe_repair(const game::RepairReport& repair) {
  if (!repair.high)
    return fmt::format("{}: no value in its range is enough (now {})", repair.pointer, value_text(repair.present));
  const std::string low = value_text(repair.low), present = value_text(repair.present);
  return fmt::format("{}: {} is enough (now {}{}); {}", repair.pointer, value_text(*repair.high), present,
                     low == present ? "" : fmt::format("; {} is too little", low), costs_text(repair));
}

}  // namespace stakemine::report
