// SPDX-License-Identifier: Apache-2.0
#include "stress/checked_history.hpp"

namespace stakemine::stress {

void CheckedHistory::assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) {
  rows_ += records.size();
  if (rows_ > kMostRows) return;
  const auto time_s = [](VirtualTime time) { return time == kNever ? checker::kNoTime : seconds(time); };
  for (const protocol::AssignmentRecord& record : records)
    tables_.history.push_back({round, record.miner, record.shards.first, record.shards.count, time_s(record.sent),
                               time_s(record.began), time_s(record.done), time_s(record.arrived), time_s(record.ended),
                               static_cast<checker::Outcome>(record.outcome)});
}

void CheckedHistory::check(const experiment::ExperimentConfig& config, const experiment::RunResult& result,
                           Verdicts& verdicts) {
  if (rows_ > kMostRows || result.summary.interrupted || result.rounds.size() != result.summary.rounds) return;
  for (const protocol::RoundRecord& round : result.rounds)
    tables_.rounds.push_back({round["virtual_time_s"].value_or(0),
                              static_cast<std::uint64_t>(round["shards"].value_or(0)),
                              static_cast<std::uint64_t>(round["lost_shards"].value_or(0))});
  const experiment::MinerTable& miners = result.miners;
  for (std::size_t miner = 0; miner < miners.size(); ++miner) {
    tables_.miners.push_back({miners.compute_s[miner], static_cast<double>(miners.reward[miner])});
    if (!miners.stake_at_end.empty()) tables_.miners.back().stake_at_end = miners.stake_at_end[miner];
  }
  if (result.summary.outcomes) tables_.outcomes = result.summary.outcomes->shards;
  verdicts.checked(Invariant::books_agree);
  for (const checker::Violation& violation : checker::check_rounds(config, tables_).violations)
    verdicts.broken(violation.law == checker::Law::shards ? Invariant::shards_counted_once : Invariant::books_agree,
                    violation.text());
}

}  // namespace stakemine::stress
