// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"

#include "game/game_study.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace stakemine::game {
namespace {

using config::Value;
using statistics::Verdict;

constexpr int kRepairHalvings = 8, kRepairRounds = 6;

// Bisection tests only so many strategies, those that gain most. The search at its end tries all others.
constexpr std::size_t kTestedStrategies = 3;

void sort_by_gain(std::vector<Candidate>& candidates) {
  std::ranges::stable_sort(candidates, std::greater{}, [](const Candidate& one) { return one.measured.gain.gain; });
}

class RepairSearch {
 public:
  RepairSearch(Study& study, const config::AxisConfig& rule, const std::vector<Candidate>& best,
               std::vector<GainRow>& tried)
      : study_(study), rule_(rule), tried_(tried) {
    for (const Candidate& candidate : best)
      if (candidate.measured.gain.verdict == Verdict::profitable) profitable_.push_back(candidate);
    sort_by_gain(profitable_);
    if (profitable_.size() > kTestedStrategies) profitable_.resize(kTestedStrategies);
  }

  RepairReport run() {
    Value low = rule_.range ? rule_.range->from : rule_.values.front();
    const Value strictest = rule_.range ? rule_.range->to : rule_.values.back();
    RepairReport report{.pointer = rule_.pointer, .present = low, .low = low, .high = std::nullopt};
    for (int round = 0; round < kRepairRounds && judge(strictest) == Verdict::not_profitable; ++round) {
      Value high = strictest;
      bisect(
          high, low, [&](const Value& a, const Value& b) { return value_between(rule_, a, b); },
          [&](const Value& value) { return judge(value); }, kRepairHalvings);
      report.low = low;
      const auto setting = setting_at(high);
      const auto costs = setting ? costs_of(*setting) : std::nullopt;
      // A rule that stops the network is no repair.
      if (!costs || !study_.runs.early_end(*setting, kFirstCertifyingSeed).empty()) break;
      const Verdict verdict = judge_all(setting);
      if (verdict == Verdict::profitable) report.low = low = high;
      if (verdict != Verdict::not_profitable) continue;
      report.high = high;
      report.costs_before = costs_of(*study_.honest).value_or(RuleCosts{});
      report.costs_after = *costs;
      break;
    }
    return report;
  }

 private:
  // Returns null if the value does not fit the rest of the config.
  std::shared_ptr<const Setting> setting_at(const Value& value) {
    try {
      return study_.make_setting(
          experiment::edit_config(study_.rules, {{config::pointer_tokens(rule_.pointer), value}}));
    } catch (const UserError&) {
      return nullptr;
    }
  }

  std::optional<RuleCosts> costs_of(const Setting& setting) {
    return study_.runs.costs(setting, kFirstCertifyingSeed, kFirstCertifyingSeed + kSeedsOfMeans);
  }

  // A strategy that the rules make impossible is not profitable.
  Verdict judge_one(const Candidate& candidate, const std::shared_ptr<const Setting>& setting) {
    Deviation deviation = candidate.deviation;
    deviation.setting = setting;
    try {
      deviation.alternative = std::make_shared<const experiment::ExperimentConfig>(
          with_group_changes(setting->config, deviation.group, candidate.changes));
    } catch (const UserError&) {
      return Verdict::not_profitable;
    }
    Precision precision{.looks = {16, 64, 256},
                        .comparisons = kTestComparisons,
                        .tolerance = study_.rules.game.tolerance,
                        .gives_up_from = 256};
    if (study_.rules.game.pairs > precision.looks.back()) precision.looks.push_back(study_.rules.game.pairs);
    const Measured measured = measure(study_.runs, {&deviation, 1}, precision).front();
    return measured.failure.empty() ? measured.gain.verdict : Verdict::not_profitable;
  }

  // Tests whether any of the known strategies is still profitable. The first one that is not clearly unprofitable ends
  // the test, and is tested first next time.
  Verdict judge(const Value& value) {
    const auto setting = setting_at(value);
    if (setting == nullptr) return Verdict::not_profitable;
    for (auto candidate = profitable_.begin(); candidate != profitable_.end(); ++candidate) {
      const Verdict verdict = judge_one(*candidate, setting);
      if (verdict == Verdict::not_profitable) continue;
      std::rotate(profitable_.begin(), candidate, candidate + 1);
      return verdict;
    }
    return Verdict::not_profitable;
  }

  // Searches among all strategies, and tests those that seem to gain. The first one that is not clearly unprofitable
  // joins the known ones.
  Verdict judge_all(const std::shared_ptr<const Setting>& setting) {
    const SearchTask task{.rules = &setting->config,
                          .setting = setting,
                          .options = study_.options,
                          .tolerance = study_.rules.game.tolerance,
                          .most_pairs = 64};
    std::vector<Candidate> found = find_best_strategies(task, study_.runs, tried_);
    sort_by_gain(found);
    for (Candidate& candidate : found) {
      if (candidate.measured.gain.gain <= task.tolerance) break;
      const Verdict verdict = judge_one(candidate, setting);
      if (verdict == Verdict::not_profitable) continue;
      profitable_.insert(profitable_.begin(), std::move(candidate));
      return verdict;
    }
    return Verdict::not_profitable;
  }

  Study& study_;
  const config::AxisConfig& rule_;
  std::vector<GainRow>& tried_;
  std::vector<Candidate> profitable_;
};

}  // namespace

RepairReport find_repair(Study& study, const config::AxisConfig& rule, const std::vector<Candidate>& best,
                         std::vector<GainRow>& tried) {
  return RepairSearch{study, rule, best, tried}.run();
}

}  // namespace stakemine::game
