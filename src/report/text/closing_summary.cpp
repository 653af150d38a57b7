// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/closing_summary.hpp"

#include "stakemine/report/wording.hpp"

#include "core/printable.hpp"
#include "report/text/joining_words.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/privacy_words.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::AttackReport;
using experiment::Baseline;
using experiment::Concentration;
using experiment::RunResult;
using experiment::Summary;

constexpr std::size_t kLabelWidth = 13;
constexpr std::size_t kLineWidth = 100;

// The first space at which a line may end. An option stays with its value, so that it can be copied, and a number with
// its percent sign and its margin.
std::size_t first_break(std::string_view text) {
  std::size_t end = text.find(' ');
  for (; end != std::string_view::npos; end = text.find(' ', end + 1)) {
    const std::string_view before = text.substr(0, end), after = text.substr(end + 1);
    const bool is_joined =
        before.ends_with("--set") || before.ends_with(" ±") || after.starts_with("± ") || after.starts_with('%');
    if (!is_joined || before.ends_with('.')) break;
  }
  return end;
}

// Builds lines of the form "  label    text". Long text is wrapped between words and indented to the column of the
// text.
class Lines {
 public:
  void add(std::string_view label, const std::string& words) {
    text_ += fmt::format("  {:<{}}", label, kLabelWidth);
    add_wrapped(words, kLabelWidth + 2);
  }
  void paragraph(const std::string& words) { add_wrapped(words, 0); }
  void title(std::string_view text) {
    text_ += printable(text);
    text_ += '\n';
  }

  [[nodiscard]] std::string take() { return std::move(text_); }

 private:
  void add_wrapped(const std::string& words, std::size_t indent) {
    const std::string safe = printable(words);
    std::string_view text = safe;
    std::size_t column = indent;
    while (!text.empty()) {
      const std::size_t end = first_break(text);
      const std::string_view word = text.substr(0, end);
      if (column > indent && column + word.size() > kLineWidth + 2) {
        text_ += '\n';
        text_.append(indent, ' ');
        column = indent;
      } else if (column > indent) {
        text_ += ' ';
        ++column;
      }
      text_ += word;
      column += word.size();
      text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    }
    text_ += '\n';
  }

  std::string text_;
};

std::string rounds_text(const Summary& summary) {
  std::string text = summary.interrupted ? fmt::format("{} of {}, then interrupted", format_count(summary.rounds),
                                                       format_count(summary.rounds_configured))
                                         : format_count(summary.rounds);
  const bool has_stopped = summary.stop_when && summary.stop_when->reached;
  if (!summary.interrupted && summary.rounds < summary.rounds_configured)
    text += fmt::format(" of {}{}", format_count(summary.rounds_configured),
                        summary.failure.empty() && !has_stopped ? "; the privacy budget is spent" : "");
  if (summary.stop_when)
    text += fmt::format("; {} {}", has_stopped ? "stopped at" : "never met", summary.stop_when->condition);
  if (summary.clock != "wall") text += fmt::format("; {} of simulated time", format_duration(summary.virtual_time_s));
  return text + fmt::format("; took {} on {}", format_duration(summary.wall_time_s), plural(summary.threads, "thread"));
}

std::string model_text(const Summary& summary) {
  std::string loss = summary.train_loss ? "training loss " + format_significant(*summary.train_loss) : "";
  if (summary.test_rmse)
    return fmt::format("root mean squared error {} on test rows{}{}", format_significant(*summary.test_rmse),
                       loss.empty() ? "" : "; ", loss);
  if (!summary.test_accuracy) return loss;
  return fmt::format("{} on test rows{}{}", format_percent(*summary.test_accuracy), loss.empty() ? "" : "; ", loss);
}

