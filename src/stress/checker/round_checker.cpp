// SPDX-License-Identifier: Apache-2.0
#include "stress/checker/round_checker.hpp"

#include "stakemine/core/assert.hpp"

#include "stress/checker/checked_run.hpp"

#include <fmt/core.h>

namespace stakemine::stress::checker {
namespace {

// The laws rely on these rules.
void check_form(const experiment::ExperimentConfig& config, const RunTables& tables, const LawCheck& law) {
  const auto miners = static_cast<double>(config.miner_count());
  law.expect_between(static_cast<double>(tables.miners.size()), miners, miners, "the table has all miners", {});
  for (const HistoryRow& row : tables.history) {
    law.expect(row.miner < tables.miners.size() && row.round >= 1 && row.round <= tables.rounds.size(),
               "a row names a miner and a finished round", row);
    law.expect(std::isfinite(row.departed_s() + row.ended_s) && !std::isnan(row.began_s + row.done_s + row.arrived_s),
               "an assignment was sent and has ended", row);
  }
  for (const RoundRow& round : tables.rounds)
    if (round.leader)
      law.expect_between(*round.leader + 1.0, 1, static_cast<double>(config.validator_count()),
                         "a leader is a validator", {});
}

}  // namespace

std::string_view law_name(Law law) {
  switch (law) {
    case Law::books:
      return "the books";
    case Law::cause:
      return "law 1 (cause)";
    case Law::capacity:
      return "law 2 (capacity)";
    case Law::outages:
      return "law 3 (outages)";
    case Law::waits:
      return "law 4 (waits)";
    case Law::shards:
      return "law 5 (shards)";
    case Law::blame:
      return "law 7 (blame)";
  }
  STAKEMINE_ASSERT(false, "all values of Law are handled");
}

std::string Violation::text() const {
  return fmt::format("{}{}{}: it is not true that {} ({})", law_name(law),
                     round ? fmt::format(", round {}", *round) : "", miner ? fmt::format(", miner {}", *miner) : "",
                     rule, figures);
}

CheckReport check_rounds(const experiment::ExperimentConfig& config, const RunTables& tables) {
  CheckReport report;
  check_form(config, tables, {report, Law::books});
  if (!report.violations.empty()) return report;
  report.first_round = tables.first_round;
  const CheckedRun run{config, tables};
  check_causes(run, {report, Law::cause});
  check_arrivals(run, {report, Law::cause});
  check_setups(run, {report, Law::cause});
  check_capacity(run, {report, Law::capacity});
  check_links(run, {report, Law::capacity});
  check_message_time(run, {report, Law::capacity});
  check_outages(run, {report, Law::outages});
  check_cuts(run, {report, Law::outages});
  check_held_results(run, {report, Law::outages});
  check_leaders(run, {report, Law::outages});
  check_waits(run, {report, Law::waits});
  check_heartbeats(run, {report, Law::waits});
  check_waits_for_sums(run, {report, Law::waits});
  check_votes(run, {report, Law::waits});
  check_shards(run, {report, Law::shards});
  check_blame(run, {report, Law::blame});
  check_books(run, {report, Law::books});
  check_paths(run, {report, Law::books});
  return report;
}

}  // namespace stakemine::stress::checker
