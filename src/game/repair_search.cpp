// SPDX-License-Identifier: Apache-2.0
#include "game/repair_search.hpp"

#include "stakemine/core/error.hpp"

#include "game/certify.hpp"
#include "game/members.hpp"
#include "game/range_ends.hpp"
#include "game/strategies.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <array>
#include <cmath>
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
// Bisection tests only so many strategies, those that gain most. All others are tested at its end.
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

// Halving resolves a fixed part of the range, but stakes and costs span many orders of magnitude. So a value near the
// beginning of its range is refined on a logarithmic scale, until it is at most a tenth above one that is too little.
void find_least(const config::AxisConfig& rule, Value& high, Value& low, const auto& judge, int halvings) {
  constexpr double kSmallPart = 0.125, kNearRatio = 1.1, kStepTowardsZero = 16;
  constexpr int kLogarithmicSteps = 12;
  const auto halfway = [&](const Value& a, const Value& b) { return short_value_between(rule, a, b); };
  const Value end = high;
  bisect(high, low, halfway, judge, halvings);
  if (!rule.range || !end.is_number() || !low.is_number() || !high.is_number() || low.number() < 0 ||
      high.number() > kSmallPart * end.number())
    return;
  const auto geometric_mean = [&](const Value& above, const Value& below) -> std::optional<Value> {
    const double upper = above.number(), lower = below.number();
    if (upper <= kNearRatio * lower) return std::nullopt;
    const double middle =
        std::stod(fmt::format("{:.3g}", lower > 0 ? std::sqrt(upper * lower) : upper / kStepTowardsZero));
    if (!rule.range->whole) return Value{middle};
    return std::floor(middle) > lower ? Value{static_cast<std::uint64_t>(middle)} : halfway(above, below);
  };
  bisect(high, low, geometric_mean, judge, kLogarithmicSteps);
}

std::string verdict_key(const Candidate& candidate, const Setting& setting, double tolerance) {
  return fmt::format("{} {} {} {} {}", setting.id, tolerance, candidate.deviation.group,
                     candidate.deviation.strategy.text(), member_name(candidate.deviation));
}

// Checks are drawn, so a run with few updates says little about their share.
std::uint64_t seeds_of_costs(const experiment::ExperimentConfig& config) {
  constexpr std::uint64_t kUpdates = 4096, kMaxSeeds = 256;
  if (!config.protocol.verification) return kSeedsOfMeans;
  return std::clamp(kUpdates / config.rounds / config.miner_count(), kSeedsOfMeans, kMaxSeeds);
}

// Returns the strategy with the most identities, for the members that gain most from them.
std::vector<Candidate> with_most_identities(const experiment::ExperimentConfig& config, Candidate known) {
  StrategyReport& strategy = known.deviation.strategy;
  if (!std::exchange(known.is_derived, true)) strategy.name += "_with_identities";
  std::erase_if(strategy.parameters, [](const auto& parameter) { return parameter.first == "/identities"; });
  strategy.parameters.emplace_back("/identities", kWidestNumber);
  known.changes.push_back({{"identities"}, kWidestNumber});
  known.pairs.clear();
  const std::optional<Deviation> smallest = for_smallest_miner(config, known.deviation);
  if (!smallest) return {known};
  std::vector<Candidate> both{known, known};
  both.front().deviation = *smallest;
  both.back().deviation.who = Deviators::largest;
  return both;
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
  for (const experiment::MinerGroup& group : study.rules.miners) {
    // The first built-in behaviours save the most work.
    const Candidate* first = nullptr;
    for (const Candidate& candidate : profitable_)
      if (candidate.deviation.group == group.name && changes_behavior(candidate) && !candidate.deviation.attacks &&
          (first == nullptr || candidate.option < first->option))
        first = &candidate;
    if (first != nullptr) behaviors_.push_back(*first);
  }
}

RepairReport RepairSearch::run() {
  find_value();
  if (!report_.high && judge_known(strictest_of(rule_), Step::decision) == Verdict::undecided)
    report_.undecided = profitable_.front().deviation.strategy;
  return report_;
}

void RepairSearch::find_value() {
  for (int round = 0; round < kRepairRounds; ++round) {
    const std::optional<Value> high = least_against_known();
    if (!high) report_.remaining = profitable_.front().deviation.strategy;
    if (!high || !lets_the_network_run(*high)) return;
    const Verdict verdict = accept_if_enough(*high);
    if (verdict == Verdict::profitable) report_.low = *high;
    if (verdict == Verdict::not_profitable) return;
  }
  bisect_against_all();
}

// Each value has let another strategy gain, as a minimum stake does with fewer and fewer identities.
void RepairSearch::bisect_against_all() {
  constexpr int kHalvings = 4;
  const auto judge = [&](const Value& value) {
    // A value that stops the network is no repair, but a milder one may be.
    return lets_the_network_run(value) ? accept_if_enough(value) : Verdict::not_profitable;
  };
  if (Value high = strictest_of(rule_); judge(high) == Verdict::not_profitable)
    find_least(rule_, high, report_.low, judge, kHalvings);
}

