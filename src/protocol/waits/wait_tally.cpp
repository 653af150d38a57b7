// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/wait_tally.hpp"

#include <array>
#include <span>

namespace stakemine::protocol {

void WaitTally::begin(VirtualTime now) {
  began_ = covered_ = now;
  lags_.clear();
  waits_ = {};
  purpose_ = WorkPurpose::work;
  shares_.clear();
  links_.clear();
  absent_ = longest_timeout_ = retries_ = setups_ = {};
  uploads_ = fetches_ = exchanges_ = {};
}

void WaitTally::extend(const Stretch& stretch) {
  if (stretch.until <= covered_) return;
  if (stretch.miner) add_lag(*stretch.miner, stretch.lag);
  Share share{.cause = {stretch.kind, stretch.miner, purpose_}, .time = stretch.until - covered_};
  covered_ = stretch.until;
  if (stretch.kind == WaitKind::compute && purpose_ == WorkPurpose::retry) retries_ += share.time;
  if (stretch.kind == WaitKind::upload) uploads_ += share.time;
  if (stretch.kind == WaitKind::timeout) {
    share.cause.missing = stretch.missing;
    if (stretch.missing == WorkOutcome::lost) share.cause.cut = stretch.cut;
    // Keep the cause of the longest timeout.
    if (share.time > longest_timeout_) {
      longest_timeout_ = share.time;
      waits_.missing = share.cause.missing;
      waits_.cut = share.cause.cut;
    }
  }
  add_share(share);
}

// A path often stays with one miner for many chunks. So keep the list short by merging the share into a recent one
// with the same cause. merge_shares() merges the rest.
void WaitTally::add_share(const Share& share) {
  const std::size_t recent_count = std::min(shares_.size(), kWaitColumns.size());
  const auto recent = std::span{shares_}.last(recent_count);
  const auto same_cause = std::ranges::find(recent, share.cause, &Share::cause);
  if (same_cause == recent.end()) {
    shares_.push_back(share);
    return;
  }
  same_cause->time += share.time;
  same_cause->work_flop += share.work_flop;
}

void WaitTally::extend_without_miners(VirtualTime until) {
  if (until > covered_) absent_ += until - covered_;
  extend({WaitKind::queue, until});
}

void WaitTally::extend_for_setup(MinerIndex miner, VirtualTime until) {
  if (until <= covered_) return;
  const Duration time = until - covered_;
  covered_ = until;
  setups_ += time;
  add_share({.cause = {WaitKind::download, miner, WorkPurpose::setup}, .time = time});
}

void WaitTally::extend_on_link(std::string link, VirtualTime until) {
  if (until <= covered_) return;
  name_link(std::move(link), until - covered_);
  extend({WaitKind::shared_link, until});
}

void WaitTally::name_link(std::string link, Duration time) {
  for (auto& [name, total] : links_) {
    if (name != link) continue;
    total += time;
    return;
  }
  links_.emplace_back(std::move(link), time);
}

void WaitTally::add_work(MinerIndex miner, std::uint64_t shards, double flop) {
  waits_.miner = miner;
  waits_.shards += shards;
  waits_.work_flop += flop;
  if (purpose_ == WorkPurpose::work) add_share({.cause = {WaitKind::compute, miner}, .work_flop = flop});
}

void WaitTally::add_lag(MinerIndex miner, Duration lag) {
  if (lag > Duration{0}) lags_[miner] += lag;
}

void WaitTally::merge_shares(double factor) {
  std::ranges::sort(shares_, {}, &Share::cause);
  merged_.clear();
  auto next = shares_.begin();
  while (next != shares_.end()) {
    Share total{.cause = next->cause};
    for (; next != shares_.end() && next->cause == total.cause; ++next) {
      total.time += next->time;
      total.work_flop += next->work_flop;
    }
    if (total.time == Duration{0}) continue;
    const auto& [kind, miner, purpose, missing, cut] = total.cause;
    merged_.push_back({kind, miner, purpose, missing, cut, factor * seconds(total.time), total.work_flop});
  }
}

void WaitTally::fill_parts(double factor) {
  std::array<Duration, kWaitColumns.size()> sums{};     // by kind
  std::array<Duration, kWaitColumns.size()> largest{};  // by kind: the longest time of one miner, or of none
  auto next = shares_.begin();
  while (next != shares_.end()) {
    // Add up the shares of one kind that have the same miner, or have none. They are neighbours.
    const Cause cause = next->cause;
    Duration time{};
    for (; next != shares_.end() && next->cause.kind == cause.kind && next->cause.miner == cause.miner; ++next)
      time += next->time;
    const auto kind = static_cast<std::size_t>(cause.kind);
    WaitPart& part = waits_.parts[kind];
    sums[kind] += time;
    part.time_s = factor * seconds(sums[kind]);
    // Name the miner that has the most time of this kind.
    if (time <= largest[kind]) continue;
    largest[kind] = time;
    part.miner = cause.miner;
    part.miner_s = part.miner ? factor * seconds(time) : 0;
  }
}

RoundWaits WaitTally::finish(double factor) {
  const auto time_of = [](const auto& entry) { return entry.second; };
  // Name the miner with the largest lag as the straggler, if that lag is at least a fifth of the round.
  const Duration min_straggler_lag = (covered_ - began_) / 5;
  const auto slowest = std::ranges::max_element(lags_, {}, time_of);
  if (slowest != lags_.end() && slowest->second >= min_straggler_lag) waits_.straggler = slowest->first;
  merge_shares(factor);
  fill_parts(factor);
  waits_.absent_s = factor * seconds(absent_);
  waits_.retry_s = factor * seconds(retries_);
  waits_.setup_s = factor * seconds(setups_);
  waits_.fetch_s = factor * seconds(fetches_);
  waits_.exchange_s = factor * seconds(exchanges_);
  const auto fullest = std::ranges::max_element(links_, {}, time_of);
  if (fullest != links_.end()) waits_.link = fullest->first;
  return std::exchange(waits_, {});
}

}  // namespace stakemine::protocol
