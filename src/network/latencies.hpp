// SPDX-License-Identifier: Apache-2.0
/// The latencies of the nodes of a star.
#pragma once

#include "stakemine/core/time.hpp"

#include <algorithm>
#include <functional>
#include <span>
#include <vector>

namespace stakemine::network {

/// Stores only one latency if all are equal.
class Latencies {
 public:
  explicit Latencies(std::span<const Duration> all) : size_(all.size()) {
    const bool differ = std::ranges::adjacent_find(all, std::not_equal_to<>{}) != all.end();
    values_.assign(all.begin(), differ || all.empty() ? all.end() : all.begin() + 1);
  }
  [[nodiscard]] Duration operator[](std::size_t node) const { return values_[values_.size() == 1 ? 0 : node]; }
  [[nodiscard]] bool are_equal() const { return values_.size() == 1; }
  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  std::vector<Duration> values_;
  std::size_t size_;
};

}  // namespace stakemine::network
