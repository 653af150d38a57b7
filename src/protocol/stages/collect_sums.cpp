// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/collect_sums.hpp"

#include "network/tree/tree_network.hpp"
#include "protocol/exchange/exchange_members.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> CollectSums::begin(RoundState& round, engine::Context& context) {
  const VirtualTime now = context.now();
  if (now >= parts_.faults.leader_fails()) return std::nullopt;  // The round is void.
  list_sums(round.plan, now);
  if (sums_.empty()) return on_responses(round, {}, context);  // There is nobody to ask.
  if (parts_.setup.tree != nullptr) return ask_through_tree(round, now);
  requests_.emplace(parts_, round, sums_);
  return Request{.conversation = &*requests_};
}

void CollectSums::list_sums(const WorkPlan& plan, VirtualTime now) {
  // Ask every miner that has not left. The coordinator knows who has left, but not who has crashed.
  sums_.clear();
  for (const MinerIndex miner : distinct_miners(plan))
    if (!parts_.presence.has_left(miner, now)) sums_.push_back({.miner = miner});

  const std::set<HeldResults::Key> destroyed = parts_.exchange.held()->destroyed_by(now);
  // A response has no bytes if the miners exchange their sums directly, in a ring.
  const std::uint64_t bytes = parts_.setup.exchange.is_direct() ? 0 : parts_.workload.update_message_bytes();

  // Add each result to its miner's sum, unless a failure of that miner has destroyed it. So a miner that has restarted
  // may have nothing to send.
  sum_of_update_.assign(plan.size(), nullptr);
  for (std::size_t update = 0; update < plan.size(); ++update) {
    const MinerIndex miner = plan.miner[update];
    const auto sum = std::ranges::lower_bound(sums_, miner, {}, &MinerSum::miner);
    const bool is_asked = sum != sums_.end() && sum->miner == miner;
    if (!is_asked) continue;
    if (destroyed.contains({miner, plan.shards[update].first})) continue;
    sum->shards += plan.shards[update].count;
    sum->bytes = bytes;
    sum_of_update_[update] = &*sum;
  }
}

Request CollectSums::ask_through_tree(RoundState& round, VirtualTime now) {
  const std::uint64_t tag = parts_.exchange.next_tag();
  ++round.record.requests;
  targets_.clear();
  response_bytes_.clear();
  for (MinerSum& sum : sums_) {
    sum.wait = {.node = sum.miner, .tag = tag, .sent = now};
    targets_.push_back(actor_of(sum.miner));
    response_bytes_.push_back(sum.bytes);
  }
  bytes_.assign(sums_.size(), 0);  // The requests are empty.
  parts_.setup.tree->begin_round(
      {.result_bytes = parts_.workload.uncompressed_update_bytes(), .request = tag, .required = sums_.size()});
  return {.targets = targets_,
          .bytes = bytes_,
          .response_bytes = response_bytes_,
          .timeout = parts_.setup.protocol.deadline(),
          .tag = tag};
}

std::optional<Request> CollectSums::on_responses(RoundState& round, const engine::Responses& responses,
                                                 engine::Context& context) {
  // Decide the outcome of each sum that was asked for through a tree. Only a tree's request has arrivals.
  for (std::size_t target = 0; target < responses.arrivals.size(); ++target) {
    sums_[target].wait.arrived = responses.arrivals[target];
    sums_[target].conclude(parts_, round, context.now());
  }
  round.record.metrics.add(kLateMessages, responses.cancelled);
  remove_results_without_sum(round, context.now());
  return std::nullopt;
}

// In a tree, a miner can fail and come back while the request is on its way to the miner's aggregator.
bool CollectSums::has_restarted_before_request(const MinerSum& sum) const {
  return sum.record.began != kNever && !parts_.exchange.held()->has_model(sum.miner, sum.record.began);
}

void CollectSums::remove_results_without_sum(RoundState& round, VirtualTime now) {
  for (const MinerSum& sum : sums_) {
    const bool is_late_or_lost = sum.record.outcome == WorkOutcome::late || sum.record.outcome == WorkOutcome::lost;
    if (is_late_or_lost) ++parts_.tally.shortfalls().late_sums;
  }

  // An update that is in no sum counts as if its miner had been down.
  static constexpr AssignmentRecord kDestroyed{.outcome = WorkOutcome::down, .is_missed = true};
  std::vector<std::size_t> kept;
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    const MinerSum*& sum = sum_of_update_[update];
    if (sum != nullptr && has_restarted_before_request(*sum)) sum = nullptr;
    const AssignmentRecord& record = sum != nullptr ? sum->record : kDestroyed;
    if (record.outcome != WorkOutcome::counted) {
      record_lost_result(round, update, record, now);
      continue;
    }
    kept.push_back(update);
    if (parts_.clocks) parts_.clocks->set(record.miner, now);  // The miner is ready for the ring.
  }
  if (kept.empty() && round.plan.size() > 0) round.why_no_update = "no sum arrived";
  keep_updates(round.plan, round.updates, kept);
}

void CollectSums::record_lost_result(RoundState& round, std::size_t update, const AssignmentRecord& sum,
                                     VirtualTime now) {
  const MinerIndex miner = round.plan.miner[update];
  const std::uint64_t shards = round.plan.shards[update].count;

  // If the miner had lost the result before the request, note which churn entries have caused that.
  const bool was_lost_before_request = sum_of_update_[update] == nullptr;
  if (was_lost_before_request)
    parts_.setup.availability->note_strikes(miner, network::WhenDown::crash, {round.began, now});

  parts_.book.revise(round, update, {.outcome = sum.outcome, .is_missed = sum.is_missed});
  // Count the computing time as destroyed by a fault, unless the sum was merely late.
  if (sum.outcome != WorkOutcome::late) parts_.tally.count_destroyed(round, update, parts_.exchange.held());

  // Forget that the miner holds the model, if its failure has destroyed that copy too.
  ModelHolders* const holders = parts_.exchange.holders();
  if (holders != nullptr && !parts_.exchange.held()->has_model(miner, now)) holders->forget(miner);

  // Count the lost shards. If the miner was down, they were destroyed while it held them.
  if (sum.outcome == WorkOutcome::down) parts_.tally.shortfalls().destroyed_held += shards;
  round.record.metrics.add(kLostShards, shards);
}

}  // namespace stakemine::protocol
