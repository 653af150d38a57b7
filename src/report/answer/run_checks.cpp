// SPDX-License-Identifier: Apache-2.0
/// Makes the findings on the verification of updates and on the votes of validators.
#include "report/answer/run_topics.hpp"

namespace stakemine::report {
namespace {

// Whether updates arrived, and all were dropped without a copy or an audit. "overlap" needs neither.
bool lacks_copies(const JudgedRun& run, const experiment::VerificationReport& checks) {
  const protocol::RoundTotals& totals = run.result.totals;
  return checks.type != "overlap" && totals["results"].count() > 0 && totals["checked_shards"].rounds > 0 &&
         totals["checked_shards"].count() == 0 && totals["accepted_results"].count() == 0;
}

Clause verification_sentence(const JudgedRun& run, const experiment::VerificationReport& checks) {
  if (lacks_copies(run, checks))
    return "Verification dropped all updates unchecked, because it got nothing to compare them with.";
  if (!checks.caught_share) return {};
  return say("Verification detects {} of {}{}.", run.at("verification/caught_share"),
             run.count("verification/wrong", "wrong update"),
             checks.overhead > 0 ? say(", for {} more work", run.at("verification/overhead")) : "");
}

Clause verification_line(const JudgedRun& run, const experiment::VerificationReport& checks) {
  Clause line = say("{}: {} more work", checks.type, run.at("verification/overhead"));
  if (checks.caught_share && !lacks_copies(run, checks))
    line += say("; {} of {} detected", run.at("verification/caught_share"),
                run.count("verification/wrong", "wrong update"));
  if (checks.error_rate && checks.wrong > 0)
    line += say("; {} of the accepted work was wrong", run.at("verification/error_rate"));
  if (checks.right_rejected > 0)
    line += say("; {} rejected", run.count("verification/right_rejected", "correct update"));
  return line;
}

Clause commits_sentence(const JudgedRun& run, const experiment::QuorumReport& quorum) {
  return say("Validators commit {} of {}{}.", run.at("quorum/committed"), run.count("rounds", "round"),
             quorum.latency_median_s ? say(", in {} (median)", run.at("quorum/latency_median_s")) : "");
}

bool mostly_fails(const experiment::QuorumReport& quorum) {
  return quorum.uncommitted > quorum.committed + quorum.forged;
}

}  // namespace

void find_failed_votes(const JudgedRun& run, Findings& findings) {
  const auto& quorum = run.summary.quorum;
  if (!quorum || !mostly_fails(*quorum)) return;
  findings.add("commits", FindingRank::answer, commits_sentence(run, *quorum));
  if (quorum->timeouts >= quorum->uncommitted)
    findings.add("commits", FindingRank::answer,
                 say("In {}, too few votes arrived before the timeout.", run.count("quorum/timeouts", "phase")));
}

void find_checks(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  if (const auto& checks = run.summary.verification) {
    findings.add("verification", answer, verification_sentence(run, *checks));
    if (constexpr std::uint64_t kOneIn = 10; kOneIn * checks->right_rejected > checks->results)
      findings.add("verification", warning,
                   say("Verification rejects {}.", run.count("verification/right_rejected", "correct update")));
    findings.add("verification", line, verification_line(run, *checks));
  }
  const auto& quorum = run.summary.quorum;
  if (!quorum) return;
  if (quorum->safety_violations > 0)
    findings.add("commits", warning,
                 say("The votes are unsafe: honest validators committed different digests in {}.",
                     run.count("quorum/safety_violations", "round")));
  if (quorum->forged > 0)
    findings.add("commits", warning,
                 say("Validators committed a forged aggregate in {}.", run.count("quorum/forged", "round")));
  if (!mostly_fails(*quorum)) findings.add("commits", answer, commits_sentence(run, *quorum));
  findings.add("commits", line,
               say("{}, {}; {} of the stake is Byzantine", run.count("quorum/attempts", "proposal"),
                   run.count("quorum/timeouts", "timeout"), run.at("quorum/byzantine_stake_share")));
}

}  // namespace stakemine::report