bool RepairSearch::lets_the_network_run(const Value& value) {
  const auto setting = setting_at(value);
  if (setting == nullptr || !costs_of(*setting)) return false;
  const auto pays_miners = [&](const Setting& candidate) {
    return study_.runs.pays_miners(candidate, kFirstCertifyingSeed);
  };
  return study_.runs.early_end(*setting, kFirstCertifyingSeed).empty() &&
         (pays_miners(*setting) || !pays_miners(*study_.honest));
}

// Tests the known strategies, then searches among all, and tests those that seem to gain. The first one that is not
// clearly unprofitable joins the known ones.
Verdict RepairSearch::accept_if_enough(const Value& value) {
  const auto setting = setting_at(value);
  if (many_identities_gain(setting)) return Verdict::profitable;
  if (const Verdict known = judge_known(value, Step::decision); known != Verdict::not_profitable) return known;
  if (smallest_miner_gains(setting)) return Verdict::profitable;
  const double tolerance = study_.rules.game.tolerance;
  std::vector<Candidate> found = search_all(setting);
  std::optional<StrategyReport> undecided;
  for (Candidate& candidate : found) {
    if (candidate.measured.gain.gain <= tolerance) {
      if (!undecided && is_undecided(candidate) && !is_known_to_lose(candidate, *setting))
        undecided = candidate.deviation.strategy;
      continue;
    }
    const Verdict verdict =
        is_profitable(candidate) ? Verdict::profitable : judge_candidate(candidate, setting, tolerance, Step::decision);
    if (verdict == Verdict::not_profitable) continue;
    profitable_.insert(profitable_.begin(), std::move(candidate));
    return verdict;
  }
  report_.high = value;
  report_.undecided = undecided;
  const auto below = [&](double stake) {
    return study_.runs.miners_below(*study_.honest, stake, kFirstCertifyingSeed);
  };
  // The stakes are those after the present registration cost.
  const auto &before = study_.rules.identity, &after = setting->config.identity;
  const double needed = after.minimum_stake + after.registration_cost - before.registration_cost;
  report_.shut_out = below(std::max(before.minimum_stake, needed)) - below(before.minimum_stake);
  report_.largest_gain = found.empty() ? std::nullopt : std::optional{row_of(found.front())};
  const std::uint64_t seeds = seeds_of_costs(setting->config);
  report_.costs_before = costs_of(*study_.honest, seeds).value_or(RuleCosts{});
  report_.costs_after = costs_of(*setting, seeds).value_or(RuleCosts{});
  return Verdict::not_profitable;
}

// A slash may stop the large holders, and so a random one, while small ones still gain. The search would miss that,
// because it tries for each member only the strategy that is best for the group.
bool RepairSearch::smallest_miner_gains(const std::shared_ptr<const Setting>& setting) {
  for (Candidate candidate : profitable_) {
    const std::optional<Deviation> smallest = for_smallest_miner(study_.rules, candidate.deviation);
    if (!smallest) continue;
    candidate.deviation = *smallest;
    if (judge_candidate(candidate, setting, study_.rules.game.tolerance, Step::decision) != Verdict::profitable)
      continue;
    profitable_.insert(profitable_.begin(), std::move(candidate));
    return true;
  }
  return false;
}

// Each identity makes a slash smaller. The whole search finds that too, but with a hundred times as many runs.
bool RepairSearch::many_identities_gain(const std::shared_ptr<const Setting>& setting) {
  const experiment::ExperimentConfig& rules = study_.rules;
  if (setting == nullptr || !setting->config.protocol.verification || !report_.against.empty() ||
      !rules.game.deviations.empty() || !tried_with_identities_.insert(setting->id).second)
    return false;
  std::vector<Candidate> many;
  for (const Candidate& known : behaviors_)
    for (Candidate& candidate : with_most_identities(rules, known))
      if (const auto deviation = under_rules(candidate, setting))
        many.emplace_back(std::move(candidate)).deviation = *deviation;
  for (Candidate& candidate : many) {
    extend(study_.runs, std::array{&candidate}, kFirstPairs, rules.game.tolerance);
    log_search(candidate, tried_);
  }
  const auto best = std::ranges::max_element(many, {}, gain_of);
  if (best == many.end() || gain_of(*best) <= rules.game.tolerance ||
      judge_candidate(*best, setting, rules.game.tolerance, Step::decision) != Verdict::profitable)
    return false;
  profitable_.insert(profitable_.begin(), std::move(*best));
  return true;
}

bool RepairSearch::is_known_to_lose(const Candidate& candidate, const Setting& setting) const {
  const auto known = study_.verdicts.find(verdict_key(candidate, setting, study_.rules.game.tolerance));
  return known != study_.verdicts.end() && known->second == Verdict::not_profitable;
}

