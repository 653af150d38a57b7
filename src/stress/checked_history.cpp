// SPDX-License-Identifier: Apache-2.0
#include "stress/checked_history.hpp"

namespace stakemine::stress {

void CheckedHistory::assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) {
  rows_ += records.size();
  if (rows_ > kMostRows) return;
  for (const protocol::AssignmentRecord& record : records) records_.emplace_back(round, record);
}

void CheckedHistory::check(const experiment::ExperimentConfig& config, const experiment::RunResult& result,
                           Verdicts& verdicts, double time_factor) {
  if (rows_ > kMostRows || result.summary.interrupted || result.rounds.size() != result.summary.rounds) return;
  checker::RunTables tables;
  const auto time_s = [](VirtualTime time) { return time == kNever ? checker::kNoTime : seconds(time); };
  for (const auto& [round, record] : records_)
    tables.history.push_back({round, record.miner, record.shards.first, record.shards.count, time_s(record.sent),
                              time_s(record.began), time_s(record.done), time_s(record.arrived), time_s(record.ended),
                              static_cast<checker::Outcome>(record.outcome)});
  for (const protocol::RoundRecord& round : result.rounds) {
    tables.rounds.push_back(
        {round["virtual_time_s"].value_or(0) / time_factor, static_cast<std::uint64_t>(round["shards"].value_or(0)),
         static_cast<std::uint64_t>(round["lost_shards"].value_or(0)), round["commit_latency_s"].has_value()});
    if (const auto leader = round["leader"]) tables.rounds.back().leader = static_cast<std::uint32_t>(*leader);
    tables.rounds.back().bytes = round["bytes"].value_or(0);
  }
  const experiment::MinerTable& miners = result.miners;
  for (std::size_t miner = 0; miner < miners.size(); ++miner) {
    tables.miners.push_back({miners.compute_s[miner], static_cast<double>(miners.reward[miner])});
    if (!miners.stake_at_end.empty()) tables.miners.back().stake_at_end = miners.stake_at_end[miner];
  }
  if (result.summary.outcomes) tables.outcomes = result.summary.outcomes->shards;
  verdicts.checked(Invariant::round_laws, tables.rounds.size());
  verdicts.checked(Invariant::shards_counted_once, tables.rounds.size());
  for (const checker::Violation& violation : checker::check_rounds(config, tables).violations)
    verdicts.broken(violation.law == checker::Law::shards ? Invariant::shards_counted_once : Invariant::round_laws,
                    violation.text());
}

}  // namespace stakemine::stress
