// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/lane_bars.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <tuple>
#include <utility>

namespace stakemine::experiment {
namespace {

std::string_view activity_of_computing(const protocol::LaneLog::Entry& entry) {
  constexpr std::array<std::string_view, 3> kOfPurpose{"work", "retry", "check"};
  const protocol::WorkOutcome outcome = entry.record.outcome;
  return outcome == protocol::WorkOutcome::counted ? kOfPurpose.at(static_cast<std::size_t>(entry.purpose))
                                                   : protocol::kWorkOutcomeNames.at(static_cast<std::size_t>(outcome));
}

}  // namespace

void LaneBars::add_bar(std::string_view activity, Period period, protocol::ShardRange shards) {
  const auto in_round = [&](VirtualTime time) { return std::clamp(time, round_.from, round_.until) - round_.from; };
  const Duration from = in_round(period.from), until = in_round(period.until);
  if (from < until) bars_.back().push_back({activity, from, until, until - from, shards});
}

void LaneBars::add_assignment(const protocol::LaneLog::Entry& entry) {
  const protocol::AssignmentRecord& record = entry.record;
  // From `stopped` on, the coordinator waits for an update that can no longer come.
  VirtualTime stopped = record.ended;
  if (record.arrived == kNever && record.outcome == protocol::WorkOutcome::down && outages_ != nullptr)
    stopped = std::min(stopped, outages_->fails_at(record.miner, record.sent));
  if (record.arrived == kNever && record.outcome == protocol::WorkOutcome::lost)
    stopped = std::min(stopped, record.began == kNever ? record.sent : record.done);
  add_bar("timeout", {stopped, record.ended}, record.shards);
  stopped = std::min(stopped, record.arrived);
  if (entry.purpose == protocol::LaneLog::Purpose::sum) return add_bar("sum", {record.sent, stopped}, {});
  add_bar("download", {record.sent, std::min(record.began, stopped)}, record.shards);
  add_bar(activity_of_computing(entry), {record.began, std::min(record.done, stopped)}, record.shards);
  add_bar("upload", {record.done, stopped}, record.shards);
}

// The time of a round is cut into slices if a miner pauses very often, which bounds the number of bars.
void LaneBars::add_pauses(MinerIndex miner) {
  constexpr int kSlices = 1000;
  constexpr network::WhenDown kPause = network::WhenDown::pause;
  const Duration slice = (round_.until - round_.from) / kSlices + Duration{1};
  for (VirtualTime from = outages_->down_at(miner, kPause, round_.from); from < round_.until;) {
    VirtualTime until = std::max(outages_->after_pauses(miner, from, {}), later(from, Duration{1}));
    if (outages_->down_at(miner, kPause, until) < later(from, slice)) until = later(from, slice);
    until = std::min(until, round_.until);
    add_bar("pause", {from, until}, {});
    bars_.back().back().busy = outages_->time_down(miner, kPause, {from, until});
    from = outages_->down_at(miner, kPause, until);
  }
}

void LaneBars::add(Lane lane, std::span<const protocol::LaneLog::Entry> entries) {
  bars_.emplace_back();
  for (const protocol::LaneLog::Entry& entry : entries) add_assignment(entry);
  if (outages_ != nullptr && !entries.empty()) add_pauses(lane.miner);
  std::ranges::sort(bars_.back(), {},
                    [](const Bar& bar) { return std::tie(bar.activity, bar.from, bar.until, bar.shards.first); });
  lanes_.push_back(std::move(lane));
}

// Bars of one activity are merged if they overlap, or if they are thin and close to each other. Bars of less than a
// pixel may be further apart, which leaves more of the file to those that can be seen.
std::vector<LaneBars::Bar> LaneBars::merge(std::span<const Bar> bars, Duration thinnest) {
  constexpr int kWidestMerged = 6, kInvisible = 8;
  const auto joins = [&](const Bar& last, const Bar& next) {
    if (last.activity != next.activity) return false;
    const Duration widest = std::max(next.busy, last.busy / static_cast<std::int64_t>(last.parts));
    const bool is_close = (next.until - last.from) / kWidestMerged < thinnest;
    return next.from < last.until || (widest < thinnest && is_close) || last.busy + next.busy < thinnest / kInvisible;
  };
  std::vector<Bar> result;
  for (const Bar& bar : bars) {
    if (result.empty() || !joins(result.back(), bar)) {
      result.push_back(bar);
      continue;
    }
    Bar& last = result.back();
    last.busy += std::clamp(bar.until - last.until, Duration{0}, bar.busy);
    last.until = std::max(last.until, bar.until);
    last.shards.count += bar.shards.count;
    ++last.parts;
  }
  return result;
}

// Times are rounded to the fifth digit of the round's duration, and shares to whole per cent.
void LaneBars::write(std::span<const Bar> bars, Lane& lane) const {
  constexpr std::int64_t kMostSteps = 100'000;
  Duration step{1};
  while ((round_.until - round_.from) / step >= kMostSteps) step *= 10;
  const auto rounded_s = [&](Duration time) { return seconds(step * std::llround(seconds(time) / seconds(step))); };
  for (const Bar& bar : bars) {
    lane.activity.emplace_back(bar.activity);
    lane.from_s.push_back(rounded_s(bar.from));
    lane.until_s.push_back(rounded_s(bar.until));
    lane.busy.push_back(std::round(100 * seconds(bar.busy) / seconds(bar.until - bar.from)) / 100);
    lane.parts.push_back(bar.parts);
    lane.first_shard.push_back(bar.shards.first);
    lane.shards.push_back(bar.shards.count);
  }
}

std::vector<Lane> LaneBars::merged() const {
  constexpr std::size_t kMostBytes = 60'000, kBytesOfBar = 42;
  constexpr int kThinnestInRound = 500;  // This is about two pixels.
  std::vector<std::vector<Bar>> shown(bars_.size());
  const Duration whole = round_.until - round_.from;
  for (Duration thinnest = whole / kThinnestInRound;; thinnest += thinnest / 2 + Duration{1}) {
    std::size_t bytes = 0;
    for (std::size_t lane = 0; lane < bars_.size(); ++lane) {
      shown[lane] = merge(bars_[lane], thinnest);
      for (const Bar& bar : shown[lane])
        bytes += kBytesOfBar + std::to_string(bar.shards.first).size() + std::to_string(bar.shards.count).size();
    }
    if (bytes <= kMostBytes || thinnest > whole / 2) break;
  }
  std::vector<Lane> lanes = lanes_;
  for (std::size_t lane = 0; lane < lanes.size(); ++lane) write(shown[lane], lanes[lane]);
  return lanes;
}

}  // namespace stakemine::experiment
