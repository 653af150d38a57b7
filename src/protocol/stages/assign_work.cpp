// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/assign_work.hpp"

#include "stakemine/core/error.hpp"

#include "protocol/redundancy.hpp"
#include "protocol/run_outcome.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> AssignWork::begin(RoundState& round, engine::Context& context) {
  Assigner& assigner = parts_.assigner;
  intermittent_.draw(round);
  if (!round.paused_attackers.empty()) parts_.workload.pause_attackers(round.paused_attackers);
  parts_.presence.assign({.draw = round.number,
                          .now = context.now(),
                          .reputations = parts_.reputations_for(AppliesTo::allocation),
                          .runner = runner_of(context),
                          .scores = parts_.reputation_scores()},
                         round.plan, round.assignments);
  if (round.plan.size() == 0) round.why_no_update = "no miner was drawn";
  if (round.plan.size() == 0 && !parts_.presence.somebody_is_admitted()) {
    round.why_no_update = "all miners are in jail";
  } else if (const Attendance& attendance = parts_.presence.attendance(); attendance.all_have_left) {
    round.why_no_update = "no miner is present";
    if (attendance.first_return != kNever && context.now() < parts_.faults.leader_fails())
      return Request{.timeout = attendance.first_return - context.now(), .waits_for = WaitKind::queue};
    round.plan.clear();
    round.assignments.restart(0);
    if (attendance.first_return == kNever && !parts_.setup.protocol.deadline_s) {  // No time would pass any more.
      round.failure = "no miner can work: all have left, and none comes back";
      if (round.finished == 0) throw RunError(round.failure);
      round.ends_run = true;
    }
  }
  round.record.metrics.set(kShards, assigner.assigned_shards());
  round.record.metrics.set(kParticipants, round.plan.size());
  if (!parts_.workload.matches_speeds() && parts_.workload.shards_of_miners().empty() && round.plan.size() > 0)
    record_imbalance(round);
  if (parts_.setup.protocol.replication.copies > 1 && !parts_.setup.protocol.dispatch) add_copies(round, context.now());
  if (!parts_.setup.protocol.dispatch) parts_.extra_work.cut_into_pieces(round);
  round.updates.resize(round.plan.size());
  parts_.workload.begin_round(round.number, round.plan);
  return std::nullopt;
}

// If there are fewer participants than copies, idle miners help, and each of all these computes every range.
void AssignWork::add_copies(RoundState& round, VirtualTime now) {
  const std::size_t copies = parts_.setup.protocol.replication.copies, participants = round.plan.size();
  const std::uint64_t tie_seed = parts_.tie_seed(RunParts::Tie::stake, round.number);
  std::vector<MinerIndex> miners;
  if (participants > 0 && participants < copies) miners = parts_.presence.idle_miners(round.plan.miner, now, tie_seed);
  if (participants > 0 && participants + miners.size() < copies) ++parts_.tally.shortfalls().missing_copies;
  if (miners.empty())
    return replicate(copies, parts_.population, parts_.workload, parts_.assigner, round.plan, round.assignments, tie_seed);
  const WorkPlan once = std::exchange(round.plan, {});
  miners.resize(std::min(miners.size(), copies - participants));
  miners.insert(miners.end(), once.miner.begin(), once.miner.end());
  std::ranges::sort(miners);
  round.assignments.restart(0);
  for (const MinerIndex miner : miners) {
    std::uint64_t bytes = 0;
    for (const ShardRange shards : once.shards) {
      round.plan.add(miner, shards, parts_.assigner.weight_of(miner, shards));
      bytes += parts_.workload.assignment_bytes(shards);
    }
    round.assignments.add(miner, bytes);
  }
  round.assignments.updates_each = participants;
  round.record.metrics.set(kParticipants, miners.size());
}

void AssignWork::record_imbalance(RoundState& round) {
  static const MetricId kMismatchS{"mismatch_s"}, kRoundingS{"rounding_s"};
  const auto changed = parts_.presence.changed_weights();
  if (const std::uint64_t version = parts_.payroll.stake_version(); changed.empty() && usual_.stake_version != version)
    usual_ = {version, exact_shares(parts_.population, parts_.assigner.weights())};
  const ImbalanceTimes lost = imbalance_of(parts_.population, parts_.workload, round.plan,
                                           changed.empty() ? usual_.shares : exact_shares(parts_.population, changed));
  round.record.metrics.set(kMismatchS, lost.mismatch_s);
  round.record.metrics.set(kRoundingS, lost.rounding_s);
}

void AssignWork::serialize(Archive& archive) {
  if (parts_.speeds) archive(*parts_.speeds);
  if (parts_.scheduler) archive(*parts_.scheduler);
}

void AssignWork::report(const RoundState& round, RunOutcome& outcome) const {
  outcome.quota.reserve(parts_.population.size());
  for (MinerIndex miner = 0; miner < parts_.population.size(); ++miner)
    outcome.quota.push_back(parts_.assigner.quota(miner, round.finished));
  outcome.largest_deviation = parts_.assigner.largest_deviation();
}

}  // namespace stakemine::protocol
