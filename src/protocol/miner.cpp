// SPDX-License-Identifier: Apache-2.0
#include "protocol/miner.hpp"

#include "protocol/dispatch/shard_lengths.hpp"
#include "protocol/exchange/releases.hpp"
#include "protocol/link_delay.hpp"
#include "protocol/miner_clocks.hpp"

#include <algorithm>
#include <cstdint>

namespace stakemine::protocol {
namespace {

// Returns the share of the cores' time in which they are idle while the miner works, for Effort::idle_cores.
// \param work determines how long the miner works. With unequal shards, it holds only the work of the busiest core.
// \param total_flops is the work of all cores together. With equal shards, it equals `work.flops`.
double idle_share_of_cores(const Population& population, const Computing& work, double total_flops) {
  const bool has_single_core = population.groups[population.group[work.miner]].host.cores == 1;
  if (has_single_core || work.flops <= 0) return 0;
  // Compare the time with all cores busy to the time that the miner needs. Both leave out the round's slowdown.
  const double on_all_cores_s = total_flops / population.nominal_speed_flops(work.miner);
  const double busy_share = on_all_cores_s / population.usual_compute_s(work);
  return std::max(0.0, 1 - busy_share);
}

}  // namespace

[[gnu::flatten]] std::optional<Duration> Miner::respond(RoundState& round, WorkRequest& request, std::size_t target,
                                                        VirtualTime now) const {
  const AssignedWork assigned = assignment(round, target);

  const OpenAssignment open = parts_.clocks == nullptr
                                  ? work(assigned, round.number, {.sent = request.sent, .begins = now})
                                  : work_by_own_clock(assigned, round.number, request, now);
  const VirtualTime departs = departure(request, open.times.done);
  request.record(round.assignments, target, open, {.arrives = now, .departs = departs});
  if (departs == kNever) return std::nullopt;

  // Under differential privacy on real threads, register the update here: its computation starts at once, and needs its
  // noise.
  if (parts_.releases != nullptr && parts_.is_live) parts_.releases->make_update(index_);
  if (!request.may_end_early()) compute(round, updates_of(round.assignments, target));

  return departs - now;
}

AssignedWork Miner::assignment(const RoundState& round, std::size_t target) const {
  AssignedWork assigned = assigned_work(round.plan, round.assignments, target, parts_.workload);
  assigned.share = work_share(round);
  return assigned;
}

OpenAssignment Miner::work(const AssignedWork& assigned, Round round, const Start& start) const {
  const Effort needed = effort(assigned, round);
  const Duration takes = duration_from_seconds(needed.compute_s);
  return {.times = parts_.faults.work(index_, start.sent, start.begins, takes), .effort = needed};
}

// Does the same as work() for a miner that has its own clock, and advances that clock.
OpenAssignment Miner::work_by_own_clock(const AssignedWork& assigned, Round round, const WorkRequest& request,
                                        VirtualTime now) const {
  // If the assignment is a message, the work begins when it arrives.
  if (engine::requests_travel(request.travelling)) {
    const OpenAssignment open = work(assigned, round, {.sent = request.sent, .begins = now});
    parts_.clocks->set(index_, open.times.done);
    return open;
  }

  // Otherwise the clock decides. The miner has the model and the data, so it may have begun before `now`.
  const Effort needed = effort(assigned, round);
  const Duration takes = duration_from_seconds(needed.compute_s);
  const MinerSteps steps{.miner = index_, .round = round, .count = assigned.steps, .takes = takes};
  return {.times = parts_.clocks->work(steps, now), .effort = needed};
}

Effort Miner::effort(const AssignedWork& assigned, Round round) const {
  const Population& population = parts_.population;
  Computing computing{.miner = index_, .round = round, .flops = assigned.flops, .shards = assigned.shards};
  auto work_in_shards = static_cast<double>(assigned.shards);  // the work, in multiples of the mean shard
  // A single shard runs on one core, so describe work on one core as a single shard.
  if (assigned.is_on_one_core) computing.shards = 1;
  // If the assignment names no ranges, its shards count as equal.
  const bool has_unequal_shards = parts_.unequal_work != nullptr && !assigned.ranges.empty();
  if (has_unequal_shards) {
    // The miner takes as long as one core would for a single shard with the work of its busiest core.
    const double cores = assigned.is_on_one_core ? 1 : population.groups[population.group[index_]].host.cores;
    computing.flops = work_of_busiest_core(*parts_.unequal_work, assigned.ranges, static_cast<std::uint64_t>(cores));
    computing.shards = 1;
    work_in_shards = assigned.flops / parts_.unequal_work->mean();
  }
  computing.flops *= assigned.share;

  // Count no idle cores for a plain host, which has only one, or for work on one core, which stands for that core
  // alone.
  const bool may_idle = !population.has_plain_hosts && !assigned.is_on_one_core;
  return {.compute_s = population.compute_s(computing),
          .shards = assigned.share * work_in_shards,
          .idle_cores = may_idle ? idle_share_of_cores(population, computing, assigned.share * assigned.flops) : 0};
}

void Miner::compute(RoundState& round, IndexRange updates) const {
  for (std::size_t update = updates.begin; update < updates.end; ++update) {
    // Under differential privacy, register the update. On real threads, respond() has done that already.
    if (parts_.releases != nullptr && !parts_.is_live) parts_.releases->make_update(index_);
    round.updates.compute(update, index_, round.plan.shards[update]);
  }
}

// A miner with its own clock may begin to upload during its backward pass, so its response may depart before `done`.
// That must not help it to meet a deadline or a quorum before it is done.
VirtualTime Miner::departure(const WorkRequest& request, VirtualTime done) const {
  if (parts_.clocks == nullptr || done == kNever) return done;
  const VirtualTime earliest = parts_.clocks->departure(index_);
  const bool uploads_early = earliest < done;
  if (!uploads_early) return earliest;

  if (request.is_overdue(done)) return kNever;  // The work misses the deadline.
  // If the leader fails before the work is done, an early upload must not get the update to it.
  if (done >= parts_.faults.leader_fails()) return done;
  if (!request.takes_first_updates()) return earliest;

  // The request takes the first updates, so delay the departure until the upload cannot end before the work.
  if (!engine::responses_travel(request.travelling)) return done;  // There is no upload.
  const auto bytes = static_cast<double>(parts_.workload.update_message_bytes());
  const double upload_s = own_link_s(parts_.population, /*tcp=*/{}, index_, {.from_node = bytes});
  return std::max(earliest, done - duration_from_seconds(upload_s));
}

}  // namespace stakemine::protocol
