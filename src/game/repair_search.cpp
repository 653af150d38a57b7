// SPDX-License-Identifier: Apache-2.0
#include "game/repair_search.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/core/error.hpp"

#include "game/members.hpp"
#include "game/strategies.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/core.h>

namespace stakemine::game {
namespace {

using config::Value;
using statistics::Verdict;

constexpr int kRepairHalvings = 8, kRepairRounds = 6;
// A repair of single deviations is a step towards one for all, and may be coarser.
constexpr int kPartialHalvings = 6;
// Bisection tests only so many strategies, those that gain most. The search at its end tries all others.
constexpr std::size_t kTestedStrategies = 3;

// Users type the value again, so it has three digits if such a number lies between the two others.
std::optional<Value> short_value_between(const config::AxisConfig& rule, const Value& a, const Value& b) {
  std::optional<Value> middle = value_between(rule, a, b);
  if (!middle || !rule.range || !middle->is_number()) return middle;
  const double number = std::stod(fmt::format("{:.3g}", middle->number()));
  if (number <= std::min(a.number(), b.number()) || number >= std::max(a.number(), b.number())) return middle;
  return middle->is_unsigned_integer() ? Value{static_cast<std::uint64_t>(number)} : Value{number};
}

Value strictest_of(const config::AxisConfig& rule) {
  return rule.range ? rule.range->to : rule.values.back();
}

}  // namespace

RepairSearch::RepairSearch(Study& study, config::AxisConfig rule, std::vector<config::Override> with,
                           std::vector<Candidate> profitable, std::vector<DeviationName> against,
                           std::vector<GainRow>& tried)
    : study_(study), rule_(std::move(rule)), profitable_(std::move(profitable)), tried_(tried) {
  report_.pointer = rule_.pointer;
  report_.present = report_.low = rule_.range ? rule_.range->from : rule_.values.front();
  report_.with = std::move(with);
  report_.against = std::move(against);
}

RepairReport RepairSearch::run() {
  for (int round = 0; round < kRepairRounds; ++round) {
    const std::optional<Value> high = least_against_known();
    if (!high) report_.remaining = profitable_.front().deviation.strategy;
    if (!high || !lets_the_network_run(*high)) return report_;
    const Verdict verdict = accept_if_enough(*high);
    if (verdict == Verdict::profitable) report_.low = *high;
    if (verdict == Verdict::not_profitable) return report_;
  }
  bisect_against_all();
  return report_;
}

// Each value has let another strategy gain, as a minimum stake does with fewer and fewer identities.
void RepairSearch::bisect_against_all() {
  constexpr int kHalvings = 4;
  const auto judge = [&](const Value& value) {
    if (!lets_the_network_run(value)) return Verdict::not_profitable;  // It is no repair, but a milder value may be.
    const Verdict known = judge_known(value, Step::decision);
    return known == Verdict::not_profitable ? accept_if_enough(value) : known;
  };
  const auto between = [&](const Value& a, const Value& b) { return short_value_between(rule_, a, b); };
  if (Value high = strictest_of(rule_); judge(high) == Verdict::not_profitable)
    bisect(high, report_.low, between, judge, kHalvings);
}

bool RepairSearch::lets_the_network_run(const Value& value) {
  const auto setting = setting_at(value);
  return setting != nullptr && costs_of(*setting) && study_.runs.early_end(*setting, kFirstCertifyingSeed).empty();
}

Verdict RepairSearch::accept_if_enough(const Value& value) {
  const auto setting = setting_at(value);
  const std::optional<GainRow> at_accepted = report_.largest_gain;
  const Verdict verdict = judge_all(setting);
  if (verdict == Verdict::not_profitable) {
    report_.high = value;
    report_.costs_before = costs_of(*study_.honest).value_or(RuleCosts{});
    report_.costs_after = costs_of(*setting).value_or(RuleCosts{});
  } else if (report_.high) {
    report_.largest_gain = at_accepted;
  }
  return verdict;
}

std::optional<Value> RepairSearch::least_against_known() {
  Value high = strictest_of(rule_);
  if (judge_known(high, Step::decision) != Verdict::not_profitable) return std::nullopt;
  bisect(
      high, report_.low, [&](const Value& a, const Value& b) { return short_value_between(rule_, a, b); },
      [&](const Value& value) { return judge_known(value, Step::bisection); },
      report_.against.empty() ? kRepairHalvings : kPartialHalvings);
  return high;
}

std::vector<CoalitionReport> RepairSearch::coalitions_after(const std::vector<Candidate>& strategies) {
  std::vector<CoalitionReport> found;
  for (Candidate strategy : strategies) {
    const DeviationName name{strategy.deviation.group, strategy.deviation.strategy.name};
    if (!report_.against.empty() && std::ranges::count(report_.against, name) == 0) continue;
    const auto deviation = under_rules(strategy, setting_at(report_.high.value()));
    if (!deviation) continue;
    study_.begin("testing the repair against coalitions that play " + deviation->strategy.text());
    strategy.deviation = *deviation;
    strategy.any_member_gains = false;
    strategy.measured.gain.verdict = Verdict::not_profitable;
    find_coalitions(study_, strategy, [&](CoalitionReport coalition) { found.push_back(std::move(coalition)); });
  }
  return found;
}

std::optional<Deviation> RepairSearch::under_rules(const Candidate& candidate,
                                                   const std::shared_ptr<const Setting>& setting) {
  Deviation deviation = candidate.deviation;
  deviation.setting = setting;
  try {
    deviation.alternative = std::make_shared<const experiment::ExperimentConfig>(
        with_group_changes(setting->config, deviation.group, candidate.changes));
  } catch (const UserError&) {
    return std::nullopt;
  }
  return deviation;
}

std::shared_ptr<const Setting> RepairSearch::setting_at(const Value& value) {
  RepairReport repair = report_;
  repair.high = value;
  std::string key;
  for (const config::Override& change : repair.changes())
    key += config::pointer_of(change.path) + config::to_json(change.value);
  const auto [known, is_new] = study_.repaired.try_emplace(key);
  try {
    if (is_new) known->second = study_.make_setting(experiment::edit_config(study_.rules, repair.changes()));
  } catch (const UserError&) {
    return nullptr;
  }
  return known->second;
}

std::optional<RuleCosts> RepairSearch::costs_of(const Setting& setting) {
  return study_.runs.costs(setting, kFirstCertifyingSeed, kFirstCertifyingSeed + kSeedsOfMeans);
}

// A strategy that the rules make impossible is not profitable.
Verdict RepairSearch::judge_one(const Candidate& candidate, const std::shared_ptr<const Setting>& setting,
                                double tolerance, Step step) {
  const std::string key = fmt::format("{} {} {} {} {}", setting->id, tolerance, candidate.deviation.group,
                                      candidate.deviation.strategy.text(), member_name(candidate.deviation));
  if (const auto known = study_.verdicts.find(key); known != study_.verdicts.end()) return known->second;
  const auto deviation = under_rules(candidate, setting);
  if (!deviation) return Verdict::not_profitable;
  Precision precision{.looks = {16, 64, 256},
                      .comparisons = kTestComparisons,
                      .tolerance = tolerance,
                      .gives_up_from = kSurePairs,
                      .sure_from = kSurePairs};
  // If the config names the rules to repair, their thresholds are measured more precisely.
  if (const experiment::GameConfig& game = study_.rules.game; game.repairs) {
    precision.gives_up_from = precision.looks.back();
    if (game.pairs > precision.looks.back()) precision.looks.push_back(game.pairs);
  } else if (step == Step::bisection) {
    precision.looks.pop_back();
  }
  const Measured measured = measure(study_.runs, {&*deviation, 1}, precision).front();
  return study_.verdicts[key] = measured.failure.empty() ? measured.gain.verdict : Verdict::not_profitable;
}

// Tests whether any of the known strategies is still profitable. The first one that is not clearly unprofitable ends
// the test, and is tested first next time.
Verdict RepairSearch::judge_known(const Value& value, Step step) {
  const auto setting = setting_at(value);
  if (setting == nullptr) return Verdict::not_profitable;
  // More pay makes every gain a smaller share of the pay. That alone must not count as a repair.
  double tolerance = study_.rules.game.tolerance;
  if (const auto before = costs_of(*study_.honest), after = costs_of(*setting); before && after)
    tolerance *= std::min(1.0, before->pay / after->pay);
  std::size_t count = step == Step::bisection ? kTestedStrategies : profitable_.size();
  for (auto candidate = profitable_.begin(); candidate != profitable_.end() && count > 0; ++candidate, --count) {
    const Verdict verdict = judge_one(*candidate, setting, tolerance, step);
    if (verdict == Verdict::not_profitable) continue;
    std::rotate(profitable_.begin(), candidate, candidate + 1);
    return verdict;
  }
  return Verdict::not_profitable;
}

// The rules may allow built-in strategies that the present ones do not.
std::vector<Option> RepairSearch::options_in(const Setting& setting) {
  std::vector<Option> options = options_of(setting.config);
  if (!report_.against.empty())
    std::erase_if(options, [&](const Option& option) {
      return std::ranges::count(report_.against, DeviationName{option.change.group, option.change.name}) == 0;
    });
  for (Option& option : options)
    for (const std::string& pointer : vary_numbers(option))
      if (std::ranges::count(report_.varied, pointer) == 0) report_.varied.push_back(pointer);
  return options;
}

// Searches among all strategies, and tests those that seem to gain. The first one that is not clearly unprofitable
// joins the known ones.
Verdict RepairSearch::judge_all(const std::shared_ptr<const Setting>& setting) {
  constexpr std::uint64_t kPairs = 64;
  const SearchTask task{.rules = &setting->config,
                        .setting = setting,
                        .options = options_in(*setting),
                        .tolerance = study_.rules.game.tolerance,
                        .most_pairs = kPairs,
                        .goal = SearchGoal::any_gain,
                        .derives_options = report_.against.empty()};
  std::vector<Candidate> found = find_best_strategies(task, study_.runs, tried_);
  sort_by_gain(found);
  report_.largest_gain = found.empty() ? std::nullopt : std::optional{row_of(found.front())};
  for (Candidate& candidate : found) {
    if (candidate.measured.gain.gain <= task.tolerance) break;
    const Verdict verdict =
        is_profitable(candidate) ? Verdict::profitable : judge_one(candidate, setting, task.tolerance, Step::decision);
    if (verdict == Verdict::not_profitable) continue;
    profitable_.insert(profitable_.begin(), std::move(candidate));
    return verdict;
  }
  return Verdict::not_profitable;
}

}  // namespace stakemine::game