std::string scores_text(const learning::ClassifierScores& scores) {
  const learning::ClassFigures& figures = scores.figures;
  std::string text =
      fmt::format("sensitivity {}, specificity {}, precision {}, F1 {}", format_percent(figures.sensitivity),
                  format_percent(figures.specificity), format_percent(figures.precision), format_percent(figures.f1));
  if (figures.auc) text += fmt::format(", AUC {:.3f}", *figures.auc);
  text += scores.positive.empty() ? fmt::format("; means over {} classes", scores.classes.size())
                                  : fmt::format(" for \"{}\"", scores.positive);
  if (scores.threshold) text += fmt::format(" at the threshold {:.4g}", *scores.threshold);
  if (scores.predicted_rate && scores.observed_rate)
    text += fmt::format("; mean predicted risk {}, observed {}", format_percent(*scores.predicted_rate),
                        format_percent(*scores.observed_rate));
  return text;
}

std::string attack_text(const Summary& summary) {
  const AttackReport& attack = *summary.attack;
  std::string behaviors;
  for (const std::string& behavior : attack.behaviors) behaviors += (behaviors.empty() ? "" : ", ") + behavior;
  const std::string cost = fitting_attack_cost(summary);
  std::string text =
      fmt::format("{} of {} ({}), with {} of the stake, {} of the assigned work and {} of the aggregation weight{}",
                  format_count(attack.attackers), plural(summary.miners, "miner"), behaviors,
                  format_percent(attack.stake_share), format_percent(attack.work_share),
                  format_percent(attack.weight_share), cost.empty() ? "" : "; the attack " + cost);
  if (attack.targeted_success_rate)
    text += fmt::format("; the model predicts what the attackers want on {} of the targeted rows",
                        format_percent(*attack.targeted_success_rate));
  if (attack.let_through)
    text += fmt::format("; the attack moved the aggregate {} as far as it would have moved a plain mean",
                        format_percent(*attack.let_through));
  return text;
}

std::string baselines_text(const Summary& summary) {
  std::string text;
  // The first baseline is this run, whose results are in the lines above.
  for (std::size_t i = 1; i < summary.attack->baselines.size(); ++i) {
    const Baseline& other = summary.attack->baselines[i];
    const experiment::Judgement judgement = experiment::judge(summary, other);
    text += (text.empty() ? "" : "; ") + other.name;
    if (!judgement.value) {
      if (!judgement.is_usable()) text += fmt::format(" {}", outcome_words(judgement.outcome));
      continue;
    }
    if (judgement.measure != experiment::Measure::accuracy) text += " " + measure_label(judgement);
    text += " " + plain_measure_text(judgement);
    if (judgement.attack_success)
      text += fmt::format(" (the attack succeeds on {})", format_percent(*judgement.attack_success));
  }
  return text;
}

std::string holders_text(const Concentration& concentration) {
  return fmt::format("{} {} more than half (Gini {:.2f})", plural(concentration.nakamoto, "miner"),
                     concentration.nakamoto == 1 ? "holds" : "together hold", concentration.gini);
}

std::string ratings_text(const experiment::ConsensusReport& consensus) {
  std::string text =
      fmt::format("{}; validators got {} of all pay; {} of {} with work got none", consensus.type,
                  format_percent(consensus.validators_share), format_count(consensus.unpaid_honest_miners),
                  plural(consensus.honest_miners, "honest miner"));
  std::set<std::string> methods;
  for (const experiment::ValidatorGroupReport& group : consensus.groups)
    if (!group.evaluation.empty() && methods.insert(group.evaluation).second)
      text += "; evaluation by " + group.evaluation;
  return text;
}

std::string work_text(const RunResult& result) {
  const Summary& summary = result.summary;
  const auto idle = static_cast<std::uint64_t>(std::ranges::count(result.miners.shards, 0U));
  return fmt::format("{} assigned; a miner's work in a round differed from its exact quota by at most {}{}",
                     plural(summary.work_total, "shard"), format_significant(summary.work_largest_deviation),
                     idle > 0 ? fmt::format("; {} never got work", plural(idle, "miner")) : "");
}

// Returns an empty text if weights and speeds agree.
std::string mismatch_text(const Summary& summary) {
  const double time_s = summary.metrics.at(protocol::MetricId{"mismatch_s"}.index()).value_or(0);
  if (time_s <= 0) return {};
  return fmt::format("an estimated {} more of computing, because shares of work and nominal speeds differ",
                     format_duration(time_s));
}

