// SPDX-License-Identifier: Apache-2.0
#include "report/text/incentives_words.hpp"

#include "core/printable.hpp"
#include "game/range_ends.hpp"
#include "input/json/json.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/results/incentives_report.hpp"
#include "report/store/advice.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/table.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>
#include <span>
#include <string_view>
#include <tuple>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using game::GainRow;
using game::StrategyReport;
using statistics::Verdict;

// Collects words under their keys, in the order in which the keys first appear.
using WordsByKey = std::vector<std::pair<std::string, std::vector<std::string>>>;
void add_word(WordsByKey& all, const std::string& key, std::string word) {
  auto entry = std::ranges::find(all, key, &WordsByKey::value_type::first);
  if (entry == all.end()) entry = all.insert(entry, {key, {}});
  entry->second.push_back(std::move(word));
}

std::string gain_text(double share) {
  return (share <= -0.0005 ? "-" : "+") + gain_percent_text(std::abs(share));
}

std::string interval_text(const statistics::PairedGain& gain) {
  return fmt::format("[{}, {}]", gain_text(gain.interval.low), gain_text(gain.interval.high));
}

bool is_stratum(const std::string& member) {
  return member.starts_with("ranks ") || member.starts_with("members ");
}

// "at least 2 of 11": the runs may have left the other members undecided.
std::string gaining_count_text(const GainRow& row) {
  const std::size_t count = row.gaining_members.size();
  return fmt::format("{}{} of {}", count < row.members_tried ? "at least " : "", count, row.members_tried);
}

// "profitable for at least 2 of 11"
std::string row_verdict_text(const GainRow& row) {
  if (row.gaining_members.empty() || row.members_tried == 0 || row.member == "random") return gain_verdict_text(row.gain.verdict);
  return fmt::format("{} for {}{}", gain_verdict_text(row.gain.verdict), gaining_count_text(row),
                     is_stratum(row.gaining_members.front()) ? " strata" : "");
}

std::string largest_gain_text(const GainRow& row, const std::vector<GainRow>& all) {
  const auto alike = std::ranges::count(all, row.strategy.name, [](const GainRow& one) { return one.strategy.name; });
  const std::string gain =
      fmt::format("gains {} % of {} [{} %, {} %]", gain_percent_text(row.gain.gain), gain_basis_text(row),
                  gain_percent_text(row.gain.interval.low), gain_percent_text(row.gain.interval.high));
  if (row.member == "random") return row.strategy.text() + (alike > 1 ? " among " + row.group : "") + " " + gain;
  const std::string who = row.member == "largest"             ? "the largest holder"
                          : row.member.starts_with("member ") ? row.member
                          : is_stratum(row.member)            ? "one of the " + row.member
                                                              : "the one of " + row.member;
  if (row.gaining_members.empty() || row.members_tried == 0 || is_stratum(row.gaining_members.front()))
    return fmt::format("with {}, {} of {} {}", row.strategy.text(), who, row.group, gain);
  return fmt::format("{} {} gain{} alone with {}; {} {}", gaining_count_text(row), row.group,
                     row.gaining_members.size() == 1 ? "s" : "", row.strategy.text(), who, gain);
}

std::string rule_value_text(const config::Value& value) {
  if (value.is_unsigned_integer()) return format_count(value.unsigned_integer());
  return value.is_string() ? value.string() : value.is_null() ? "none" : config::to_json(value);
}

// "all clinics play lazy (share 0.05)"
std::string strategies_text(const game::State& state) {
  std::string text;
  for (const auto& entry : state.strategies)
    text += fmt::format("{}all {} play {}",
                        text.empty()            ? ""
                        : state.members.empty() ? ", "
                                                : "; ",
                        entry.first, describe_group(state, entry.first));
  return text;
}

// "clinics: lazy (share 0.05), largest holder". The group is left out if there is only one.
std::string row_text(const GainRow& row, bool has_groups) {
  return fmt::format("{}{}{}", has_groups ? row.group + ": " : "", row.strategy.text(),
                     row.member == "random"    ? ""
                     : row.member == "largest" ? ", largest holder"
                                               : ", " + row.member);
}

