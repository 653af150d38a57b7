// SPDX-License-Identifier: Apache-2.0
#include "game/repair_search.hpp"

#include "stakemine/core/error.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/core.h>

namespace stakemine::game {
namespace {

using config::Value;
using statistics::Verdict;

constexpr int kRepairHalvings = 8, kRepairRounds = 6;

// Users type the value again, so it has three digits if such a number lies between the two others.
std::optional<Value> short_value_between(const config::AxisConfig& rule, const Value& a, const Value& b) {
  std::optional<Value> middle = value_between(rule, a, b);
  if (!middle || !rule.range || !middle->is_number()) return middle;
  const double number = std::stod(fmt::format("{:.3g}", middle->number()));
  if (number <= std::min(a.number(), b.number()) || number >= std::max(a.number(), b.number())) return middle;
  return middle->is_unsigned_integer() ? Value{static_cast<std::uint64_t>(number)} : Value{number};
}

}  // namespace

RepairSearch::RepairSearch(Study& study, config::AxisConfig rule, std::vector<config::Override> with,
                           std::vector<Candidate> profitable, std::vector<GainRow>& tried)
    : study_(study), rule_(std::move(rule)), profitable_(std::move(profitable)), tried_(tried) {
  report_.pointer = rule_.pointer;
  report_.present = report_.low = rule_.range ? rule_.range->from : rule_.values.front();
  report_.with = std::move(with);
}

RepairReport RepairSearch::run() {
  for (int round = 0; round < kRepairRounds; ++round) {
    const std::optional<Value> high = least_against_known();
    if (!high) {
      report_.remaining = profitable_.front().deviation.strategy;
      break;
    }
    const auto setting = setting_at(*high);
    const auto costs = setting ? costs_of(*setting) : std::nullopt;
    // A rule that stops the network is no repair.
    if (!costs || !study_.runs.early_end(*setting, kFirstCertifyingSeed).empty()) break;
    const Verdict verdict = judge_all(setting);
    if (verdict == Verdict::profitable) report_.low = *high;
    if (verdict != Verdict::not_profitable) continue;
    report_.high = high;
    report_.costs_before = costs_of(*study_.honest).value_or(RuleCosts{});
    report_.costs_after = *costs;
    break;
  }
  return report_;
}

std::optional<Value> RepairSearch::least_against_known() {
  Value high = rule_.range ? rule_.range->to : rule_.values.back();
  if (judge_known(high) != Verdict::not_profitable) return std::nullopt;
  bisect(
      high, report_.low, [&](const Value& a, const Value& b) { return short_value_between(rule_, a, b); },
      [&](const Value& value) { return judge_known(value); }, kRepairHalvings);
  return high;
}

std::shared_ptr<const Setting> RepairSearch::setting_at(const Value& value) {
  RepairReport repair = report_;
  repair.high = value;
  try {
    return study_.make_setting(experiment::edit_config(study_.rules, repair.changes()));
  } catch (const UserError&) {
    return nullptr;
  }
}

std::optional<RuleCosts> RepairSearch::costs_of(const Setting& setting) {
  return study_.runs.costs(setting, kFirstCertifyingSeed, kFirstCertifyingSeed + kSeedsOfMeans);
}

// A strategy that the rules make impossible is not profitable.
Verdict RepairSearch::judge_one(const Candidate& candidate, const std::shared_ptr<const Setting>& setting,
                                double tolerance) {
  Deviation deviation = candidate.deviation;
  deviation.setting = setting;
  try {
    deviation.alternative = std::make_shared<const experiment::ExperimentConfig>(
        with_group_changes(setting->config, deviation.group, candidate.changes));
  } catch (const UserError&) {
    return Verdict::not_profitable;
  }
  Precision precision{
      .looks = {16, 64, 256}, .comparisons = kTestComparisons, .tolerance = tolerance, .gives_up_from = 256};
  if (study_.rules.game.pairs > precision.looks.back()) precision.looks.push_back(study_.rules.game.pairs);
  const Measured measured = measure(study_.runs, {&deviation, 1}, precision).front();
  return measured.failure.empty() ? measured.gain.verdict : Verdict::not_profitable;
}

// Tests whether any of the known strategies is still profitable. The first one that is not clearly unprofitable ends
// the test, and is tested first next time.
Verdict RepairSearch::judge_known(const Value& value) {
  const auto setting = setting_at(value);
  if (setting == nullptr) return Verdict::not_profitable;
  // More pay makes every gain a smaller share of the pay. That alone must not count as a repair.
  double tolerance = study_.rules.game.tolerance;
  if (const auto before = costs_of(*study_.honest), after = costs_of(*setting); before && after)
    tolerance *= std::min(1.0, before->pay / after->pay);
  for (auto candidate = profitable_.begin(); candidate != profitable_.end(); ++candidate) {
    const Verdict verdict = judge_one(*candidate, setting, tolerance);
    if (verdict == Verdict::not_profitable) continue;
    std::rotate(profitable_.begin(), candidate, candidate + 1);
    return verdict;
  }
  return Verdict::not_profitable;
}

// Searches among all strategies, and tests those that seem to gain. The first one that is not clearly unprofitable
// joins the known ones.
Verdict RepairSearch::judge_all(const std::shared_ptr<const Setting>& setting) {
  constexpr std::uint64_t kPairs = 64;
  // The rules may allow built-in strategies that the present ones do not.
  const SearchTask task{.rules = &setting->config,
                        .setting = setting,
                        .options = options_of(setting->config),
                        .tolerance = study_.rules.game.tolerance,
                        .most_pairs = kPairs};
  std::vector<Candidate> found = find_best_strategies(task, study_.runs, tried_);
  sort_by_gain(found);
  report_.largest_gain = found.empty() ? std::nullopt : std::optional{row_of(found.front())};
  for (Candidate& candidate : found) {
    if (candidate.measured.gain.gain <= task.tolerance) break;
    const Verdict verdict = judge_one(candidate, setting, task.tolerance);
    if (verdict == Verdict::not_profitable) continue;
    profitable_.insert(profitable_.begin(), std::move(candidate));
    return verdict;
  }
  return Verdict::not_profitable;
}

}  // namespace stakemine::game