std::string vesting_text(const experiment::MoneyReport& money) {
  const auto pay = static_cast<double>(money.flows.paid - money.flows.fees);
  return fmt::format("{} of the pay is still locked", format_percent(static_cast<double>(money.ledger.vesting) / pay));
}

std::string traffic_text(const Summary& summary) {
  std::string text =
      fmt::format("{}, {}; {}", plural(summary.messages, "message"), format_bytes(summary.bytes),
                  summary.lost_messages == 0 ? "none lost" : format_count(summary.lost_messages) + " lost");
  if (summary.compute_utilisation)
    text += fmt::format("; miners computed {} of the time", format_percent(*summary.compute_utilisation));
  return text;
}

std::string tree_text(const experiment::TreeReport& tree) {
  double busiest = 0;
  for (const experiment::TreeLevelReport& level : tree.by_level)
    busiest = std::max({busiest, level.utilisation_to_children, level.utilisation_from_children});
  return fmt::format("{} on {}; the busiest one's link was used {} of the time", plural(tree.aggregators, "aggregator"),
                     plural(tree.levels, "level"), format_percent(busiest));
}

std::string target_text(const Summary& summary) {
  const auto& time_s = *summary.time_to_target_s;
  if (!time_s) return "no round had the wanted accuracy";
  return fmt::format("reached after {} and {} of messages", format_duration(*time_s),
                     format_bytes(static_cast<std::uint64_t>(summary.bytes_to_target.value().value())));
}

std::string faults_text(const experiment::FaultReport& faults) {
  return fmt::format("{} lost in {}, {} reassigned; {}, {}, {}", plural(faults.lost_shards, "shard"),
                     plural(faults.incomplete_rounds, "round"), format_count(faults.reassigned_shards),
                     plural(faults.late_messages, "late message"), plural(faults.retransmissions, "retransmission"),
                     plural(faults.duplicates, "duplicate"));
}

std::string quorum_text(const experiment::QuorumReport& quorum) {
  std::string text = fmt::format("{} of {} committed", format_count(quorum.committed),
                                 plural(quorum.committed + quorum.uncommitted + quorum.forged, "round"));
  if (quorum.latency_median_s) text += fmt::format(", in {} (median)", format_duration(*quorum.latency_median_s));
  text += fmt::format("; {}, {}; {} of the stake is Byzantine", plural(quorum.attempts, "proposal"),
                      plural(quorum.timeouts, "timeout"), format_percent(quorum.byzantine_stake_share));
  if (quorum.safety_violations > 0)
    text += fmt::format("; unsafe: honest validators committed different digests in {}",
                        plural(quorum.safety_violations, "round"));
  return text;
}

std::string verification_text(const experiment::VerificationReport& checks) {
  std::string text = fmt::format("{}: {} more work", checks.type, format_percent(checks.overhead));
  if (checks.caught_share)
    text +=
        fmt::format("; {} of {} detected", format_percent(*checks.caught_share), plural(checks.wrong, "wrong update"));
  if (checks.error_rate) text += fmt::format("; {} of the accepted work was wrong", format_percent(*checks.error_rate));
  if (checks.right_rejected > 0) text += fmt::format("; {} rejected", plural(checks.right_rejected, "correct update"));
  return text;
}

std::string split_text(const experiment::SplitGain& split) {
  std::string text = fmt::format("{} with {} identities per miner:", split.group, format_count(split.identities));
  const auto add = [&](std::string_view what, const std::optional<experiment::SplitGain::Gain>& gain) {
    if (!gain) return;
    text += fmt::format(" {} {:+.1f} %", what, 100 * gain->mean);
    if (gain->standard_error) text += fmt::format(" (± {:.1f})", 100 * *gain->standard_error);
  };
  add("work", split.work);
  add("aggregation weight", split.say);
  add("rewards", split.pay);
  return text + fmt::format(", compared with one identity, over {} of runs", plural(split.pairs, "pair"));
}

std::string delegation_text(const experiment::DelegationReport& delegation) {
  const auto tokens = [](incentive::Money money) { return format_significant(static_cast<double>(money) / 1e9); };
  std::string text = fmt::format("{} delegated {} tokens and earned {} after a commission of {}",
                                 plural(delegation.delegators, "delegator"), format_significant(delegation.stake),
                                 tokens(delegation.earned), tokens(delegation.commission));
  if (delegation.slashed > 0) text += fmt::format("; {} delegated tokens were slashed", tokens(delegation.slashed));
  return text;
}

}  // namespace

