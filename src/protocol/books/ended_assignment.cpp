// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/ended_assignment.hpp"

#include "stakemine/protocol/link_delay.hpp"

#include "protocol/dispatch/shard_lengths.hpp"

namespace stakemine::protocol {

void EndedAssignment::enter(WorkBook& book, RoundState& round, std::span<const ShardRange> ranges) const {
  book.count_effort(record.miner, effort, share_done);
  if (record.outcome == WorkOutcome::down || record.outcome == WorkOutcome::lost)
    book.count_destroyed(share_done * effort.compute_s);
  AssignmentRecord of_range = record;
  for (const ShardRange shards : ranges) {
    of_range.shards = shards;
    book.enter(round, of_range);
  }
}

// If no request travels, a miner may begin before it is asked, so TimesAlone cannot be computed for it.
EndedAssignment AssignmentJudge::decide(const OpenAssignment& open, Wait wait, const UsualWork& usual) const {
  wait.times = open.times;
  const bool may_be_late =
      wait.arrived == kNever && (wait.otherwise == WorkOutcome::late || messages_.pass_aggregators);
  if (may_be_late && engine::requests_travel(messages_.travelling)) wait.alone = times_alone(wait.node, usual);
  const AssignmentRecord record = miners_.faults.judge(wait);
  return {record, open.effort, miners_.faults.share_done(record, open.effort.compute_s)};
}

TimesAlone AssignmentJudge::times_alone(MinerIndex miner, const UsualWork& usual) const {
  const Workload& workload = miners_.workload;
  const auto on_link = [&](const Population::LinkBytes& bytes) {
    return duration_from_seconds(miners_.population.latency_s[miner] +
                                 own_link_s(miners_.population, usual.tcp.value_or(messages_.tcp), miner, bytes));
  };
  const auto whole_model = static_cast<double>(workload.assignment_bytes({}));
  const double model = usual.model_bytes ? static_cast<double>(*usual.model_bytes) : whole_model;
  const double shards = static_cast<double>(bytes_at_mean_length(workload, usual.shards)) - whole_model;
  const AssignedWork work{.miner = miner,
                          .flops = usual.shards.count == 0 ? 0 : flops_at_mean_length(workload, miner, usual.shards),
                          .shards = usual.shards.count,
                          .share = usual.share,
                          .is_on_one_core = usual.is_on_one_core};
  const std::uint64_t response_bytes = messages_.are_receipts ? kReceiptBytes : workload.update_message_bytes();
  const Duration upload = on_link({.from_node = static_cast<double>(response_bytes)});
  return {.from = usual.from,
          .download = on_link({.to_node = model + shards}),
          .computing = duration_from_seconds(Miner{miners_, miner}.effort(work, usual.round).compute_s),
          .upload = engine::responses_travel(messages_.travelling) ? std::optional{upload} : std::nullopt};
}

}  // namespace stakemine::protocol
