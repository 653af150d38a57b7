// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"

#include "game/game_study.hpp"
#include "game/repair_search.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace stakemine::game {
namespace {

using experiment::Summary;

// Bisection tests only so many strategies, those that gain most. The search at its end tries all others.
constexpr std::size_t kTestedStrategies = 3;
// A network without checks gets audits of this share of the updates, before other rules are searched.
constexpr double kFirstAudits = 0.1;

// Returns the first figure that the repair changes, or the last one if honest members notice nothing.
RepairPrice price_of(const Summary& before, const Summary& after) {
  std::vector<RepairPrice> prices;
  const auto add_money = [&](const char* metric, incentive::Money a, incentive::Money b) {
    constexpr incentive::Money kExactInDoubles = incentive::Money{1} << 53;
    if (std::max(a, b) <= kExactInDoubles) prices.push_back({metric, static_cast<double>(a), static_cast<double>(b)});
  };
  add_money("ledger/emitted", before.money.ledger.emitted, after.money.ledger.emitted);
  if (before.verification && after.verification)
    prices.push_back({"verification/overhead", before.verification->overhead, after.verification->overhead});
  add_money("ledger/registration", before.money.flows.registration, after.money.flows.registration);
  prices.push_back({"virtual_time_s", before.virtual_time_s, after.virtual_time_s});
  add_money("ledger/paid", before.money.flows.paid, after.money.flows.paid);
  const auto changed = std::ranges::find_if(prices, [](const RepairPrice& one) { return one.before != one.after; });
  return changed == prices.end() ? prices.back() : *changed;
}

class Repairs {
 public:
  Repairs(Study& study, const std::vector<Candidate>& best, Report& report, const std::function<void()>& found)
      : study_(study), report_(report), found_(found) {
    for (const Candidate& candidate : best)
      if (candidate.measured.gain.verdict == statistics::Verdict::profitable) profitable_.push_back(candidate);
    sort_by_gain(profitable_);
    for (const Candidate& candidate : profitable_)
      if (candidate.deviation.leaves) leaving_.push_back(candidate);
    if (!leaving_.empty()) limits_.cost_per_pay = 1 + leaving_.front().measured.gain.gain;
    for (const experiment::MinerGroup& group : study.rules.miners)
      if (*group.count > 0)
        limits_.stake =
            std::max(limits_.stake, study.runs.median_stake(*study.honest, group.name, kFirstCertifyingSeed));
  }

  void run() {
    for (const config::AxisConfig& rule : repairs_of(study_.rules, limits_)) {
      report_.repairs.push_back(search(rule, {}));
      found_();
    }
    const auto is_enough = [](const RepairReport& repair) { return repair.high.has_value(); };
    if (!study_.rules.game.repairs && std::ranges::none_of(report_.repairs, is_enough)) combine();
  }

 private:
  RepairReport search(const config::AxisConfig& rule, const std::vector<config::Override>& with) {
    study_.begin("searching for a repair by " + rule.pointer);
    std::vector<Candidate> tested = profitable_;
    tested.resize(std::min(tested.size(), kTestedStrategies));
    RepairReport repair = RepairSearch{study_, rule, with, std::move(tested), report_.tried}.run();
    if (repair.high) judge_network(repair);
    return repair;
  }

  // Runs the honest network with the repair, as a user would who follows the advice.
  void judge_network(RepairReport& repair) const {
    std::optional<Summary> after;
    experiment::Judgement judgement;
    judgement.outcome = experiment::Outcome::cut_short;
    try {
      after = run_as_configured(experiment::edit_config(study_.rules, repair.changes()), study_.play);
      judgement = experiment::judge(*after);
    } catch (const UserError& error) {
      judgement.cause = error.lines().front();
    } catch (const RunError& error) {
      judgement.cause = error.what();
    }
    if (judgement.is_usable()) {
      repair.price = price_of(*report_.honest_run, *after);
      return;
    }
    repair.failed_run = judgement;
    // If the network fails without the repair too, the value still says where the gains end.
    if (experiment::judge(*report_.honest_run).is_usable()) repair.high.reset();
  }

  // No other rule helps while members lose money, or while nobody checks their work.
  std::vector<config::Override> first_changes() {
    std::vector<config::Override> changes;
    if (const auto rule = emission_rule(study_.rules, limits_); rule && !leaving_.empty()) {
      study_.begin("searching for an emission that covers the costs");
      if (const auto emission = RepairSearch{study_, *rule, {}, leaving_, report_.tried}.least_against_known())
        changes.push_back({config::pointer_tokens(rule->pointer), *emission});
    }
    const auto is_cheating_miner = [&](const Candidate& candidate) {
      const auto& miners = study_.rules.miners;
      return changes_behavior(candidate) &&
             std::ranges::find(miners, candidate.deviation.group, &experiment::MinerGroup::name) != miners.end();
    };
    if (!study_.rules.protocol.verification && std::ranges::any_of(profitable_, is_cheating_miner))
      changes.push_back(audits_with(kFirstAudits));
    return changes;
  }

  void combine() {
    const std::vector<config::Override> first = first_changes();
    if (first.empty()) return;
    std::vector<config::AxisConfig> rules;
    try {
      rules = repairs_of(experiment::edit_config(study_.rules, first), {.stake = limits_.stake});
    } catch (const UserError&) {
      return;  // The network cannot have audits.
    }
    for (const config::AxisConfig& rule : rules) {
      RepairReport repair = search(rule, first);
      if (!repair.high) continue;
      report_.combined_repairs.push_back(std::move(repair));
      found_();
    }
  }

  Study& study_;
  Report& report_;
  const std::function<void()>& found_;
  std::vector<Candidate> profitable_, leaving_;  // those that gain most come first
  RuleLimits limits_;
};

}  // namespace

void find_repairs(Study& study, const std::vector<Candidate>& best, Report& report,
                  const std::function<void()>& found) {
  Repairs{study, best, report, found}.run();
}

}  // namespace stakemine::game
