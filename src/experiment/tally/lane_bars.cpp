// SPDX-License-Identifier: Apache-2.0
#include "experiment/tally/lane_bars.hpp"

#include "protocol/books/assignment_steps.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <string>
#include <tuple>
#include <utility>

namespace stakemine::experiment {
namespace {

constexpr int kWidestMerged = 6;  // times the thinnest bar

std::string_view activity_of_computing(const protocol::LaneLog::Entry& entry) {
  constexpr std::array<std::string_view, 3> kOfPurpose{"work", "retry", "check"};
  const protocol::WorkOutcome outcome = entry.record.outcome;
  return outcome == protocol::WorkOutcome::counted ? kOfPurpose.at(static_cast<std::size_t>(entry.purpose))
                                                   : protocol::kWorkOutcomeNames.at(static_cast<std::size_t>(outcome));
}

// A share of cores has two significant digits, so that one busy core of many does not become 0.
double rounded_core_share(double share) {
  double scale = 100;
  while (share > 0 && share * scale < 10) scale *= 10;
  return std::round(scale * share) / scale;
}

}  // namespace

void LaneBars::add_bar(std::string_view activity, Period period, protocol::ShardRange shards, double machine_share) {
  const auto in_round = [&](VirtualTime time) { return std::clamp(time, round_.from, round_.until) - round_.from; };
  const Duration from = in_round(period.from), until = in_round(period.until);
  if (from < until) bars_.back().push_back({activity, from, until, until - from, shards, 1, machine_share});
}

void LaneBars::add_assignment(const protocol::LaneLog::Entry& entry, double workers) {
  const protocol::ShardRange shards = entry.record.shards;
  const protocol::AssignmentSteps steps = protocol::steps_of(entry.record, outages_);
  add_bar("timeout", steps.timeout, shards);
  if (entry.purpose == protocol::LaneLog::Purpose::sum) {
    add_bar("sum", {steps.download.from, steps.upload.until}, {});
    return;
  }
  add_bar("download", steps.download, shards);
  add_bar(activity_of_computing(entry), steps.computing, shards, 1 / workers);
  add_bar("upload", steps.upload, shards);
}

// The time of a round is cut into slices if a miner pauses very often, which bounds the number of bars.
void LaneBars::add_pauses(MinerIndex miner) {
  constexpr int kSlices = 1000;
  constexpr network::WhenDown kPause = network::WhenDown::pause;
  const Duration slice = (round_.until - round_.from) / kSlices + Duration{1};
  for (VirtualTime from = outages_->down_at(miner, kPause, round_.from); from < round_.until;) {
    outages_->forget_before(miner, from);  // Otherwise, each search below would pass all earlier pauses.
    VirtualTime until = std::max(outages_->after_pauses(miner, from, {}), later(from, Duration{1}));
    if (outages_->down_at(miner, kPause, until) < later(from, slice)) until = later(from, slice);
    until = std::min(until, round_.until);
    add_bar("pause", {from, until}, {});
    bars_.back().back().busy = outages_->time_down(miner, kPause, {from, until});
    from = outages_->down_at(miner, kPause, until);
  }
}

void LaneBars::add(Lane lane, std::vector<protocol::LaneLog::Entry> entries, double workers) {
  std::ranges::stable_sort(entries, {}, [](const protocol::LaneLog::Entry& entry) { return entry.record.sent; });
  bars_.emplace_back();
  for (const protocol::LaneLog::Entry& entry : entries) add_assignment(entry, workers);
  if (outages_ != nullptr && !entries.empty()) add_pauses(lane.miner);
  std::ranges::sort(bars_.back(), {},
                    [](const Bar& bar) { return std::tie(bar.activity, bar.from, bar.until, bar.shards.first); });
  lanes_.push_back(std::move(lane));
}

// Bars of one activity are merged if they overlap, or if they are thin and close to each other. Bars of less than a
// pixel may be further apart, which leaves more of the file to those that can be seen.
std::vector<LaneBars::Bar> LaneBars::merge(std::span<const Bar> bars, Duration thinnest) {
  constexpr int kInvisible = 8;
  const auto joins = [&](const Bar& last, const Bar& next) {
    if (last.activity != next.activity) return false;
    if (next.from < last.until || last.busy + next.busy < thinnest / kInvisible) return true;
    const bool is_close = (next.until - last.from) / kWidestMerged < thinnest;
    // The last test is the slowest, since it divides.
    return is_close && next.busy < thinnest &&
           (last.busy < thinnest || last.busy / static_cast<std::int64_t>(last.parts) < thinnest);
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

// Chunks on several cores overlap, and merge into one long bar. This cuts it into equal slices, each with its mean
// share of busy cores, and joins neighbours with the same share. A chunk's shards belong to the slice in which it
// begins.
std::vector<LaneBars::Bar> LaneBars::cut_by_load(const Bar& whole, std::span<const Bar> parts, Duration thinnest) {
  const Duration length = whole.until - whole.from;
  const std::int64_t count = std::max<std::int64_t>(1, length / kWidestMerged / (thinnest + Duration{1}));
  const Duration width = length / count;
  std::vector<Bar> slices;
  for (std::int64_t k = 0; k < count; ++k) {
    const Duration from = whole.from + k * width, until = k + 1 < count ? from + width : whole.until;
    slices.push_back({whole.activity, from, until, until - from, {}, 0, 0});
  }
  for (const Bar& part : parts) {
    auto slice = std::ranges::upper_bound(slices, part.from, {}, &Bar::until);
    if (slice->parts++ == 0) slice->shards.first = part.shards.first;
    slice->shards.count += part.shards.count;
    for (; slice != slices.end() && slice->from < part.until; ++slice) {
      const Duration overlap = std::min(part.until, slice->until) - std::max(part.from, slice->from);
      slice->machine_share += part.machine_share * seconds(overlap) / seconds(slice->busy);
    }
  }
  std::erase_if(slices, [](const Bar& slice) { return slice.machine_share == 0; });
  std::vector<Bar> result;
  for (const Bar& slice : slices) {
    if (result.empty() || result.back().until != slice.from ||
        rounded_core_share(result.back().machine_share) != rounded_core_share(slice.machine_share)) {
      result.push_back(slice);
      continue;
    }
    Bar& last = result.back();
    if (last.parts == 0) last.shards.first = slice.shards.first;
    last.until = slice.until;
    last.busy += slice.busy;
    last.shards.count += slice.shards.count;
    last.parts += slice.parts;
  }
  return result;
}

std::vector<LaneBars::Bar> LaneBars::visible(std::span<const Bar> bars, Duration thinnest) {
  std::vector<Bar> result;
  for (const Bar& whole : merge(bars, thinnest)) {
    if (whole.machine_share < 1) {
      std::ranges::copy(cut_by_load(whole, bars.first(whole.parts), thinnest), std::back_inserter(result));
    } else {
      result.push_back(whole);
    }
    bars = bars.subspan(whole.parts);
  }
  return result;
}

// Times are rounded to the fifth digit of the round's duration, and shares of time to whole per cent.
void LaneBars::write(std::span<const Bar> bars, Lane& lane) const {
  constexpr std::int64_t kMaxSteps = 100'000;
  Duration step{1};
  while ((round_.until - round_.from) / step >= kMaxSteps) step *= 10;
  const auto rounded_s = [&](Duration time) { return seconds(step * std::llround(seconds(time) / seconds(step))); };
  for (const Bar& bar : bars) {
    const double time_share = std::round(100 * seconds(bar.busy) / seconds(bar.until - bar.from)) / 100;
    lane.activity.emplace_back(bar.activity);
    lane.from_s.push_back(rounded_s(bar.from));
    lane.until_s.push_back(rounded_s(bar.until));
    lane.busy.push_back(bar.machine_share < 1 ? rounded_core_share(bar.machine_share) : time_share);
    lane.parts.push_back(bar.parts);
    lane.first_shard.push_back(bar.shards.first);
    lane.shards.push_back(bar.shards.count);
  }
}

std::vector<Lane> LaneBars::merged() const {
  constexpr std::size_t kMaxBytes = 60'000, kBytesOfBar = 42;
  constexpr int kThinnestInRound = 500;  // This is about two pixels.
  std::vector<std::vector<Bar>> shown(bars_.size());
  const Duration whole = round_.until - round_.from;
  for (Duration thinnest = whole / kThinnestInRound;; thinnest += thinnest / 2 + Duration{1}) {
    std::size_t bytes = 0;
    for (std::size_t lane = 0; lane < bars_.size(); ++lane) {
      shown[lane] = visible(bars_[lane], thinnest);
      for (const Bar& bar : shown[lane])
        bytes += kBytesOfBar + std::to_string(bar.shards.first).size() + std::to_string(bar.shards.count).size();
    }
    if (bytes <= kMaxBytes || thinnest > whole / 2) break;
  }
  std::vector<Lane> lanes = lanes_;
  for (std::size_t lane = 0; lane < lanes.size(); ++lane) write(shown[lane], lanes[lane]);
  return lanes;
}

}  // namespace stakemine::experiment
