// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/ended_assignment.hpp"

#include "protocol/dispatch/shard_lengths.hpp"
#include "protocol/link_delay.hpp"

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

EndedAssignment AssignmentJudge::decide(const OpenAssignment& open, Wait wait, const UsualWork& usual) const {
  wait.times = open.times;
  const bool is_missing = wait.arrived == kNever;
  const bool is_past_deadline = wait.otherwise == WorkOutcome::late;
  // A response may also be late before the coordinator's deadline, because aggregators have deadlines of their own.
  const bool may_be_late = is_missing && (is_past_deadline || messages_.pass_aggregators);
  // A late miner may be excused by the times that it would have needed with its link to itself. They are unknown if no
  // request travels, because the miner may then begin before it is asked.
  if (may_be_late && engine::requests_travel(messages_.travelling)) wait.alone = times_alone(wait.node, usual);
  const AssignmentRecord record = miners_.faults.judge(wait);
  return {record, open.effort, miners_.faults.share_done(record, open.effort.compute_s)};
}

TimesAlone AssignmentJudge::times_alone(MinerIndex miner, const UsualWork& usual) const {
  const Workload& workload = miners_.workload;
  const auto transfer_time = [&](const Population::LinkBytes& bytes) {
    const double link_s = own_link_s(miners_.population, usual.tcp.value_or(messages_.tcp), miner, bytes);
    return duration_from_seconds(miners_.population.latency_s[miner] + link_s);
  };
  // Find the size and the work of the usual assignment. An assignment without shards has only the model.
  const auto whole_model_bytes = static_cast<double>(workload.assignment_bytes({}));
  const double model_bytes = usual.model_bytes ? static_cast<double>(*usual.model_bytes) : whole_model_bytes;
  const double shard_bytes = static_cast<double>(bytes_at_mean_length(workload, usual.shards)) - whole_model_bytes;
  const double flops = usual.shards.count == 0 ? 0 : flops_at_mean_length(workload, miner, usual.shards);
  const AssignedWork work{.miner = miner,
                          .flops = flops,
                          .shards = usual.shards.count,
                          .share = usual.share,
                          .is_on_one_core = usual.is_on_one_core};
  const std::uint64_t response_bytes = messages_.are_receipts ? kReceiptBytes : workload.update_message_bytes();
  const Duration upload = transfer_time({.from_node = static_cast<double>(response_bytes)});
  const Duration download = transfer_time({.to_node = model_bytes + shard_bytes});
  const double compute_s = Miner{miners_, miner}.effort(work, usual.round).compute_s;
  TimesAlone times{.from = usual.from, .download = download, .computing = duration_from_seconds(compute_s)};
  if (engine::responses_travel(messages_.travelling)) times.upload = upload;
  return times;
}

}  // namespace stakemine::protocol
