// SPDX-License-Identifier: Apache-2.0
#include "stress/checked_history.hpp"

namespace stakemine::stress {
namespace {

checker::PathRow path_row(const protocol::RoundWaits& waits) {
  using enum protocol::WaitKind;
  const auto of = [&](protocol::WaitKind kind) { return waits[kind].time_s; };
  return {waits.miner, waits.shards,    of(queue),   of(download),    of(compute), of(paused),
          of(upload),  of(shared_link), of(timeout), of(coordinator), of(votes)};
}

}  // namespace

void CheckedHistory::assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) {
  rows_ += records.size();
  latest_round_ = round;
  if (is_long() && !check_so_far_) return;
  for (const protocol::AssignmentRecord& record : records) records_.emplace_back(round, record);
}

void CheckedHistory::follow(const experiment::ExperimentConfig& config, experiment::SimulateOptions& run,
                            Verdicts& verdicts, double time_factor) {
  run.history = this;
  if (!can_follow(config)) return;
  run.observers.push_back(this);
  check_so_far_ = [this, &config, &verdicts, time_factor] { check(config, so_far_, verdicts, time_factor); };
}

// The rows of the last checked round stay, because the rules of the next one may look back at them.
void CheckedHistory::round_finished(const protocol::RoundRecord& record) {
  so_far_.rounds.push_back(record);
  so_far_.summary.rounds = record.round;
  if (records_.size() <= kMostRows) return;
  check_so_far_();
  std::erase_if(records_, [&](const auto& entry) { return entry.first < record.round; });
}

void CheckedHistory::check(const experiment::ExperimentConfig& config, const experiment::RunResult& result,
                           Verdicts& verdicts, double time_factor) {
  if ((is_long() && !check_so_far_) || result.summary.interrupted || result.rounds.size() != result.summary.rounds)
    return;
  checker::RunTables tables;
  if (is_long()) tables.first_round = checked_rounds_ + 1;
  const auto time_s = [](VirtualTime time) { return time == kNever ? checker::kNoTime : seconds(time); };
  for (const auto& [round, record] : records_)
    tables.history.push_back({round, record.miner, record.shards.first, record.shards.count, time_s(record.sent),
                              time_s(record.began), time_s(record.done), time_s(record.arrived), time_s(record.ended),
                              static_cast<checker::Outcome>(record.outcome), seconds(record.setup_wait)});
  for (const protocol::RoundRecord& round : result.rounds) {
    tables.rounds.push_back(
        {round["virtual_time_s"].value_or(0) / time_factor, static_cast<std::uint64_t>(round["shards"].value_or(0)),
         static_cast<std::uint64_t>(round["lost_shards"].value_or(0)), round["commit_latency_s"].has_value()});
    if (const auto leader = round["leader"]) tables.rounds.back().leader = static_cast<std::uint32_t>(*leader);
    tables.rounds.back().bytes = round["bytes"].value_or(0);
    tables.paths.push_back(path_row(round.waits));
  }
  const experiment::MinerTable& miners = result.miners;
  for (std::size_t miner = 0; miner < miners.size(); ++miner) {
    tables.miners.push_back({miners.compute_s[miner], static_cast<double>(miners.reward[miner])});
    if (!miners.stake_at_end.empty()) tables.miners.back().stake_at_end = miners.stake_at_end[miner];
  }
  if (result.summary.outcomes) tables.outcomes = result.summary.outcomes->shards;
  if (is_long()) tables.miners.resize(config.miner_count());
  const Round new_rounds = tables.rounds.size() - std::exchange(checked_rounds_, tables.rounds.size());
  verdicts.checked(Invariant::round_laws, new_rounds);
  verdicts.checked(Invariant::shards_counted_once, new_rounds);
  for (const checker::Violation& violation : checker::check_rounds(config, tables).violations)
    verdicts.broken(violation.law == checker::Law::shards ? Invariant::shards_counted_once : Invariant::round_laws,
                    violation.text());
}

}  // namespace stakemine::stress
