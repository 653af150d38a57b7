// SPDX-License-Identifier: Apache-2.0
/// Tracks the workers of a service that get no request until their miners have set up.
#pragma once

#include "protocol/dispatch/worker_pool.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>

namespace stakemine::protocol {

class AwaitedSetups {
 public:
  [[nodiscard]] std::size_t size() const { return waiting_.size(); }
  /// Returns how often the worker has begun to wait since its miner was last ready.
  [[nodiscard]] std::uint32_t attempts(WorkerIndex index) const {
    const auto found = attempts_.find(index);
    return found == attempts_.end() ? 0 : found->second;
  }

  void begin(WorkerIndex index) {
    if (waiting_.insert(index).second) ++attempts_[index];
  }
  /// Returns whether the worker has waited.
  bool end(WorkerIndex index, bool is_ready) {
    if (is_ready) attempts_.erase(index);
    return waiting_.erase(index) > 0;
  }

 private:
  std::set<WorkerIndex> waiting_;
  std::map<WorkerIndex, std::uint32_t> attempts_;
};

}  // namespace stakemine::protocol
