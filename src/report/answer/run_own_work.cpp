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

// Whether a time is a notable part of a round.
bool matters_in_round(const JudgedRun& run, const std::optional<double>& time_s, double least_share) {
  constexpr double kLeast_s = 1e-3;
  const double round_s = run.summary.virtual_time_s / static_cast<double>(run.summary.rounds);
  return time_s && *time_s >= kLeast_s && *time_s >= least_share * round_s;
}

// Why one number for the work of a shard would mislead; empty if it would not.
Clause need_for_profile(const JudgedRun& run, const tasks::OwnWorkReport& work) {
  constexpr double kShareOfImbalance = 0.25, kShareOfMerging = 0.1;
  if (!work.measured_shard_s || work.has_costs) return {};
  std::vector<Clause> reasons;
  if (matters_in_round(run, work.measured_imbalance_s, kShareOfImbalance))
    reasons.push_back(
        say("the shards differ much, which delayed a round by {}", run.at("own_work/measured_imbalance_s")));
  if (matters_in_round(run, work.merge_s, kShareOfMerging))
    reasons.push_back(say("merging and applying took {} of each round", run.at("own_work/merge_s")));
  if (reasons.empty()) return {};
  return say("To simulate this work, measure it with `profile`: {}.", list_clauses(reasons, "and"));
}

Clause work_of_a_shard(const JudgedRun& run, const tasks::OwnWorkReport& work) {
  const auto text = [](double flop) {
    return config::format_quantity(std::stod(fmt::format("{:.3g}", flop)), config::Dimension::work);
  };
  if (work.measured_shard_work_flop) {
    Clause measured = say("A shard took {} as measured here.", run.at("own_work/measured_shard_s"));
    if (work.has_costs || !need_for_profile(run, work).empty()) return measured;
    return say(R"({} To simulate that, set /task/shard_work to "{}".)", measured,
               run.at("own_work/measured_shard_work_flop", text(*work.measured_shard_work_flop)));
  }
  if (work.has_costs && work.merge_s)
    return say("The times of your work are those of its profile. Merging and applying take {} of each round.",
               run.at("own_work/merge_s"));
  if (!work.shard_work_is_assumed) return {};
  return say("A shard counts as {}.", run.at("own_work/shard_work_flop", text(work.shard_work_flop)));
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
  findings.add("own work", warning, need_for_profile(run, work));
  findings.add("own work", basis, work_of_a_shard(run, work));
}

}  // namespace stakemine::report
