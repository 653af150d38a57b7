// SPDX-License-Identifier: Apache-2.0
/// Who is paid, and for what.
#include "stakemine/report/wording.hpp"

#include "incentive/token.hpp"
#include "report/answer/run_topics.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Amounts whose Gini coefficient is smaller count as equal.
constexpr double kEqualAmounts = 0.05;

Clause signed_gain(const JudgedRun& run, const std::string& path, const experiment::SplitGain::Gain& gain) {
  Clause text = run.at(path + "/gain", fmt::format("{:+.1f} %", 100 * gain.mean));
  if (gain.standard_error) text += fmt::format(" (± {:.1f})", 100 * *gain.standard_error);
  return text;
}

Clause part_of_machines(const JudgedRun& run, std::size_t index) {
  const auto& part = run.summary.splitting[index].pay_from_machines;
  if (!part) return {};
  if (part->mean == 0) return "; none of it comes from further machines";
  return say("; further machines alone change the pay by {}",
             signed_gain(run, fmt::format("splitting/{}/pay_from_machines", index), *part));
}

Clause gain_of_splitting(const JudgedRun& run, std::size_t index) {
  constexpr double kLeastGain = 0.01, kStandardErrors = 2;
  const experiment::SplitGain& split = run.summary.splitting[index];
  if (!split.pay) return {};
  const std::string path = fmt::format("splitting/{}/", index);
  const bool gains = split.pay->mean > std::max(kLeastGain, kStandardErrors * split.pay->standard_error.value_or(0));
  const bool machines_matter = split.pay_from_machines && std::abs(split.pay_from_machines->mean) > kLeastGain;
  return say("Splitting into {} identities changes the pay of `{}` by {}{}{}.", run.at(path + "identities"),
             split.group, signed_gain(run, path + "pay", *split.pay).of(split.group),
             gains ? "" : ", which is no clear gain", machines_matter ? part_of_machines(run, index) : "");
}

Clause splitting_line(const JudgedRun& run, std::size_t index) {
  const experiment::SplitGain& split = run.summary.splitting[index];
  const std::string path = fmt::format("splitting/{}/", index);
  std::vector<Clause> gains;
  if (split.work) gains.push_back(say("work {}", signed_gain(run, path + "work", *split.work)));
  if (split.say) gains.push_back(say("aggregation weight {}", signed_gain(run, path + "say", *split.say)));
  if (split.pay) gains.push_back(say("rewards {}", signed_gain(run, path + "pay", *split.pay)));
  if (gains.empty()) return {};
  return say("{} with {} identities per miner: {}, compared with one identity, over {} of runs{}", split.group,
             run.at(path + "identities"), join_clauses(gains, ", "), run.count(path + "pairs", "pair"),
             part_of_machines(run, index))
      .of(split.group);
}

// A small Gini coefficient alone would hide a few miners that get nothing.
bool are_paid_alike(const JudgedRun& run) {
  constexpr double kLargestRatio = 1.25;
  const std::vector<std::uint64_t>& rewards = run.result.miners.reward;
  if (rewards.empty() || run.summary.rewards.gini >= kEqualAmounts) return false;
  const auto [least, most] = std::ranges::minmax(rewards);
  return static_cast<double>(most) <= kLargestRatio * static_cast<double>(least);
}

Clause who_is_paid(const JudgedRun& run) {
  const experiment::Summary& summary = run.summary;
  const char* counted = summary.splitting.empty() ? "miners" : "identities";
  Clause sentence;
  if (summary.rewards.nakamoto == 0) {
    sentence = "No miner is paid";
  } else if (summary.attack) {
    sentence = say("Dishonest miners hold {} of the miners' stake and get {} of their pay",
                   run.at("attack/stake_share"), run.at("attack/reward_share"));
  } else if (are_paid_alike(run)) {
    sentence =
        summary.miners == 1 ? "The only miner is paid" : say("All {} {} are paid alike", run.at("miners"), counted);
  } else {
    sentence = say("{} of {} {} {} more than half of the miners' pay", run.at("rewards/nakamoto"), run.at("miners"),
                   counted, summary.rewards.nakamoto == 1 ? "gets" : "get");
  }
  if (summary.consensus && summary.consensus->epochs > 0)
    sentence += say("; validators get {} of all pay", run.at("consensus/validators_share"));
  return sentence += ".";
}

