// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/wait_tally.hpp"

#include <array>
#include <span>

namespace stakemine::protocol {

void WaitTally::begin(VirtualTime now) {
  began_ = covered_ = now;
  lags_.clear();
  waits_ = {};
  shares_.clear();
  links_.clear();
  absent_ = longest_timeout_ = computing_ = retries_ = {};
  uploads_ = fetches_ = exchanges_ = {};
}

void WaitTally::extend(const Stretch& stretch) {
  if (stretch.until <= covered_) return;
  if (stretch.miner) add_lag(*stretch.miner, stretch.lag);
  const Share share{{stretch.kind, stretch.miner}, stretch.until - std::exchange(covered_, stretch.until)};
  if (stretch.kind == WaitKind::compute) computing_ += share.time;
  if (stretch.kind == WaitKind::upload) uploads_ += share.time;
  if (stretch.kind == WaitKind::timeout && share.time > longest_timeout_) {
    longest_timeout_ = share.time;
    waits_.missing = stretch.missing;
    waits_.cut = stretch.missing == WorkOutcome::lost ? stretch.cut : std::nullopt;
  }
  // A path often stays with one miner for many chunks.
  const auto recent = std::span{shares_}.last(std::min(shares_.size(), kWaitColumns.size()));
  if (const auto same = std::ranges::find(recent, share.cause, &Share::cause); same != recent.end()) {
    same->time += share.time;
  } else {
    shares_.push_back(share);
  }
}

void WaitTally::extend_without_miners(VirtualTime until) {
  if (until > covered_) absent_ += until - covered_;
  extend({WaitKind::queue, until});
}

void WaitTally::extend_on_link(std::string link, VirtualTime until) {
  if (until <= covered_) return;
  name_link(std::move(link), until - covered_);
  extend({WaitKind::shared_link, until});
}

void WaitTally::name_link(std::string link, Duration time) {
  const auto known = std::ranges::find_if(links_, [&](const auto& one) { return one.first == link; });
  (known != links_.end() ? *known : links_.emplace_back(std::move(link), Duration{})).second += time;
}

void WaitTally::add_work(MinerIndex miner, std::uint64_t shards, double flop) {
  waits_.miner = miner;
  waits_.shards += shards;
  waits_.work_flop += flop;
}

void WaitTally::add_lag(MinerIndex miner, Duration lag) {
  if (lag > Duration{0}) lags_[miner] += lag;
}

RoundWaits WaitTally::finish(double factor) {
  const auto latest = std::ranges::max_element(lags_, {}, [](const auto& one) { return one.second; });
  if (latest != lags_.end() && latest->second >= (covered_ - began_) / 5) waits_.straggler = latest->first;
  std::array<Duration, kWaitColumns.size()> sums{}, largest{};
  std::ranges::sort(shares_, {}, &Share::cause);
  for (auto next = shares_.begin(); next != shares_.end();) {
    const auto cause = next->cause;
    Duration time{};
    for (; next != shares_.end() && next->cause == cause; ++next) time += next->time;
    const auto kind = static_cast<std::size_t>(cause.first);
    WaitPart& part = waits_.parts[kind];
    part.time_s = factor * seconds(sums[kind] += time);
    if (time <= largest[kind]) continue;
    largest[kind] = time;
    part.miner = cause.second;
    part.miner_s = part.miner ? factor * seconds(time) : 0;
  }
  waits_.absent_s = factor * seconds(absent_);
  waits_.retry_s = factor * seconds(retries_);
  waits_.fetch_s = factor * seconds(fetches_);
  waits_.exchange_s = factor * seconds(exchanges_);
  if (!links_.empty())
    waits_.link = std::ranges::max_element(links_, {}, [](const auto& one) { return one.second; })->first;
  return std::exchange(waits_, {});
}

}  // namespace stakemine::protocol
