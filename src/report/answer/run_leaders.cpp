// SPDX-License-Identifier: Apache-2.0
/// Makes the findings on validators that take turns as the coordinator.
#include "core/printable.hpp"
#include "report/answer/run_topics.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace stakemine::report {
namespace {

Clause forgeries_sentence(const JudgedRun& run, const experiment::QuorumReport& quorum) {
  if (quorum.forgeries_committed + quorum.forgeries_rejected == 0) return {};
  return say("{} passed the vote, and checks stopped {}.", run.count("quorum/forgeries_committed", "forged aggregate"),
             run.at("quorum/forgeries_rejected"));
}

Clause leaders_cost_sentence(const JudgedRun& run, const experiment::LeaderReport& leaders) {
  std::vector<Clause> costs{say("{} of the run's {}", run.at("quorum/leaders/extra_s"), run.at("virtual_time_s")),
                            say("{} of traffic", run.at("quorum/leaders/extra_bytes"))};
  if (leaders.check_cost > 0) costs.push_back(say("{} tokens for checks", run.at("quorum/leaders/check_cost")));
  return say("Compared with a trusted coordinator, rotating leaders cost {}.", list_clauses(costs, "and"));
}

Clause censorship_sentence(const JudgedRun& run, const experiment::LeaderReport& leaders) {
  if (leaders.censored.empty()) return {};
  const auto worst = std::ranges::max_element(leaders.censored, {}, &experiment::CensoredReport::shards);
  const std::string path = fmt::format("quorum/leaders/censored/{}/", worst - leaders.censored.begin());
  return say(R"(Leaders censored {}, which count as late; validator {} dropped {} of "{}".)",
             run.count("quorum/leaders/censored_shards", "shard"), run.at(path + "leader"), run.at(path + "shards"),
             printable(worst->group));
}

}  // namespace

void find_leaders(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const auto& quorum = run.summary.quorum;
  if (!quorum || !quorum->has_leaders) return;
  findings.add("leaders", quorum->forgeries_committed > 0 ? warning : answer, forgeries_sentence(run, *quorum));
  findings.add("leaders", answer, leaders_cost_sentence(run, quorum->leaders));
  findings.add("leaders", answer, censorship_sentence(run, quorum->leaders));
  if (quorum->forgeries_committed + quorum->forgeries_rejected == 0)
    findings.add("leaders", basis, "No forged aggregate passed.");
  findings.add("leaders", line,
               say("{}, {}, {}; votes pass an honest relay", run.count("quorum/leaders/void_rounds", "void round"),
                   run.count("quorum/leaders/timeouts", "timeout"), run.count("quorum/leaders/checks", "check")));
}

}  // namespace stakemine::report
