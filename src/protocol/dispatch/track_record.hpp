// SPDX-License-Identifier: Apache-2.0
/// Tells from a worker's recent chunks how reliable it is.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>

namespace stakemine::protocol {

/// Workers and chunks are sorted into classes by their failures: none, one, and this many or more.
inline constexpr std::uint8_t kRepeatedFailures = 2;
template <class Value>
using ByFailures = std::array<Value, kRepeatedFailures + 1>;

class TrackRecord {
 public:
  void add_failure() {
    if (failures_ < std::numeric_limits<std::uint8_t>::max()) ++failures_;
  }
  /// Old chunks lose their weight, so that a worker that turns bad is soon noticed.
  void add_result() {
    if (++results_ < kRememberedResults) return;
    results_ /= 2;
    failures_ /= 2;
  }

  [[nodiscard]] bool has_failures() const { return failures_ > 0; }
  /// Counts the failures that no result makes up for. A worker of class 0 is *reliable*.
  [[nodiscard]] std::uint8_t failure_class() const {
    return static_cast<std::uint8_t>(std::clamp<int>(failures_ - kFailuresPerResult * results_, 0, kRepeatedFailures));
  }
  /// Estimates the share of its chunks that the worker finishes. Two failures may be chance, and do not lower it.
  [[nodiscard]] double success_rate() const {
    return (results_ + 1.0) / (results_ + 1 + std::max(0, failures_ - kRepeatedFailures));
  }

 private:
  static constexpr int kFailuresPerResult = 3, kRememberedResults = 8;

  std::uint8_t results_ = 0, failures_ = 0;
};

}  // namespace stakemine::protocol