// Compares the validators that do not evaluate faithfully with those that do.
Clause pay_of_validators(const JudgedRun& run, const experiment::ConsensusReport& consensus) {
  constexpr std::size_t kMostNamed = 3;
  constexpr double kSamePay = 0.005;
  std::vector<Clause> parts;
  for (std::size_t index = 0; index < consensus.groups.size() && parts.size() < kMostNamed; ++index)
    if (const auto& group = consensus.groups[index];
        group.pay_against_honest && group.behavior != "honest" && std::abs(*group.pay_against_honest - 1) > kSamePay)
      parts.push_back(say("`{}` gets {}", group.name,
                          run.at(fmt::format("consensus/groups/{}/pay_against_honest", index),
                                 format_percent(*group.pay_against_honest)))
                          .of(group.name));
  return parts.empty() ? "" : say("For the same stake, {} of an honest validator's pay.", list_clauses(parts, "and"));
}

std::string format_tokens(incentive::Money money) {
  const double tokens = static_cast<double>(money) / incentive::kUnitsPerToken;
  return tokens < 100 ? format_significant(tokens) : format_count(static_cast<std::uint64_t>(std::llround(tokens)));
}

Clause tokens_of_delegators(const JudgedRun& run, std::string_view key, incentive::Money money) {
  return run.at(fmt::format("delegation/{}", key), format_tokens(money));
}

// Shares of pay alone would hide that offences cost more than all work brings. The totals do not tell who has lost.
Clause slashed_stake(const JudgedRun& run) {
  const incentive::PayrollTotals& flows = run.summary.money.flows;
  if (flows.slashed == 0) return {};
  const incentive::Money pay = flows.paid - flows.fees;
  return say("{} tokens for {}, from all members together, honest or not; their pay after fees is {} tokens",
             run.at("ledger/slashed", format_tokens(flows.slashed)), run.count("ledger/offences", "offence"),
             derived_figure(format_tokens(pay), static_cast<double>(pay) / incentive::kUnitsPerToken, "(a - b) / 1e9",
                            {run.at("ledger/paid"), run.at("ledger/fees")}));
}

Clause offences_line(const JudgedRun& run) {
  std::vector<Clause> kinds;
  for (const experiment::SlashedOffence& kind : run.summary.money.by_offence) {
    const std::string path = fmt::format("ledger/by_offence/{}/", kinds.size());
    kinds.push_back(say("{}: {} tokens for {}", kind.offence, run.at(path + "slashed", format_tokens(kind.slashed)),
                        run.count(path + "offences", "offence")));
  }
  return join_clauses(kinds, "; ");
}

Clause pay_of_delegators(const JudgedRun& run, const experiment::DelegationReport& delegation) {
  const auto& groups = delegation.groups;
  if (groups.empty()) return {};
  // The pool that earns most may be the one that loses its stake, so the pools are not ranked.
  if (delegation.slashed > 0)
    return say("Delegators earn {} tokens, and lose {} by slashing.",
               tokens_of_delegators(run, "earned", delegation.earned),
               tokens_of_delegators(run, "slashed", delegation.slashed));
  const auto [least, most] =
      std::ranges::minmax_element(groups, {}, &experiment::DelegatorGroupReport::earned_per_stake);
  const auto earned = [&](auto group) {
    return run
        .at(fmt::format("delegation/groups/{}/earned_per_stake", group - groups.begin()),
            format_percent(group->earned_per_stake))
        .of(group->name);
  };
  if (earned(least).text == earned(most).text) return say("Delegators earn {} of their stake.", earned(most));
  return say("Delegators earn from {} of their stake with `{}` to {} with `{}`.", earned(least), least->to,
             earned(most), most->to);
}

