// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/collect_updates.hpp"

#include "protocol/grouped_updates.hpp"
#include "protocol/recomputation.hpp"
#include "protocol/shared_metrics.hpp"
#include "protocol/spare_copies.hpp"
#include "protocol/stages/take_majority.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> CollectUpdates::begin(RoundState& round, engine::Context& context) {
  parts_.exchange.begin_round(round);
  arrived_.clear();
  arrived_at_.clear();
  reassignments_ = 0;
  responses_ = 0;
  const std::size_t participants = round.assignments.size();
  required_ = std::min<std::uint64_t>(participants, parts_.setup.protocol.required_responses(participants));
  return make_request(round, context.now());
}

Request CollectUpdates::make_request(RoundState& round, VirtualTime now) {
  const ProtocolConfig& protocol = parts_.setup.protocol;
  const auto reason = reassignments_ == 0 ? WorkExchange::Reason::round : WorkExchange::Reason::reassignment;
  Request request = parts_.exchange.request(round, reason, protocol.deadline(), now);
  if (protocol.may_end_early() && parts_.setup.tree == nullptr)
    request.required = std::min<std::uint64_t>(round.assignments.size(), required_ - responses_);
  return request;
}

std::optional<Request> CollectUpdates::on_responses(RoundState& round, const engine::Responses& responses,
                                                    engine::Context& context) {
  responses_ += responses.count;
  record_arrivals(round, responses);
  parts_.exchange.on_responses(round, responses, context.now());
  if (has_arrival_lists_ && responses_ < required_ && reassignments_ < parts_.setup.protocol.reassign) {
    const std::vector<LostWork> lost = lost_work(round.plan);
    std::vector<MinerIndex> available = responsive_miners(round.plan);
    parts_.presence.keep_working(available, context.now());
    if (!lost.empty() && !available.empty()) {
      ++reassignments_;
      for (const LostWork& work : lost) round.record.metrics.add(kReassignedShards, work.shards.count);
      reassign(lost, available, parts_.population, parts_.workload, parts_.assigner, round.plan, round.assignments);
      round.updates.resize(round.plan.size());
      return make_request(round, context.now());
    }
  }
  finish(round, context);
  return std::nullopt;
}

void CollectUpdates::record_arrivals(const RoundState& round, const engine::Responses& responses) {
  // The lists are needed unless each planned update has arrived in a response of its own.
  has_arrival_lists_ = responses.count != round.plan.size();
  if (!has_arrival_lists_) return;
  for (std::size_t assignment = 0; assignment < responses.arrivals.size(); ++assignment) {
    if (responses.arrivals[assignment] == kNever) continue;
    const std::size_t end = round.assignments.end_of(assignment);
    for (std::size_t update = round.assignments.first_update_of(assignment); update < end; ++update) {
      arrived_.push_back(update);
      arrived_at_.push_back(responses.arrivals[assignment]);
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

std::vector<std::size_t> CollectUpdates::first_copies(const WorkPlan& plan) const {
  std::vector<std::size_t> first;
  for_each_group(
      plan.size(), [&](std::size_t update) { return plan.shards[update].first; },
      [&](std::span<const std::size_t> copies) {
        first.push_back(*std::ranges::min_element(copies, {}, [&](std::size_t update) { return arrived_at_[update]; }));
      });
  std::ranges::sort(first);
  return first;
}

void CollectUpdates::finish(RoundState& round, engine::Context& context) {
  const ReplicationConfig& replication = parts_.setup.protocol.replication;
  const bool is_replicated = replication.copies > 1, takes_first = replication.take == Take::first;
  for (std::size_t update = 0; update < round.plan.size(); ++update)
    parts_.exchange.count_assigned(round.plan.miner[update], round.plan.shards[update].count);
  const auto shards = parts_.assigner.shards();
  round.accepted_work.assign(shards.begin(), shards.end());
  if (has_arrival_lists_) {
    if (arrived_.size() < round.plan.size()) keep_updates(round.plan, round.updates, arrived_);
    round.accepted_work.assign(parts_.population.size(), 0);
    for (std::size_t update = 0; update < round.plan.size(); ++update)
      round.accepted_work[round.plan.miner[update]] += round.plan.shards[update].count;
  }
  round.one_update_per_miner = !is_replicated && reassignments_ == 0;
  const auto select = [&](WorkPlan& plan, UpdateStore& updates) {
    if (is_replicated)
      keep_updates(plan, updates,
                   takes_first ? first_copies(plan)
                               : majority_copies(plan, {round, parts_.population, plan, updates}, replication.copies));
    parts_.aggregator.merge_miners(plan, updates);
  };
  parts_.aggregator.weigh_by_reports(round);
  parts_.aggregator.apply_attacks(round, 0, runner_of(context),
                                  round.one_update_per_miner ? RoundAggregator::Select{} : select);
  if (!takes_first) return;  // TakeMajority chooses among the copies.
  if (is_replicated) remove_spare_copies(parts_, round, first_copies(round.plan));
  parts_.workload.accept(round.plan);
  round.record.metrics.set(kLostShards, parts_.lost_shards(round.plan));
}

}  // namespace stakemine::protocol
