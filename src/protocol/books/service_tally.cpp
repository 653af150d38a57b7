// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/service_tally.hpp"

#include <algorithm>
#include <bit>

namespace stakemine::protocol {
namespace {

std::uint64_t leading_bits_of(Duration time) {
  constexpr int kKeptBits = 14;
  const auto nanoseconds = static_cast<std::uint64_t>(time.count());
  const int dropped_bits = std::max(0, static_cast<int>(std::bit_width(nanoseconds)) - kKeptBits);
  return nanoseconds >> dropped_bits << dropped_bits;
}

}  // namespace

void ResponseTimes::add(Duration time) {
  constexpr std::size_t kMaxBins = std::size_t{1} << 20;  // Merging leaves less than half as many.
  if (bins_.size() == kMaxBins) merge_neighbours();
  bins_.push_back({.longest = time, .count = 1});
}

std::vector<ResponseTimes::Bin> ResponseTimes::sorted() const {
  std::vector<Bin> bins = bins_;
  std::ranges::sort(bins, {}, &Bin::longest);
  return bins;
}

void ResponseTimes::merge_neighbours() {
  const std::vector<Bin> bins = sorted();
  bins_.clear();
  for (const Bin& bin : bins) {
    const bool is_new = bins_.empty() || leading_bits_of(bins_.back().longest) != leading_bits_of(bin.longest);
    if (is_new) bins_.emplace_back();
    bins_.back().longest = bin.longest;
    bins_.back().count += bin.count;
  }
}

void BacklogCurve::note(Duration time, std::uint64_t backlog) {
  constexpr std::uint64_t kMaxIntervals = 256;
  const auto nanoseconds = static_cast<std::uint64_t>(time.count());
  while (nanoseconds >> doublings_ >= kMaxIntervals) double_intervals();
  const std::size_t index = nanoseconds >> doublings_;
  peaks_.resize(index + 1, latest_);  // New intervals begin with the backlog that the last event has left.
  peaks_[index] = std::max(peaks_[index], backlog);
  latest_ = backlog;
}

std::uint64_t BacklogCurve::peak() const {
  return peaks_.empty() ? 0 : std::ranges::max(peaks_);
}

void BacklogCurve::double_intervals() {
  std::vector<std::uint64_t> merged((peaks_.size() + 1) / 2);
  for (std::size_t index = 0; index < peaks_.size(); ++index)
    merged[index / 2] = std::max(merged[index / 2], peaks_[index]);
  peaks_ = std::move(merged);
  ++doublings_;
}

void ServiceTally::add(Round round, const ServiceWindow& window, std::span<const MinerIndex> miners) {
  totals.requests += window.totals.requests;
  totals.answered += window.totals.answered;
  totals.response_s += window.totals.response_s;
  totals.waiting_s += window.totals.waiting_s;
  totals.arrivals_s += window.totals.arrivals_s;
  totals.duration_s += window.totals.duration_s;
  totals.middle_backlog += window.totals.middle_backlog;
  totals.last_backlog += window.totals.last_backlog;
  for (const Duration time : window.response_times) response_times.add(time);
  for (std::size_t place = 0; place < window.routing.size(); ++place) routing[miners[place]] += window.routing[place];
  if (window.backlog.peak() <= backlog.peak()) return;
  backlog = window.backlog;
  backlog_round = round;
}

}  // namespace stakemine::protocol