bool changes_rule(const game::RepairReport& repair, std::string_view key) {
  return std::ranges::any_of(repair.changes(), [&](const config::Override& one) { return one.path.back() == key; });
}

std::string costs_text(const game::RepairReport& repair) {
  const auto change = [&](const char* name, double game::RuleCosts::*cost, const char* unit) {
    const std::string before = gain_percent_text(repair.costs_before.*cost),
                      after = gain_percent_text(repair.costs_after.*cost);
    return before == after ? "" : fmt::format("{} {} % of {} instead of {} %", name, after, unit, before);
  };
  const std::string work = change("checks add", &game::RuleCosts::extra_work, "the work");
  const double spent = 1 - repair.costs_after.profit;
  const std::string part_of_pay =
      spent < 10 ? gain_percent_text(spent) + " % of" : format_count(static_cast<std::uint64_t>(std::llround(spent))) + " times";
  const std::string profit =
      causes_losses(repair)
          ? fmt::format("honest members lose money: their costs are {} their pay instead of {} %",
                        part_of_pay, gain_percent_text(1 - repair.costs_before.profit))
          : change("honest members keep", &game::RuleCosts::profit, "their pay");
  // The share of the pay that members keep does not show who is shut out.
  const std::string small = changes_rule(repair, "minimum_stake") ? "miners with less stake get no work" : "";
  std::string text;
  for (const std::string& cost : {work, profit, small}) text += (text.empty() || cost.empty() ? "" : ", ") + cost;
  return text.empty() ? "it costs honest members nothing" : text;
}

// "; accuracy goes from 98.0 % to 63.3 %"
std::string learning_text(const game::Report& report) {
  if (report.dynamics->path.size() < 2 || !report.honest_run || !report.score || !report.dynamics->score) return "";
  const experiment::Judgement run = experiment::judge(*report.honest_run);
  const double before = *report.score, after = *report.dynamics->score;
  const std::string from = format_result(path_of(run.measure), before), to = format_result(path_of(run.measure), after);
  if (from == to) return fmt::format("; {} stays at {}", measure_label(run), from);
  return fmt::format("; {} {} from {} to {}", measure_label(run), after < before ? "falls" : "rises", from, to);
}

// "the run got no updates (no miner is present)"
std::string failure_text(const experiment::Judgement& judgement) {
  return fmt::format("the run {}{}", outcome_words(judgement.outcome),
                     judgement.cause.empty() ? "" : " (" + judgement.cause + ")");
}

bool is_undecided_rule(const game::RepairReport& repair) {
  return repair.undecided && !repair.high && !repair.failed_run;
}

std::string why_no_repair(const game::RepairReport& repair) {
  if (repair.failed_run) return "where the gains end, " + failure_text(*repair.failed_run);
  if (repair.remaining) return repair.remaining->text() + " gains even at its end";
  return "none was found at which the network runs and nothing gains";
}

// ", also with other values of /identities; the runs cannot tell whether lazy (share 0.95) then gains"
std::string reach_text(const game::RepairReport& repair) {
  return (repair.varied.empty() ? "" : ", also with other values of " + listed_words(repair.varied)) +
         (repair.undecided ? fmt::format("; the runs cannot tell whether {} then gains", repair.undecided->text())
                           : "");
}

// Describes a search that has found neither a repair nor a certain gain under the strictest value.
std::string undecided_rule_text(const game::RepairReport& repair) {
  return fmt::format("the runs cannot tell whether {} still gains with the strictest value of {}{}",
                     repair.undecided->text(), repair.pointer,
                     repair.with.empty() ? "" : " after " + set_arguments(repair.with));
}

// ", as far as these runs can tell"
std::string coalition_doubt_text(std::span<const game::CoalitionReport> coalitions) {
  for (const game::CoalitionReport& coalition : coalitions)
    for (const game::CoalitionTest& test : coalition.tests)
      if (test.gain.verdict == Verdict::undecided) return ", as far as these runs can tell";
  return "";
}

