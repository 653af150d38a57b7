// SPDX-License-Identifier: Apache-2.0
// Says whether the result of a user's own work is complete, and on what its simulated times rest.
#include "stakemine/config/units.hpp"

#include "report/answer/run_topics.hpp"

#include <string>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

Clause missing_of_own_work(const JudgedRun& run, const tasks::OwnWorkReport& work) {
  return say("The result is incomplete: {} {} missing in {} of {}, first in round {}.",
             run.count("own_work/missing_shards", "shard"), work.missing_shards == 1 ? "is" : "are",
             run.at("own_work/incomplete_rounds"), run.count("rounds", "round"),
             run.at("own_work/first_incomplete_round"));
}

Clause work_of_a_shard(const JudgedRun& run, const tasks::OwnWorkReport& work) {
  const auto text = [](double flop) {
    return config::format_quantity(std::stod(fmt::format("{:.3g}", flop)), config::Dimension::work);
  };
  if (work.measured_shard_work_flop)
    return say(R"(A shard took {} as measured here. To simulate that, set /task/shard_work to "{}".)",
               run.at("own_work/measured_shard_s"),
               run.at("own_work/measured_shard_work_flop", text(*work.measured_shard_work_flop)));
  if (!work.shard_work_is_assumed) return {};
  return say("The work of a shard is assumed to be {}. Set /task/shard_work; a run with `--clock wall` measures it.",
             run.at("own_work/shard_work_flop", text(work.shard_work_flop)));
}

}  // namespace

void find_own_work(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  if (!run.summary.own_work) return;
  const tasks::OwnWorkReport& work = *run.summary.own_work;
  if (work.missing_shards > 0) {
    findings.add("own work", answer, missing_of_own_work(run, work));
  } else if (run.judgement.outcome == experiment::Outcome::completed && run.summary.rounds_without_update == 0) {
    findings.add("own work", answer,
                 say("The result is complete: each round merged its {}.", run.count("own_work/shards", "shard")));
  }
  if (work.empty_shards > 0)
    findings.add(
        "own work", answer,
        say("For {} of them, the empty result of a free rider was accepted.", run.at("own_work/empty_shards")));
  findings.add("own work", basis, work_of_a_shard(run, work));
}

}  // namespace stakemine::report