// Compares the dishonest group that is paid best for its computing with all other miners.
Clause pay_for_dishonesty(const JudgedRun& run) {
  constexpr double kWorthMentioning = 1.2;
  const std::vector<experiment::GroupPay>& groups = run.summary.money.groups;  // in the order of the miners' groups
  const std::vector<std::string>& behaviors = run.result.miners.behavior_names;
  std::optional<std::size_t> best;
  double most = kWorthMentioning;
  for (std::size_t i = 0; i < std::min(groups.size(), behaviors.size()); ++i) {
    const auto& [name, work, pay] = groups[i];
    if (behaviors[i] == "honest" || pay <= 0 || pay >= 1 || work >= 1) continue;
    const double ratio = pay / (1 - pay) * (1 - work) / work;  // infinite without work
    if (ratio <= most) continue;
    most = ratio;
    best = i;
  }
  if (!best) return {};
  const std::string& name = groups[*best].group;
  const Clause paid = run.at(fmt::format("pay/groups/{}/pay", *best));
  if (groups[*best].work <= 0) return say("`{}` gets {} of the pay without computing.", name, paid.of(name));
  const Clause times = derived_figure(fmt::format("{:.1f}", most), most, "a / (1 - a) * (1 - b) / b",
                                      {paid, run.at(fmt::format("pay/groups/{}/work", *best))});
  return say("`{}` earns {} times as much as the others for the same computing.", name, times.of(name));
}

Clause pay_by_group_line(const JudgedRun& run) {
  const std::vector<experiment::GroupPay>& groups = run.summary.money.groups;
  std::vector<Clause> shown;
  for (std::size_t i = 0; i < groups.size(); ++i)
    shown.push_back(say("{} got {} of the pay for {}", groups[i].group, run.at(fmt::format("pay/groups/{}/pay", i)),
                        run.at(fmt::format("pay/groups/{}/work", i)))
                        .of(groups[i].group));
  return citing(pay_for_work(run.summary.money), shown);
}

Clause ratings_line(const JudgedRun& run, const experiment::ConsensusReport& consensus) {
  if (consensus.epochs == 0) return {};
  Clause line = say("{}; validators got {} of all pay", consensus.type, run.at("consensus/validators_share"));
  if (consensus.unpaid_honest_miners > 0)
    line += say("; {} of {} with work got none", run.at("consensus/unpaid_honest_miners"),
                run.count("consensus/honest_miners", "honest miner"));
  std::set<std::string> methods;
  for (const experiment::ValidatorGroupReport& group : consensus.groups)
    if (!group.evaluation.empty() && methods.insert(group.evaluation).second)
      line += "; evaluation by " + group.evaluation;
  return line;
}

Clause holders_line(const JudgedRun& run, const std::string& path, const experiment::Concentration& concentration) {
  if (concentration.nakamoto == 0) return {};
  return say("{} {} more than half (Gini {})", run.count(path + "/nakamoto", "miner"),
             concentration.nakamoto == 1 ? "holds" : "together hold",
             run.at(path + "/gini", fmt::format("{:.2f}", concentration.gini)));
}

Clause delegators_line(const JudgedRun& run, const experiment::DelegationReport& delegation) {
  const auto tokens = [&](const char* key, incentive::Money money) { return tokens_of_delegators(run, key, money); };
  Clause line = say("{} delegated {} tokens and earned {} after a commission of {}",
                    run.count("delegation/delegators", "delegator"), run.at("delegation/stake"),
                    tokens("earned", delegation.earned), tokens("commission", delegation.commission));
  if (delegation.slashed > 0) line += say("; {} delegated tokens were slashed", tokens("slashed", delegation.slashed));
  return line;
}

Clause vesting_line(const JudgedRun& run) {
  const experiment::MoneyReport& money = run.summary.money;
  if (money.ledger.vesting == 0) return {};
  const double locked =
      static_cast<double>(money.ledger.vesting) / static_cast<double>(money.flows.paid - money.flows.fees);
  return say("{} of the pay is still locked",
             derived_figure(format_percent(locked), locked, "a / (b - c)",
                            {run.at("ledger/vesting"), run.at("ledger/paid"), run.at("ledger/fees")}));
}