// "; a coalition with 50.0 % of its group's stake still gains"
std::string coalition_left_text(const game::RepairReport& repair) {
  const game::CoalitionReport* const least = smallest_coalition(repair.coalitions);
  if (least == nullptr) return "";
  return fmt::format("; a coalition with {} of its group's stake still gains", format_percent(*least->high));
}

std::string coalitions_after_text(const game::RepairReport& repair) {
  if (repair.coalitions.empty()) return "It was checked for single members only; a coalition may still gain.";
  if (const game::CoalitionReport* const least = smallest_coalition(repair.coalitions))
    return fmt::format(
        "It stops single members only: {} {} with {} of their group's stake still gain together with {}.",
        format_count(*least->members), least->group, format_percent(*least->high), least->strategy.text());
  std::vector<game::DeviationName> names;
  for (const game::CoalitionReport& coalition : repair.coalitions)
    if (const game::DeviationName name{coalition.group, coalition.strategy.name}; std::ranges::count(names, name) == 0)
      names.push_back(name);
  return fmt::format("It also stops the coalitions that were tried with {}{}.", deviation_names(names),
                     coalition_doubt_text(repair.coalitions));
}

// "miners keep changing between honest and ride". The last state of the path repeats an earlier one.
std::string cycle_text(const std::vector<game::State>& path) {
  const auto first =
      std::ranges::find_if(path, [&](const game::State& one) { return one.has_same_strategies(path.back()); });
  std::vector<std::string> changing;
  for (const auto& entry : path.back().strategies) {
    std::vector<std::string> played;
    for (auto state = first; state != path.end(); ++state)
      if (std::string text = describe_group(*state, entry.first); std::ranges::count(played, text) == 0)
        played.push_back(std::move(text));
    if (played.size() > 1)
      changing.push_back(fmt::format("{} keep changing between {}", entry.first, listed_words(played)));
  }
  std::string text = "no equilibrium was found, because play returns to an earlier state";
  for (const std::string& group : changing) text += "; " + group;
  return text;
}

std::string long_run_gain_text(const game::LongRunGain& gain) {
  return fmt::format("over {}, {}", plural(gain.rounds, "round"), largest_gain_text(gain.row, {}));
}

std::string short_lived_repair_text(const game::RepairReport& repair) {
  return fmt::format("only in a short run, {} stops {}: {}; {}", set_arguments(repair.changes()),
                     repair.against.empty() ? "the gains" : deviation_names(repair.against),
                     long_run_gain_text(*repair.long_run), costs_text(repair));
}

std::string partial_repair_text(const game::RepairReport& repair) {
  const std::string names = deviation_names(repair.against);
  if (is_undecided_rule(repair))
    return fmt::format("no rule certainly stops {}: {}", names, undecided_rule_text(repair));
  if (!repair.high) return fmt::format("no rule that was tried stops {}", names);
  return fmt::format("{} stops {}{}; {}{}", set_arguments(repair.changes()), names, reach_text(repair),
                     repair.failed_run ? "it is not advised: " + failure_text(*repair.failed_run) : costs_text(repair),
                     coalition_left_text(repair));
}

}  // namespace

std::string gain_percent_text(double share) {
  const double percent = 100 * share;
  return std::abs(percent) < 9.95 ? fmt::format("{:.1f}", percent) : fmt::format("{:.0f}", percent);
}