bool RepairSearch::reach_a_value_that_is_enough() {
  for (;;) {
    const Value end = strictest_of(rule_);
    Verdict verdict = judge_known(end, Step::decision);
    if (verdict == Verdict::not_profitable && many_identities_gain(setting_at(end))) verdict = Verdict::profitable;
    if (verdict != Verdict::profitable) return verdict == Verdict::not_profitable;
    const auto wider = wider_end(rule_, study_.rules, study_.limits, identities_of(profitable_.front().deviation));
    if (!wider || !rule_.range || !lets_the_network_run(*wider)) return false;
    // If stakes are drawn, a value may shut everybody out under some seeds. Nothing would then seem to gain.
    if (judge_known(*wider, Step::decision) == Verdict::not_profitable &&
        !study_.runs.costs(*setting_at(*wider), kFirstCertifyingSeed, kFirstCertifyingSeed + kSurePairs))
      return false;
    report_.low = end;
    rule_.range->to = *wider;
  }
}

std::optional<Value> RepairSearch::least_against_known() {
  if (!reach_a_value_that_is_enough()) return std::nullopt;
  Value high = strictest_of(rule_);
  const auto judge = [&](const Value& value) { return judge_known(value, Step::bisection); };
  find_least(rule_, high, report_.low, judge, report_.against.empty() ? kRepairHalvings : kPartialHalvings);
  return high;
}

std::vector<CoalitionReport> RepairSearch::coalitions_after(const std::vector<Candidate>& strategies) {
  std::vector<CoalitionReport> found;
  for (Candidate strategy : strategies) {
    const DeviationName name{strategy.deviation.group, strategy.deviation.strategy.name};
    if (!report_.against.empty() && std::ranges::count(report_.against, name) == 0) continue;
    const auto deviation = under_rules(strategy, setting_at(report_.high.value()));
    if (!deviation) continue;
    study_.begin("testing the mitigation against coalitions that play " + deviation->strategy.text());
    strategy.deviation = *deviation;
    strategy.any_member_gains = false;
    strategy.measured.gain.verdict = Verdict::not_profitable;
    find_coalitions(study_, strategy, [&](CoalitionReport coalition) { found.push_back(std::move(coalition)); });
  }
  return found;
}

std::optional<Deviation> RepairSearch::under_rules(const Candidate& candidate,
                                                   const std::shared_ptr<const Setting>& setting) const {
  Deviation deviation = candidate.deviation;
  deviation.setting = baseline_of(setting, deviation.group);
  try {
    deviation.alternative = std::make_shared<const experiment::ExperimentConfig>(
        with_group_changes(setting->config, deviation.group, candidate.changes));
  } catch (const UserError& error) {
    study_.note_refusal("the strategy " + deviation.strategy.name + " under other rules", error);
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
  } catch (const UserError& error) {
    study_.note_refusal("a value of " + rule_.pointer, error);
    return nullptr;
  }
  return known->second;
}

std::optional<RuleCosts> RepairSearch::costs_of(const Setting& setting, std::uint64_t seeds) {
  // Rules that leave a network without pay under one of the further seeds still have costs.
  const auto costs = study_.runs.costs(setting, kFirstCertifyingSeed, kFirstCertifyingSeed + seeds);
  return costs || seeds == kSeedsOfMeans ? costs : costs_of(setting);
}

// A strategy that the rules make impossible is not profitable.
Verdict RepairSearch::judge_candidate(const Candidate& candidate, const std::shared_ptr<const Setting>& setting,
                                      double tolerance, Step step) {
  const std::string key = verdict_key(candidate, *setting, tolerance);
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
  } else if (step == Step::bisection && !needs_many_pairs_) {
    precision.looks.pop_back();
  }
  const Measured measured = measure(study_.runs, {&*deviation, 1}, precision).front();
  if (measured.pairs > kSurePairs && setting == setting_at(strictest_of(rule_))) needs_many_pairs_ = true;
  return study_.verdicts[key] = measured.failure.empty() ? measured.gain.verdict : Verdict::not_profitable;
}

// Tests whether any of the known strategies is still profitable. The one that gives the verdict is tested first next
// time. An undecided one ends a step of the bisection, but a decision looks on for a certain gain.
Verdict RepairSearch::judge_known(const Value& value, Step step) {
  const auto setting = setting_at(value);
  if (setting == nullptr) return Verdict::not_profitable;
  // More pay makes every gain a smaller share of the pay. That alone must not count as a repair.
  double tolerance = study_.rules.game.tolerance;
  if (const auto before = costs_of(*study_.honest), after = costs_of(*setting); before && after)
    tolerance *= std::min(1.0, before->pay / after->pay);
  std::size_t count = step == Step::bisection ? kTestedStrategies : profitable_.size();
  Verdict worst = Verdict::not_profitable;
  for (auto candidate = profitable_.begin(); candidate != profitable_.end() && count > 0; ++candidate, --count) {
    const Verdict verdict = judge_candidate(*candidate, setting, tolerance, step);
    if (verdict == Verdict::not_profitable || verdict == worst) continue;
    worst = verdict;
    std::rotate(profitable_.begin(), candidate, candidate + 1);
    if (verdict == Verdict::profitable || step == Step::bisection) break;
  }
  return worst;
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

std::vector<Candidate> RepairSearch::search_all(const std::shared_ptr<const Setting>& setting) {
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
  return found;
}

}  // namespace stakemine::game
