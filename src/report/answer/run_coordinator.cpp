// SPDX-License-Identifier: Apache-2.0
/// How busy the coordinator is, and what handing out chunks does to work and pay.
#include "report/answer/run_topics.hpp"

namespace stakemine::report {
namespace {

Clause price_of_dispatch(const JudgedRun& run, const experiment::DispatchReport& dispatch) {
  if (!dispatch.work_moved) return {};
  if (dispatch.work_moved == 0 && dispatch.pay_moved == 0) return "Work and pay are in proportion to stake.";
  // Too few shards for the miners, or another weighting, can move much more work than stealing does.
  const double stolen = static_cast<double>(dispatch.stolen_shards) / static_cast<double>(run.summary.work_total);
  // The number of stolen shards does not tell their work if their lengths differ.
  if (run.summary.lengths && dispatch.stolen_shards == 0)
    return say("The shards differ in length, and {} of the work goes to other miners than by stake.",
               run.at("dispatch/work_moved"));
  if (!run.summary.lengths && 2 * stolen < *dispatch.work_moved)
    return say("The division of the shards, more than `dispatch`, gives {} of the work to other miners than by stake.",
               run.at("dispatch/work_moved"));
  return say("With `dispatch`, {} of the work {} to other miners than by stake.", run.at("dispatch/work_moved"),
             dispatch.pay_moved ? say("and {} of the pay go", run.at("dispatch/pay_moved")) : "goes");
}

Clause chunks_line(const JudgedRun& run, const experiment::DispatchReport& dispatch) {
  Clause line = say("{}; {} taken beyond a miner's own share", run.count("dispatch/chunks", "chunk"),
                    run.count("dispatch/stolen_shards", "shard"));
  if (dispatch.backup_shards > 0) line += say("; {} sent as backups", run.count("dispatch/backup_shards", "shard"));
  return line;
}

}  // namespace

void find_coordinator(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const experiment::Summary& summary = run.summary;
  if (summary.coordinator && summary.coordinator->utilisation > 0)
    findings.add("coordinator", line, say("busy with messages {} of the time", run.at("coordinator/utilisation")));
  if (!summary.dispatch) return;
  if (run.judgement.is_usable()) findings.add("dispatch", answer, price_of_dispatch(run, *summary.dispatch));
  findings.add("dispatch", line, chunks_line(run, *summary.dispatch));
}

}  // namespace stakemine::report
