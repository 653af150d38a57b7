// SPDX-License-Identifier: Apache-2.0
/// Shows without a queue that a link is not full.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::network {

/// Transfers with known rates and ends. Those that have ended stay in the list until their rates seem to fill the link.
/// One pass then removes them all. A transfer costs O(1) amortised.
template <class Time>
class RunningRates {
 public:
  struct Entry {
    Time end;
    double rate;
    std::uint32_t item;
  };

  explicit RunningRates(double capacity) : most_rate_(kHighLoad * capacity) {}

  void add(Entry entry) {
    entries_.emplace_back() = entry;
    rate_ += entry.rate;
    allowed_visits_ += kVisitsPerEntry;
  }

  /// True only if this rate fits beside the transfers that end after `time`. It gives up if passes become frequent.
  [[nodiscard]] bool has_room(Time time, double rate) {
    if (rate_ + rate > most_rate_ && entries_.size() <= allowed_visits_) {
      allowed_visits_ -= entries_.size();
      remove_until(time);
    }
    return rate_ + rate <= most_rate_;
  }

  void remove_until(Time time) {
    std::size_t kept = 0;
    for (const Entry entry : entries_) {
      entries_[kept] = entry;
      kept += static_cast<std::size_t>(entry.end > time);
    }
    entries_.resize(kept);
    double rate = 0;
    for (const Entry& entry : entries_) rate += entry.rate;
    rate_ = rate;
  }

  /// Some may have ended.
  [[nodiscard]] std::span<const Entry> entries() const { return entries_; }

 private:
  static constexpr double kHighLoad = 0.99;  // leaves room for rounding
  static constexpr std::size_t kVisitsPerEntry = 32;

  std::vector<Entry> entries_;
  double most_rate_, rate_ = 0;
  std::size_t allowed_visits_ = 0;
};

}  // namespace stakemine::network
