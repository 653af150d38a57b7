// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/open_assignment.hpp"

#include "stakemine/protocol/link_delay.hpp"

#include "protocol/dispatch/shard_lengths.hpp"
#include "protocol/work_exchange.hpp"

namespace stakemine::protocol {
namespace {

TimesAlone times_alone(const WorkExchange& exchange, MinerIndex miner, const UsualWork& usual) {
  const WorkExchange::Setup& setup = exchange.setup();
  const Workload& workload = *setup.workload;
  const auto on_link = [&](const Population::LinkBytes& bytes) {
    return duration_from_seconds(setup.population->latency_s[miner] +
                                 own_link_s(*setup.population, usual.tcp.value_or(setup.tcp), miner, bytes));
  };
  const auto whole_model = static_cast<double>(workload.assignment_bytes({}));
  const double model = usual.model_bytes ? static_cast<double>(*usual.model_bytes) : whole_model;
  const double shards = static_cast<double>(bytes_at_mean_length(workload, usual.shards)) - whole_model;
  const AssignedWork work{.miner = miner,
                          .flops = usual.shards.count == 0 ? 0 : flops_at_mean_length(workload, miner, usual.shards),
                          .shards = usual.shards.count,
                          .share = usual.share,
                          .is_on_one_core = usual.is_on_one_core};
  const std::uint64_t response_bytes = setup.accumulates ? kReceiptBytes : workload.update_message_bytes();
  const Duration upload = on_link({.from_node = static_cast<double>(response_bytes)});
  return {.from = usual.from,
          .download = on_link({.to_node = model + shards}),
          .computing = duration_from_seconds(exchange.effort_of(work, usual.round).compute_s),
          .upload = engine::responses_travel(setup.travelling) ? std::optional{upload} : std::nullopt};
}

}  // namespace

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

void OpenAssignment::serve(const WorkExchange& exchange, const AssignedWork& work, Round round, const Start& start) {
  effort = exchange.effort_of(work, round);
  times = exchange.setup().faults->work(work.miner, start.sent, start.begins, duration_from_seconds(effort.compute_s));
}

// If no request travels, a miner may begin before it is asked, so TimesAlone cannot be computed for it.
EndedAssignment OpenAssignment::judge(const WorkExchange& exchange, Wait wait, const UsualWork& usual) const {
  const WorkExchange::Setup& setup = exchange.setup();
  wait.times = times;
  const bool may_be_late = wait.arrived == kNever && (wait.otherwise == WorkOutcome::late || setup.tree != nullptr);
  if (may_be_late && engine::requests_travel(setup.travelling)) wait.alone = times_alone(exchange, wait.node, usual);
  const AssignmentRecord record = setup.faults->judge(wait);
  return {record, effort, setup.faults->share_done(record, effort.compute_s)};
}

}  // namespace stakemine::protocol
