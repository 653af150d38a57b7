// SPDX-License-Identifier: Apache-2.0
/// How long a round takes, and what its messages and faults cost.
#include "stakemine/report/wording.hpp"

#include "report/answer/run_topics.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

Clause time_of_a_round(const JudgedRun& run) {
  constexpr double kNotablyLonger = 1.2;
  const experiment::Summary& summary = run.summary;
  Clause sentence = say("A round takes {}{} for {}", run.at("round_s"), summary.clock == "wall" ? " of real time" : "",
                        run.count("miners", "miner"));
  if (!run.has_slow_round() && summary.longest_round_s > kNotablyLonger * experiment::round_s(summary).value_or(0))
    sentence += say(" (the longest: {})", run.at("longest_round_s"));
  sentence += run.loss();
  if (run.buffer() > 0) sentence += say("; it is asynchronous and has {}", plural(run.buffer(), "update"));
  return sentence += ".";
}

Clause traffic_line(const JudgedRun& run) {
  const experiment::Summary& summary = run.summary;
  Clause line = say("{}, {}; {} lost", run.count("messages", "message"), run.at("bytes"),
                    summary.lost_messages == 0 ? "none" : run.at("lost_messages"));
  if (summary.compute_utilisation && (run.has_model() || run.is_about_pay()))  // Otherwise the answer has it.
    line += say("; miners computed {} of the time", run.at("compute_utilisation"));
  return line;
}

Clause tree_line(const JudgedRun& run, const experiment::TreeReport& tree) {
  double most = 0;
  Clause busiest = format_percent(0);
  for (std::size_t level = 0; level < tree.by_level.size(); ++level) {
    const double down = tree.by_level[level].utilisation_to_children,
                 up = tree.by_level[level].utilisation_from_children;
    if (std::max(down, up) <= most) continue;
    most = std::max(down, up);
    busiest = run.at(fmt::format("tree/by_level/{}/utilisation_{}_children", level, down > up ? "to" : "from"));
  }
  return say("{} on {}; the busiest one's link was used {} of the time", run.count("tree/aggregators", "aggregator"),
             run.count("tree/levels", "level"), busiest);
}

Clause faults_line(const JudgedRun& run, const experiment::FaultReport& faults) {
  std::vector<Clause> parts;
  if (faults.lost_shards > 0)
    parts.push_back(
        say("{} lost in {}", run.count("faults/lost_shards", "shard"), run.count("faults/incomplete_rounds", "round")));
  if (faults.reassigned_shards > 0)
    parts.push_back(say("{} reassigned", run.count("faults/reassigned_shards", "shard")));
  if (faults.late_messages > 0) parts.push_back(run.count("faults/late_messages", "late message"));
  if (faults.retransmissions > 0) parts.push_back(run.count("faults/retransmissions", "retransmission"));
  if (faults.duplicates > 0) parts.push_back(run.count("faults/duplicates", "duplicate"));
  return join_clauses(parts, "; ");
}

// The outcomes other than `counted`, beginning with the main cause of a loss.
Clause losses_line(const JudgedRun& run, const protocol::OutcomeShards& outcomes) {
  using enum protocol::WorkOutcome;
  const auto leaders = run.summary.quorum ? run.summary.quorum->leaders : experiment::LeaderReport{};
  std::string_view why_late =
      leaders.censored_shards > 0 ? "got censored or missed a time limit" : "missed a time limit";
  // An asynchronous run sends overdue work again, but not work that was too old.
  const std::uint64_t overdue = run.result.totals["reassigned_shards"].count();
  if (run.buffer() > 0 && outcomes[late] + outcomes[down] + outcomes[lost] > overdue &&
      run.result.totals["late_messages"].count() > 0)
    why_late = overdue > 0 ? "missed a time limit or exceeded max_staleness" : "exceeded max_staleness";
  std::vector<std::pair<protocol::WorkOutcome, std::string_view>> causes{
      {late, why_late},
      {down, "had a miner that crashed or left"},
      {lost, leaders.void_rounds > 0 ? "got lost in a void round or on the way"
                                     : "got lost in a message or an exchange that failed"},
      {rejected, "failed a check, lacked a majority or had a miner in jail"}};
  // Work that is not needed is a loss only under a quorum. Then the other causes do not explain all lost shards.
  const std::uint64_t lost_shards = run.result.totals["lost_shards"].count();
  if (lost_shards == 0) return {};
  const bool has_other_cause = lost_shards > outcomes[late] + outcomes[down] + outcomes[lost] + outcomes[rejected];
  if (has_other_cause && !run.summary.dispatch)
    causes.emplace_back(not_needed, "came after the round had enough updates");
  std::ranges::stable_sort(causes, std::greater{}, [&](const auto& cause) { return outcomes[cause.first]; });
  std::vector<Clause> parts;
  for (const auto& [outcome, words] : causes) {
    const std::string_view name = protocol::kWorkOutcomeNames.at(static_cast<std::size_t>(outcome));
    if (outcomes[outcome] > 0)
      parts.push_back(say("{} {}", run.count(fmt::format("outcomes/{}", name), "shard"), words));
  }
  if (has_other_cause && run.summary.dispatch)
    parts.emplace_back("others were not needed for a quorum, or were never sent because no miner was left");
  return join_clauses(parts, "; ");
}

// A model's headline has the time only if faults have touched the run.
Clause cost_of_faults(const JudgedRun& run) {
  const experiment::Summary& summary = run.summary;
  if (!run.judgement.is_usable() || !summary.faults) return {};
  return summary.faults->reassigned_shards > 0 || !run.loss().empty() ? time_of_a_round(run) : "";
}

}  // namespace

void find_round_time(const JudgedRun& run, Findings& findings) {
  if (run.has_model() || run.judgement.outcome == experiment::Outcome::no_updates) return;
  findings.add("time", FindingRank::answer, time_of_a_round(run));
}

void find_traffic(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const experiment::Summary& summary = run.summary;
  if (run.has_model()) findings.add("time", answer, cost_of_faults(run));
  findings.add("traffic", run.is_about_time() || summary.lost_messages > 0 ? line : detail, traffic_line(run));
  if (!run.has_model() && summary.speed_up > 0.0)
    findings.add("speed-up", detail, say("{}, over one miner of median speed that never waits", run.at("speed_up")));
  if (summary.tree) findings.add("tree", line, tree_line(run, *summary.tree));
  if (summary.faults) findings.add("faults", line, faults_line(run, *summary.faults));
  if (summary.outcomes) findings.add("losses", line, losses_line(run, *summary.outcomes));
}

}  // namespace stakemine::report
