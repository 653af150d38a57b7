// SPDX-License-Identifier: Apache-2.0
/// Records which of the configured faults have struck a run. A study needs this to know whether its seeds have seen
/// every fault, because a frequent and harmless fault would otherwise hide a rare and costly one.
#pragma once

#include <atomic>
#include <vector>

namespace stakemine::network {

/// Whether one fault has struck. Thread-safe. It keeps no count, because a run may ask twice about the same draw.
class StrikeFlag {
 public:
  void set() {
    if (!is_set()) is_set_.store(true, std::memory_order_relaxed);
  }
  [[nodiscard]] bool is_set() const { return is_set_.load(std::memory_order_relaxed); }

 private:
  std::atomic<bool> is_set_ = false;
};

struct FaultStrikes {
  StrikeFlag loss{}, duplicates{}, reordering{};
  std::vector<StrikeFlag> churn;       ///< [entries of `churn`]
  std::vector<StrikeFlag> cuts;        ///< [entries of `hub_outage`, followed by those of `partitions`]
  std::vector<StrikeFlag> stragglers;  ///< [groups of miners]
};

}  // namespace stakemine::network
