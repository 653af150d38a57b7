// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"

#include "game/game_study.hpp"
#include "game/long_run_gain.hpp"
#include "game/repair_search.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

namespace stakemine::game {
namespace {

using experiment::Summary;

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

bool gains_together(const Candidate& candidate, const Report& report) {
  return std::ranges::any_of(report.coalitions, [&](const CoalitionReport& one) {
    return one.high && one.group == candidate.deviation.group && one.strategy == candidate.deviation.strategy;
  });
}

// How far a value of a rule is from the present one.
double strictness(const config::Value& value, const config::Value& present, const config::AxisConfig& rule) {
  if (value.is_number() && present.is_number()) return std::abs(value.number() - present.number());
  const auto as_text = [](const config::Value& one) { return config::to_json(one); };
  return static_cast<double>(std::ranges::find(rule.values, as_text(value), as_text) - rule.values.begin());
}

class Repairs {
 public:
  Repairs(Study& study, const std::vector<Candidate>& best, Report& report, const std::function<void()>& found)
      : study_(study), report_(report), found_(found), limits_(study.limits) {
    for (const Candidate& candidate : best)
      if (is_profitable(candidate)) profitable_.push_back(candidate);
    sort_by_gain(profitable_);
    for (const Candidate& candidate : best)
      if (study.rules.game.coalitions && changes_behavior(candidate) &&
          (is_profitable(candidate) || gains_together(candidate, report)))
        behaviors_.push_back(candidate);
    for (const Candidate& candidate : profitable_)
      if (candidate.deviation.leaves) leaving_.push_back(candidate);
    if (!leaving_.empty()) limits_.cost_per_pay = 1 + leaving_.front().measured.gain.gain;
    for (const experiment::MinerGroup& group : study.rules.miners) {
      if (*group.count == 0) continue;
      const std::vector<double> stakes = study.runs.stakes(*study.honest, group.name, kFirstCertifyingSeed);
      limits_.stake = std::max(limits_.stake, statistics::median(stakes));
      limits_.largest_stake = std::max(limits_.largest_stake, std::ranges::max(stakes));
    }
  }

  void run() {
    rules_ = repairs_of(study_.rules, limits_);
    bool is_repaired = false;
    for (const config::AxisConfig& rule : rules_) {
      std::vector<Candidate> known = profitable_;
      report_.repairs.push_back(search(rule, {}, known, {}));
      // A value beyond a built-in range is drastic, so several milder changes may be the better advice.
      if (const auto& high = report_.repairs.back().high)
        is_repaired |= study_.rules.game.repairs || !rule.range || high->number() <= rule.range->to.number();
      found_();
    }
    if (rules_.empty() || is_repaired) return;
    // A strategy that the search has derived from two others is left to the repair for all.
    std::vector<Candidate> deviations = profitable_;
    std::erase_if(deviations, [](const Candidate& one) { return one.is_derived; });
    if (deviations.size() > 1) repair_each(deviations);
    if (!study_.rules.game.repairs && report_.combined_repairs.empty()) combine();
  }

 private:
  using Changes = std::vector<config::Override>;

  // \param known gets the strategies that the search finds, for the next one.
  RepairReport search(const config::AxisConfig& rule, const Changes& with, std::vector<Candidate>& known,
                      const std::vector<DeviationName>& against) {
    study_.begin("searching for a mitigation by " + rule.pointer);
    RepairSearch bisection{study_, rule, with, known, against, report_.tried};
    RepairReport repair = bisection.run();
    known = bisection.known();
    if (repair.high) judge_network(repair, known);
    if (repair.price) repair.coalitions = bisection.coalitions_after(behaviors_);
    return repair;
  }

  // The rules that may change after these changes.
  [[nodiscard]] std::vector<config::AxisConfig> rules_after(const Changes& changes) const {
    try {
      return repairs_of(experiment::edit_config(study_.rules, changes),
                        {.stake = limits_.stake, .largest_stake = limits_.largest_stake});
    } catch (const UserError& error) {
      study_.note_refusal("a combination of changes", error);
      return {};  // The network cannot have these changes, such as audits.
    }
  }

  // Without a repair, it returns the first search that ended undecided, or else an empty report.
  RepairReport first_repair(const std::vector<config::AxisConfig>& rules, const Changes& with,
                            std::vector<Candidate> known, const std::vector<DeviationName>& against) {
    RepairReport none;
    none.against = against;
    none.remaining = known.front().deviation.strategy;
    for (const config::AxisConfig& rule : rules) {
      RepairReport repair = search(rule, with, known, against);
      if (repair.high) return repair;
      if (repair.undecided && !repair.failed_run && !none.undecided) none = std::move(repair);
    }
    return none;
  }

