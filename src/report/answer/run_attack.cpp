// SPDX-License-Identifier: Apache-2.0
/// Who attacks, and what the attack achieves. rules.cpp says which rule withstands it.
#include "stakemine/report/wording.hpp"

#include "report/answer/rules.hpp"
#include "report/answer/run_topics.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

Clause attackers_line(const JudgedRun& run, const experiment::AttackReport& attack) {
  const std::string cost = fitting_attack_cost(run.summary);
  const Clause damage = run.at("attack/accuracy_damage", format_points(attack.accuracy_damage.value_or(0)));
  return say("{} of {} ({}) {} dishonest, with {} of the stake{}", run.at("attack/attackers"),
             run.count("miners", "miner"), join_clauses({attack.behaviors.begin(), attack.behaviors.end()}, ", "),
             attack.attackers == 1 ? "is" : "are", run.at("attack/stake_share"),
             cost.empty() ? "" : citing("; the attack " + cost, {damage}));
}

Clause effect_line(const JudgedRun& run, const experiment::AttackReport& attack) {
  Clause line = say("the attackers have {} of the assigned work and {} of the aggregation weight",
                    run.at("attack/work_share"), run.at("attack/weight_share"));
  if (attack.targeted_success_rate)
    line += say("; the model predicts what the attackers want on {} of the targeted rows",
                run.at("attack/targeted_success_rate"));
  if (attack.rejected_share && attack.honest_rejected_share)
    line += say("; the rule rejected {} of their updates and {} of the honest ones", run.at("attack/rejected_share"),
                run.at("attack/honest_rejected_share"));
  if (attack.let_through)
    line += say("; the attack moved the aggregate {} as far as it would have moved a plain mean",
                run.at("attack/let_through"));
  return line;
}

Clause baseline_result(const JudgedRun& run, const experiment::Baseline& other, std::size_t index) {
  const experiment::Judgement judgement = experiment::judge(run.summary, other);
  std::string name = other.name;
  if (other.byzantine_share && other.aggregation == run.summary.attack->baselines.front().aggregation)
    name += fmt::format(" (byzantine_share {})", *other.byzantine_share);
  if (!judgement.value)
    return judgement.is_usable() ? name : fmt::format("{} {}", name, outcome_words(judgement.outcome));
  Clause result =
      say("{}{} {}", name, judgement.measure == experiment::Measure::accuracy ? "" : " " + measure_label(judgement),
          run.at(baseline_path(index, judgement.measure), plain_measure_text(judgement)));
  if (judgement.attack_success)
    result +=
        say(" (the attack succeeds on {})", run.at(fmt::format("attack/baselines/{}/targeted_success_rate", index)));
  return result.of(other.name);
}

Clause attack_without_work(const JudgedRun& run) {
  const experiment::MinerTable& miners = run.result.miners;
  if (run.summary.work_total == 0 || run.summary.skew) return {};
  std::vector<std::optional<std::uint64_t>> shards(miners.behavior_names.size());  // absent for an empty group
  for (std::size_t miner = 0; miner < miners.shards.size(); ++miner)
    shards[miners.group[miner]] = shards[miners.group[miner]].value_or(0) + miners.shards[miner];
  for (std::size_t group = 0; group < shards.size(); ++group)
    if (miners.behavior_names[group] != "honest" && shards[group] == 0U)
      return say("`{}` got no work, so this run does not test its attack.", miners.group_names[group]);
  return {};
}

// Attackers may wait for a round that never comes, miss every deadline, or be caught each time.
Clause untested_attack(const JudgedRun& run) {
  if (Clause idle = attack_without_work(run); !idle.empty()) return idle;
  if (!run.summary.attack || !run.has_model() || !run.judgement.is_usable()) return {};
  const std::vector<experiment::Baseline>& baselines = run.summary.attack->baselines;
  const auto is_unchanged_mean = [&](const experiment::Baseline& other) {
    return !other.attacked && other.aggregation == "mean" && other.train_loss &&
           other.train_loss == run.summary.train_loss;
  };
  if (run.result.totals["attacker_weight_share"].mean() != 0.0 && std::ranges::none_of(baselines, is_unchanged_mean))
    return {};
  return "No harmful update reached the aggregation rule, so this run does not test the rule.";
}

// If the run's own rule is a robust one, the warnings of its config say this.
Clause untested_other_rule(const JudgedRun& run) {
  if (!run.summary.attack || run.buffer() == 0 || run.buffer() > 2) return {};
  const auto is_trimmed = [](const experiment::Baseline& other) { return other.aggregation == "trimmed_mean"; };
  if (!run.summary.aggregation.starts_with("mean;") || std::ranges::none_of(run.summary.attack->baselines, is_trimmed))
    return {};
  return "`trimmed_mean` had no majority of updates to compare with; to test it, raise /protocol/asynchronous/buffer, "
         "for example to 5.";
}

}  // namespace

void find_attack(const JudgedRun& run, Findings& findings) {
  findings.add("attack", FindingRank::warning, untested_other_rule(run));
  findings.add("attack", FindingRank::warning, untested_attack(run));
  if (!run.summary.attack) return;
  const experiment::AttackReport& attack = *run.summary.attack;
  findings.add("attackers", FindingRank::line, attackers_line(run, attack));
  findings.add("attack", FindingRank::detail, effect_line(run, attack));
  std::vector<Clause> others;
  for (std::size_t index = 1; index < attack.baselines.size(); ++index)  // The first baseline is this run.
    others.push_back(baseline_result(run, attack.baselines[index], index));
  findings.add("compare", FindingRank::line, join_clauses(others, "; "));
}

}  // namespace stakemine::report