std::string dead_end(const Summary& summary) {
  if (summary.failure.empty()) return {};
  return fmt::format("ended after {} of {} rounds: {}", format_count(summary.rounds),
                     format_count(summary.rounds_configured), summary.failure);
}

std::string terminal_text(const Answer& answer) {
  Lines lines;
  lines.paragraph(answer.text);
  if (!answer.basis.empty()) {
    lines.title("");
    lines.paragraph(answer.basis);
  }
  return lines.take() + '\n';
}

std::string closing_summary(const RunResult& result, const std::filesystem::path& run_directory) {
  const Summary& summary = result.summary;
  Lines lines;
  if (!summary.description.empty()) lines.title(summary.description);
  lines.add("rounds", rounds_text(summary));
  if (summary.train_loss || summary.test_accuracy || summary.test_rmse)
    lines.add(summary.test_accuracy ? "accuracy" : "model", model_text(summary));
  if (summary.time_to_target_s) lines.add("target", target_text(summary));
  if (summary.aggregation != "none") lines.add("aggregation", summary.aggregation);
  if (summary.scores) lines.add("predictions", scores_text(*summary.scores));
  if (summary.joining) {
    std::string_view label = "joining";
    for (const std::string& line : joining_lines(*summary.joining)) lines.add(std::exchange(label, ""), line);
  }
  if (!summary.holders.empty() || summary.joining)
    lines.add("by miner", "see miners.csv and the page; a figure from a few dozen test rows says little");
  if (summary.rounds_without_update > 0) lines.add("no update", unchanged_rounds(summary));
  if (summary.attack) {
    lines.add("attackers", attack_text(summary));
    if (summary.attack->baselines.size() > 1) lines.add("compare", baselines_text(summary));
  }
  if (summary.privacy) {
    const auto add = [&](std::string_view label, const std::string& text) {
      if (!text.empty()) lines.add(label, text);
    };
    add("privacy", guarantee_text(*summary.privacy));
    add("protection", protection_text(summary));
    add("leakage", leakage_text(*summary.privacy));
    add("caution", "a simulator protects nobody: its noise follows from the seed, so this run's model is not private");
  }
  lines.add("work", work_text(result));
  if (const std::string mismatch = mismatch_text(summary); !mismatch.empty()) lines.add("mismatch", mismatch);
  lines.add("traffic", traffic_text(summary));
  if (summary.tree) lines.add("tree", tree_text(*summary.tree));
  if (summary.faults) lines.add("faults", faults_text(*summary.faults));
  if (summary.verification) lines.add("verification", verification_text(*summary.verification));
  for (const experiment::SplitGain& split : summary.splitting) lines.add("splitting", split_text(split));
  if (summary.consensus && summary.consensus->epochs > 0) lines.add("ratings", ratings_text(*summary.consensus));
  if (summary.quorum) lines.add("commits", quorum_text(*summary.quorum));
  lines.add("stake", holders_text(summary.stake));
  if (summary.rewards.nakamoto > 0) lines.add("rewards", holders_text(summary.rewards));
  if (const std::string pay = pay_for_work(summary.money); !pay.empty()) lines.add("pay", pay);
  if (summary.money.ledger.vesting > 0) lines.add("vesting", vesting_text(summary.money));
  if (const std::string lottery = pay_lottery(summary); !lottery.empty()) lines.add("warning", lottery);
  if (summary.delegation) lines.add("delegators", delegation_text(*summary.delegation));
  if (!summary.not_modelled.empty()) {
    std::string text;
    for (const std::string& item : summary.not_modelled) text += (text.empty() ? "" : "; ") + item;
    lines.add("not modelled", text);
  }
  lines.add("digest", fmt::format("{}, seed {}", summary.digest, summary.seed));
  if (!run_directory.empty()) lines.add("report", (run_directory / "report.html").string());
  return terminal_text(answer_of(result)) + lines.take();
}

}  // namespace stakemine::report