std::string gain_verdict_text(Verdict verdict) {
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

std::string gain_basis_text(const GainRow& row) {
  return row.is_of_mean_pay ? "its group's mean pay" : "honest pay";
}

const GainRow* most_profitable(const game::Report& report) {
  const GainRow* most = nullptr;
  for (const GainRow& row : report.deviations)
    if (row.gain.verdict == Verdict::profitable && (most == nullptr || row.gain.gain > most->gain.gain)) most = &row;
  return most;
}

std::string describe_pay_without_work(const game::Report& report) {
  std::vector<std::string> groups;
  for (const game::PayWithoutWork& pay : report.pay_without_work)
    groups.push_back(fmt::format("among {} gets {} % of its honest pay with {}", pay.group,
                                 gain_percent_text(pay.share), pay.strategy.text()));
  if (groups.empty()) return "";
  return fmt::format("Pay does not depend on work: a free rider {}.", listed_words(groups));
}

std::string describe_free_work(const game::Report& report) {
  return report.work_is_free
             ? "Work costs nothing in this config (/miners/.../work_cost), so avoiding it saves no money."
             : "";
}

std::vector<std::string> describe_untried(const game::Report& report) {
  std::vector<std::string> reasons, phrases;
  for (const game::Untried& untried : report.not_tried)
    if (std::ranges::count(reasons, untried.reason) == 0) reasons.push_back(untried.reason);
  for (const std::string& reason : reasons) {
    WordsByKey by_group;
    for (const game::Untried& untried : report.not_tried)
      if (untried.reason == reason)
        add_word(by_group, untried.group, untried.name == "identities" ? "splitting" : untried.name);
    std::string what;
    for (const auto& [group, names] : by_group)
      what +=
          fmt::format("{}{}{}", what.empty() ? "" : "; ", listed_words(names), group.empty() ? "" : " for " + group);
    phrases.push_back(fmt::format("{} ({})", what, reason));
  }
  return phrases;
}

std::vector<const game::CoalitionReport*> gaining_coalitions(const game::Report& report) {
  std::vector<const game::CoalitionReport*> gaining;
  for (const game::CoalitionReport& coalition : report.coalitions) {
    const auto is_same = [&](const game::CoalitionReport* other) {
      return other->group == coalition.group && other->members == coalition.members &&
             (coalition.members == 1 || (other->strategy == coalition.strategy && other->high == coalition.high));
    };
    if (coalition.high && std::ranges::none_of(gaining, is_same)) gaining.push_back(&coalition);
  }
  return gaining;
}

const game::CoalitionReport* smallest_coalition(const std::vector<game::CoalitionReport>& coalitions) {
  const game::CoalitionReport* least = nullptr;
  for (const game::CoalitionReport& coalition : coalitions)
    if (coalition.high && (least == nullptr || *coalition.high < *least->high)) least = &coalition;
  return least;
}

std::string describe_group(const game::State& state, const std::string& group) {
  WordsByKey by_strategy;
  for (const game::MemberStrategy& single : state.members)
    if (single.group == group) add_word(by_strategy, single.strategy.text(), std::to_string(single.member));
  std::vector<std::string> others;
  for (const auto& [strategy, members] : by_strategy)
    others.push_back(fmt::format("member{} {} play{} {}", members.size() == 1 ? "" : "s", listed_words(members),
                                 members.size() == 1 ? "s" : "", strategy));
  const auto own = std::ranges::find(state.strategies, group, [](const auto& entry) { return entry.first; });
  return own->second.text() + (others.empty() ? "" : ", except that " + listed_words(others));
}

std::vector<game::DeviationName> not_stopped_by(const game::RepairReport& repair, const game::Report& report) {
  std::vector<game::DeviationName> names;
  for (const GainRow& row : report.deviations)
    if (const game::DeviationName name{row.group, row.strategy.name}; row.gain.verdict == Verdict::profitable &&
                                                                      !repair.against.empty() &&
                                                                      std::ranges::count(repair.against, name) == 0)
      names.push_back(name);
  return names;
}

std::string deviation_names(const std::vector<game::DeviationName>& names) {
  std::vector<std::string> words;
  for (const auto& [group, name] : names)
    words.push_back(fmt::format("{} ({})", name == "identities" ? "splitting" : name, group));
  return listed_words(words);
}

bool has_own_line(const game::RepairReport& repair) {
  return repair.high || repair.failed_run || repair.undecided;
}

bool causes_losses(const game::RepairReport& repair) {
  return repair.costs_after.profit < 0 && repair.costs_before.profit >= 0;
}

std::string describe_limits(const game::RepairReport& repair, const game::Report& report) {
  const auto open = not_stopped_by(repair, report);
  std::string text = open.empty() ? "" : "It does not stop " + deviation_names(open) + ". ";
  if (causes_losses(repair))
    text +=
        "With it, honest members lose money in these rounds, so they would leave unless they earn more or for longer. ";
  if (repair.shut_out > 0) {
    text += fmt::format("It also shuts out {} with less stake. ", plural(repair.shut_out, "honest miner"));
  } else if (changes_rule(repair, "minimum_stake")) {
    text += "It also shuts out any honest miner with less stake. ";
  }
  if (repair.long_run) text += "It helps only in a short run. ";
  if (changes_rule(repair, "registration_cost"))
    text += "Registration is paid once, so an owner that stays for more rounds may gain again. ";
  if (std::ranges::any_of(report.tried, game::has_most_identities, &GainRow::strategy))
    text += fmt::format("The search for more identities ended at {}. ", game::kWidestNumber);
  return text + coalitions_after_text(repair);
}

std::string describe_failed_rules(const game::Report& report) {
  std::vector<std::string> pointers;
  for (const game::RepairReport& repair : report.repairs)
    if (!has_own_line(repair)) pointers.push_back(repair.pointer);
  if (pointers.empty()) return "";
  if (report.repairs.size() == 1) return describe_repair(report.repairs.front());
  return fmt::format("{}: {}",
                     pointers.size() == report.repairs.size() ? "no single rule stops all gains; these were tried"
                                                              : "no value that was tried is enough for",
                     listed_words(pointers));
}

std::string describe_failure(const game::Report& report) {
  return report.honest_run ? problem_sentence(*report.honest_run, experiment::judge(*report.honest_run)) : "";
}

std::string describe_honesty(const game::Report& report) {
  if (!report.honesty) return "is unknown, because the study was interrupted";
  const std::size_t tried = report.deviations.size();
  switch (*report.honesty) {
    case game::Honesty::exploitable:
      return "is not the best response: " + largest_gain_text(*most_profitable(report), report.deviations);
    case game::Honesty::best_response:
      if (report.long_run) return "is best only in a short run: " + long_run_gain_text(*report.long_run);
      return tried == 1 ? fmt::format("is the best response of the two that were tried: {} does not gain",
                                      report.deviations.front().strategy.text())
                        : fmt::format("is the best response: none of the {} deviations that were tried gains", tried);
    case game::Honesty::undecided:
      break;
  }
  if (tried == 0) return "is unknown, because no deviation is possible in this network";
  const auto is_open = [](const GainRow& row) { return row.gain.verdict == statistics::Verdict::undecided; };
  if (std::ranges::none_of(report.deviations, is_open)) return "is unknown, because no miner is paid";
  return "may be the best response: a deviation that was tried gains too little to tell";
}

std::string deviations_text(const game::Report& report) {
  const bool has_groups = std::ranges::any_of(
      report.deviations, [&](const GainRow& row) { return row.group != report.deviations.front().group; });
  TextRows rows;
  for (const GainRow& row : report.deviations)
    rows.push_back(
        {row_text(row, has_groups), gain_text(row.gain.gain), interval_text(row.gain), row_verdict_text(row)});
  std::string text = report.description.empty() ? "" : wrapped_lines("", report.description, 0);
  text += labelled_lines("honesty", describe_honesty(report)) + "\n";
  text += aligned_table({{"deviation", "gain, % of honest pay", "95 % CI", "verdict"}, rows, {"deviation", "verdict"}});
  for (const GainRow& row : report.deviations)
    if (row.member != "random" && !row.gaining_members.empty() && row.gaining_members != std::vector{row.member} &&
        row.gaining_members.size() < row.members_tried)
      text += wrapped_lines(
          "  ",
          fmt::format("Among {}, {} pays at least for {}.", row.group, row.strategy.text(), listed_words(row.gaining_members)), 2);
  if (std::ranges::any_of(report.deviations, &GainRow::is_of_mean_pay))
    text += wrapped_lines("  ", "If a member earns almost nothing by honest work, its gain is a share of its group's mean pay.", 2);
  if (std::ranges::any_of(report.deviations, &GainRow::is_best_attack))
    text += wrapped_lines("  ", "An attack is the one that gains most among all other behaviours that this network accepts.", 2);
  if (report.work_is_free) text += wrapped_lines("  ", describe_free_work(report), 2);
  if (!report.are_gains_final) text += "  The study was interrupted, so some intervals are wider than planned.\n";
  text += "\n";
  for (const std::string& phrase : describe_untried(report)) text += labelled_lines("not tried", phrase);
  for (const std::string& warning : findings_of(report).texts({FindingRank::warning}))
    text += wrapped_lines("warning: ", warning, 2);
  return text;
}

std::string describe_coalition(const game::CoalitionReport& coalition) {
  if (coalition.members == 1) return fmt::format("{}: one member is enough", coalition.group);
  const std::string who =
      fmt::format("{}, the {} first: {}", coalition.group, coalition.order == "smallest_first" ? "smallest" : "largest",
                  coalition.strategy.text());
  if (!coalition.high) return who + " pays for no coalition that was tried" + coalition_doubt_text({&coalition, 1});
  return fmt::format("{} pays from {} with {} of the stake on{}", who, plural(*coalition.members, "member"),
                     format_percent(*coalition.high),
                     coalition.low > 0 ? "; " + format_percent(coalition.low) + " is too little" : "");
}

std::string describe_end(const game::Report& report) {
  const game::DynamicsReport& dynamics = *report.dynamics;
  const std::string doubt = dynamics.has_uncertain_moves
                                ? "; but on the way, a whole group was moved where only some members certainly gained"
                                : "";
  std::string text;
  switch (dynamics.status) {
    case incentive::DynamicsStatus::equilibrium:
      text = dynamics.path.size() == 1 ? "all keep their behaviour" : strategies_text(dynamics.path.back());
      break;
    case incentive::DynamicsStatus::mixed_equilibrium:
      for (const auto& [strategy, share] : dynamics.shares)
        text += fmt::format("{}{} of the {} play {}", text.empty() ? "" : ", ", format_percent(share),
                            dynamics.mixed_group, strategy.text());
      break;
    case incentive::DynamicsStatus::cycle:
      return cycle_text(dynamics.path) + doubt;  // No state lasts, so none has the accuracy of the end.
    case incentive::DynamicsStatus::undecided:
      // Those that stay earn more, so the study does not know how many leave.
      text = dynamics.leaving_group.empty()
                 ? "no equilibrium was found"
                 : fmt::format("some {} leave, because they lose money", dynamics.leaving_group);
      break;
  }
  if (dynamics.has_small_gains) text += ", as far as these runs can tell";
  return text + learning_text(report) + doubt;
}

std::string describe_repair(const game::RepairReport& repair) {
  if (repair.long_run) return short_lived_repair_text(repair);
  if (!repair.against.empty()) return partial_repair_text(repair);
  const std::string low = rule_value_text(repair.low), present = rule_value_text(repair.present);
  if (is_undecided_rule(repair)) return undecided_rule_text(repair);
  if (!repair.high)
    return fmt::format("{}: no value in its range is enough (now {}); {}", repair.pointer, present,
                       why_no_repair(repair));
  const std::string enough =
      repair.with.empty() ? fmt::format("{}: {} is enough (now {}{})", repair.pointer, rule_value_text(*repair.high),
                                        present, low == present ? "" : fmt::format("; {} is too little", low))
                          : fmt::format("together, these changes are enough: {}", set_arguments(repair.changes()));
  if (repair.failed_run) return fmt::format("{}, but is not advised: {}", enough, failure_text(*repair.failed_run));
  return fmt::format("{}{}; {}{}", enough, reach_text(repair), costs_text(repair), coalition_left_text(repair));
}

}  // namespace stakemine::report
