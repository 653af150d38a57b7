// SPDX-License-Identifier: Apache-2.0
#include "protocol/miner_clocks.hpp"

#include "protocol/messages.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

Duration share_of(Duration whole, double share) {
  return duration_from_seconds(share * seconds(whole));
}

VirtualTime end_of_download(const engine::Responses& responses, std::size_t target, VirtualTime sent, VirtualTime now) {
  if (responses.arrivals[target] != kNever) return responses.arrivals[target];
  const VirtualTime end = target < responses.cut.message_ends.size() ? responses.cut.message_ends[target] : now;
  return end >= now ? end : later(now, end - sent);
}

}  // namespace

WorkTimes MinerClocks::work(const MinerSteps& steps, VirtualTime now) {
  VirtualTime& ended = ended_[steps.miner];
  // The result that is needed in this round belongs to an earlier one, by more rounds the more steps overlap.
  const Round rounds_later = 1 + options_.overlap_steps / steps.count;
  const VirtualTime result =
      steps.round >= rounds_later ? arrival(steps.round - rounds_later, steps.miner) : VirtualTime{};
  const auto count = static_cast<double>(steps.count);
  const Duration before = share_of(steps.takes, static_cast<double>(options_.overlap_steps % steps.count) / count);
  // A miner that has failed while it waited for the result begins with everybody.
  const bool has_failed = before.count() == 0 && faults_.fails_at(steps.miner, ended) < std::min(result, now);
  const VirtualTime free = ended == kNever || has_failed ? now : ended;
  Start& start = starts_[steps.miner] = {free, std::max(free, now) - now};
  WorkTimes first{.done = free};
  if (before.count() > 0) first = faults_.work(steps.miner, std::min(free, now), free, before);
  ended = kNever;
  if (first.done == kNever) return first;
  start.idle += std::max({first.done, now, result}) - std::max(first.done, now);
  const WorkTimes rest =
      faults_.work(steps.miner, std::min(free, now), std::max(first.done, result), steps.takes - before);
  ended = rest.done;
  departed_[steps.miner] = std::max(now, ended - share_of(steps.takes, options_.backward / count));
  if (ended < now && faults_.fails_at(steps.miner, ended) < now) {
    ended = kNever;  // Its update was lost before the exchange began, so it begins again with everybody.
    return work(steps, now);
  }
  return {std::min(first.began, rest.began), ended};
}

VirtualTime MinerClocks::arrival(Round round, MinerIndex miner) const {
  const auto found = results_.find(round);
  return found == results_.end() ? VirtualTime{} : found->second[miner];
}

void MinerClocks::receive(Round round, MinerIndex miner, VirtualTime arrival) {
  if (round == 0) {
    ended_[miner] = arrival;
    return;
  }
  std::vector<VirtualTime>& arrivals = results_[round];
  arrivals.resize(ended_.size());
  arrivals[miner] = arrival;
}

void MinerClocks::receive(Round round, std::span<const engine::ActorId> actors, const engine::Responses& responses,
                          VirtualTime sent, VirtualTime now) {
  for (std::size_t i = 0; i < actors.size(); ++i)
    receive(round, miner_of(actors[i]), end_of_download(responses, i, sent, now));
}

void MinerClocks::receive_model(Round round, std::span<const engine::ActorId> actors,
                                const engine::Responses& responses, VirtualTime sent, VirtualTime now) {
  for (std::size_t i = 0; i < actors.size(); ++i)
    receive(round, miner_of(actors[i]), end_of_download(responses, i, sent, now) - waited_);
}

VirtualTime MinerClocks::finish(Round round, std::span<const MinerIndex> miners, VirtualTime now) {
  std::vector<VirtualTime> ended(ended_.size(), kNever);
  VirtualTime first = kNever, last = std::max(now, earliest_end_);
  last_to_end_.reset();
  for (const MinerIndex miner : miners) {
    if (ended_[miner] == kNever) continue;  // It has failed in reassigned work.
    ended[miner] = ended_[miner];
    if (!last_to_end_ || ended_[miner] > ended_[*last_to_end_]) last_to_end_ = miner;
    first = std::min(first, ended_[miner]);
    last = std::max({last, ended_[miner], arrival(round, miner)});
  }
  ended_ = std::move(ended);
  std::erase_if(results_, [&](const auto& entry) { return std::ranges::max(entry.second) <= first; });
  waited_ = last - now;
  return last;
}

}  // namespace stakemine::protocol