// Validators are not the cause if the unpaid miners gave them nothing to rate.
Clause unpaid_honest_miners(const JudgedRun& run, const experiment::ConsensusReport& consensus) {
  const std::string lottery = pay_lottery(run.summary);
  if (lottery.empty()) return {};
  const Clause unpaid = say("{} of {}", run.at("consensus/unpaid_honest_miners"), run.at("consensus/honest_miners"));
  const experiment::MinerTable& miners = run.result.miners;
  std::uint64_t absent = 0;
  for (std::size_t i = 0; i < miners.results.size(); ++i)
    if (miners.behavior_names[miners.group[i]] == "honest" && miners.shards[i] > 0 && miners.results[i] == 0) ++absent;
  const Clause fact = say("{} honest miners got nothing from the consensus", unpaid);
  if (2 * absent > consensus.unpaid_honest_miners)
    return say("{}: {} never delivered an update in time.", fact,
               absent < consensus.unpaid_honest_miners ? "most of them" : "they");
  // A run does not record whose computed updates were lost, so it names no cause if the losses could be one.
  const double lost = experiment::lost_share(run.summary) * static_cast<double>(consensus.honest_miners);
  if (2 * lost > static_cast<double>(consensus.unpaid_honest_miners)) return say("{}{}.", fact, run.loss());
  return citing(lottery + ".", {unpaid});
}

Clause honest_miners_without_work(const experiment::MinerTable& miners) {
  std::uint64_t honest = 0, idle = 0;
  for (std::size_t i = 0; i < std::min(miners.shards.size(), miners.reward.size()); ++i) {
    if (miners.behavior_names[miners.group[i]] != "honest") continue;
    ++honest;
    if (miners.shards[i] == 0 && miners.reward[i] == 0) ++idle;
  }
  if (10 * idle <= honest) return {};
  return say("{} of the honest miners got no work and no pay; the count of unpaid miners leaves them out.",
             2 * idle > honest ? "Most" : "Over a tenth");
}

void find_who_is_paid(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const experiment::Summary& summary = run.summary;
  if (summary.delegation) findings.add("pay", answer, pay_of_delegators(run, *summary.delegation));
  if (!summary.splitting.empty()) findings.add("pay", answer, gain_of_splitting(run, 0));
  const Clause validators = summary.consensus ? pay_of_validators(run, *summary.consensus) : "";
  findings.add("pay", answer, validators);
  findings.add("pay", answer, who_is_paid(run));
  if (!summary.consensus) return;
  if (validators.empty() && summary.attack && summary.consensus->epochs > 0)
    findings.add("pay", answer,
                 say("Honest miners and validators keep {} of all pay.", run.at("consensus/honest_share")));
  findings.add("pay", warning, unpaid_honest_miners(run, *summary.consensus));
  findings.add("pay", warning, honest_miners_without_work(run.result.miners));
}

}  // namespace

void find_unearned_pay(const JudgedRun& run, Findings& findings) {
  const auto& quorum = run.summary.quorum;
  if (quorum && !quorum->has_leaders && quorum->uncommitted > 0 && run.summary.money.flows.paid > 0)
    findings.add("pay", FindingRank::warning,
                 say("Pay does not wait for a commit, and went on in {} that committed nothing.",
                     run.count("quorum/uncommitted", "round")));
}

void find_pay(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const experiment::Summary& summary = run.summary;
  const FindingRank rank = run.is_about_pay() ? line : detail;
  if (run.is_about_pay()) find_who_is_paid(run, findings);
  findings.add("pay", answer, pay_for_dishonesty(run));
  // Slashing is expected after an attack. Without one, it is a surprise.
  const Clause slashed = slashed_stake(run);
  if (!summary.attack && !slashed.empty()) findings.add("pay", answer, say("Slashing takes {}.", slashed));
  for (std::size_t index = 0; index < summary.splitting.size(); ++index)
    findings.add("splitting", line, splitting_line(run, index));
  if (!summary.splitting.empty())
    findings.add("splitting", basis,
                 "A gain from splitting has its standard error as ±. It leaves out any cost of registration, which "
                 "`stakemine incentives` counts.");
  if (summary.consensus) findings.add("ratings", detail, ratings_line(run, *summary.consensus));
  findings.add("stake", summary.stake.gini < kEqualAmounts ? detail : rank, holders_line(run, "stake", summary.stake));
  findings.add("rewards", summary.rewards.gini < kEqualAmounts ? detail : rank,
               holders_line(run, "rewards", summary.rewards));
  findings.add("pay", rank, pay_by_group_line(run));
  if (summary.attack) findings.add("slashed", line, slashed);
  findings.add("offences", line, offences_line(run));
  findings.add("vesting", line, vesting_line(run));
  if (summary.delegation) findings.add("delegators", line, delegators_line(run, *summary.delegation));
}

}  // namespace stakemine::report