  RepairReport repair_of(const Candidate& deviation) {
    const std::vector<DeviationName> against{{deviation.deviation.group, deviation.deviation.strategy.name}};
    RepairReport alone = first_repair(rules_, {}, {deviation}, against);
    if (alone.high || study_.rules.game.repairs || !needs_audits(deviation)) return alone;
    const Changes audits{audits_with(kFirstAudits)};
    RepairReport audited = first_repair(rules_after(audits), audits, {deviation}, against);
    return audited.high || !alone.undecided ? audited : alone;
  }

  // Adds the changes of a repair. If two repairs change the same rule, the stricter value counts.
  void merge(const RepairReport& repair, Changes& merged) const {
    for (const config::Override& change : repair.changes()) {
      const auto same = std::ranges::find(merged, change.path, &config::Override::path);
      if (same == merged.end()) {
        merged.push_back(change);
        continue;
      }
      const auto rule = std::ranges::find(rules_, config::pointer_of(change.path), &config::AxisConfig::pointer);
      const config::AxisConfig axis = rule == rules_.end() ? config::AxisConfig{} : *rule;
      if (strictness(change.value, repair.present, axis) > strictness(same->value, repair.present, axis))
        *same = change;
    }
  }

  // Tests changes together, and makes one more if they are not enough.
  RepairReport repair_together(const Changes& changes, std::vector<Candidate> known,
                               const std::vector<DeviationName>& against) {
    config::AxisConfig last;
    last.pointer = config::pointer_of(changes.back().path);
    const auto single = std::ranges::find(report_.repairs, last.pointer, &RepairReport::pointer);
    last.values = {single == report_.repairs.end() ? config::Value{} : single->present, changes.back().value};
    if (RepairReport repair = search(last, changes, known, against); repair.high) return repair;
    return first_repair(rules_after(changes), changes, std::move(known), against);
  }

  void repair_each(const std::vector<Candidate>& deviations) {
    Changes merged;
    std::vector<Candidate> stopped;
    std::vector<DeviationName> names;
    for (const Candidate& deviation : deviations) {
      const RepairReport& repair = report_.partial_repairs.emplace_back(repair_of(deviation));
      found_();
      if (!repair.high) continue;
      merge(repair, merged);
      stopped.push_back(deviation);
      names.push_back(repair.against.front());
    }
    if (stopped.size() < 2) return;
    const bool stops_all = stopped.size() == deviations.size();
    const RepairReport together = stops_all ? repair_together(merged, profitable_, {}) : RepairReport{};
    if (together.high) {
      report_.combined_repairs.push_back(together);
    } else if (const RepairReport partial = repair_together(merged, stopped, names); partial.high) {
      report_.partial_repairs.push_back(partial);
    }
    found_();
  }

  [[nodiscard]] bool needs_audits(const Candidate& candidate) const {
    const auto& miners = study_.rules.miners;
    return !study_.rules.protocol.verification && changes_behavior(candidate) &&
           std::ranges::find(miners, candidate.deviation.group, &experiment::MinerGroup::name) != miners.end();
  }

  // Runs the honest network with the repair, as a user would who follows the advice.
  void judge_network(RepairReport& repair, std::span<const Candidate> known) const {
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
      repair.long_run =
          gain_in_long_run(study_, experiment::edit_config(study_.rules, repair.changes()), *after, known);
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
      if (const auto emission = RepairSearch{study_, *rule, {}, leaving_, {}, report_.tried}.least_against_known())
        changes.push_back({config::pointer_tokens(rule->pointer), *emission});
    }
    if (std::ranges::any_of(profitable_, [&](const Candidate& one) { return needs_audits(one); }))
      changes.push_back(audits_with(kFirstAudits));
    return changes;
  }

  void combine() {
    const std::vector<config::Override> first = first_changes();
    if (first.empty()) return;
    for (const config::AxisConfig& rule : rules_after(first)) {
      std::vector<Candidate> known = profitable_;
      RepairReport repair = search(rule, first, known, {});
      if (!repair.high) continue;
      report_.combined_repairs.push_back(std::move(repair));
      found_();
    }
  }

  Study& study_;
  Report& report_;
  const std::function<void()>& found_;
  std::vector<Candidate> profitable_, leaving_;  // those that gain most come first
  std::vector<Candidate> behaviors_;             // with which coalitions are tested after a repair
  RuleLimits& limits_;
  std::vector<config::AxisConfig> rules_;
};

}  // namespace

void find_repairs(Study& study, const std::vector<Candidate>& best, Report& report,
                  const std::function<void()>& found) {
  Repairs{study, best, report, found}.run();
}

}  // namespace stakemine::game
