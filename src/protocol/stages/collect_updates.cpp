// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/collect_updates.hpp"

#include "protocol/grouped_updates.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> CollectUpdates::begin(RoundState& round, engine::Context& context) {
  parts_.exchange.begin_round(round);
  arrived_.clear();
  round.copy_arrivals.clear();
  reassignments_ = 0;
  responses_ = 0;
  const std::size_t participants = round.assignments.size();
  required_ = std::min<std::uint64_t>(participants, parts_.setup.protocol.required_responses(participants));
  return make_request(round, context.now());
}

Request CollectUpdates::make_request(RoundState& round, VirtualTime now) {
  const ProtocolConfig& protocol = parts_.setup.protocol;
  const auto reason = reassignments_ == 0 ? WorkExchange::Reason::round : WorkExchange::Reason::reassignment;
  Request wait{.timeout = protocol.deadline()};
  if (protocol.may_end_early())
    wait.required = std::min<std::uint64_t>(round.assignments.size(), required_ - responses_);
  if (round.assignments.updates_each > 1 && protocol.replication.take == Take::first)
    wait.condition = &every_range_.emplace(round.plan, round.assignments);
  if (wait.condition != nullptr || (wait.required > 0 && wait.required < round.assignments.size()))
    wait.tie_seed = parts_.tie_seed(RunParts::Tie::arrival, parts_.exchange.last_tag());
  return parts_.exchange.request(round, reason, wait, now);
}

std::optional<Request> CollectUpdates::on_responses(RoundState& round, const engine::Responses& responses,
                                                    engine::Context& context) {
  responses_ += responses.count;
  record_arrivals(round, responses);
  parts_.exchange.on_responses(round, responses, context);
  if (has_arrival_lists_ && responses_ < required_ && reassignments_ < parts_.setup.protocol.reassign) {
    const std::vector<LostWork> lost = lost_work(round.plan);
    std::vector<MinerIndex> available = responsive_miners(round.plan);
    parts_.presence.keep_working(available, context.now());
    if (!lost.empty() && !available.empty()) {
      ++reassignments_;
      reassign(lost, available, parts_.population, parts_.workload, parts_.assigner, round.plan, round.assignments,
               parts_.tie_seed(RunParts::Tie::stake, round.number));
      for (std::size_t update = round.assignments.first_update; update < round.plan.size(); ++update)
        round.record.metrics.add(kReassignedShards, round.plan.shards[update].count);
      round.updates.resize(round.plan.size());
      return make_request(round, context.now());
    }
  }
  finish(round);
  return std::nullopt;
}

void CollectUpdates::record_arrivals(RoundState& round, const engine::Responses& responses) {
  // The lists are needed unless each planned update has arrived in a response of its own.
  has_arrival_lists_ = responses.count != round.plan.size();
  if (!has_arrival_lists_) return;
  for (std::size_t assignment = 0; assignment < responses.arrivals.size(); ++assignment) {
    if (responses.arrivals[assignment] == kNever) continue;
    const std::size_t end = round.assignments.end_of(assignment);
    for (std::size_t update = round.assignments.first_update_of(assignment); update < end; ++update) {
      arrived_.push_back(update);
      if (parts_.setup.protocol.replication.copies > 1) round.copy_arrivals.push_back(responses.arrivals[assignment]);
    }
  }
}

std::vector<LostWork> CollectUpdates::lost_work(const WorkPlan& plan) const {
  std::vector<LostWork> lost;
  std::vector<bool> has_arrived(plan.size());
  for (const std::size_t update : arrived_) has_arrived[update] = true;
  for_each_group(
      plan.size(), [&](std::size_t update) { return plan.shards[update].first; },
      [&](std::span<const std::size_t> copies) {
        if (std::ranges::none_of(copies, [&](std::size_t update) { return has_arrived[update]; }))
          lost.push_back({plan.miner[copies.back()], plan.shards[copies.back()]});
      });
  return lost;
}

std::vector<MinerIndex> CollectUpdates::responsive_miners(const WorkPlan& plan) const {
  std::vector<MinerIndex> miners;
  for (const std::size_t update : arrived_) miners.push_back(plan.miner[update]);
  std::ranges::sort(miners);
  const auto repeated = std::ranges::unique(miners);
  miners.erase(repeated.begin(), repeated.end());
  return miners;
}

void CollectUpdates::finish(RoundState& round) {
  for (std::size_t update = 0; update < round.plan.size(); ++update)
    parts_.exchange.count_assigned(round.plan.miner[update], round.plan.shards[update].count);
  if (has_arrival_lists_ && arrived_.size() < round.plan.size()) keep_updates(round.plan, round.updates, arrived_);
  round.one_update_per_miner = parts_.setup.protocol.replication.copies == 1 && reassignments_ == 0;
}

}  // namespace stakemine::protocol
