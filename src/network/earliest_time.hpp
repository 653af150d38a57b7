// SPDX-License-Identifier: Apache-2.0
/// Finds the earliest of many events whose times change often.
#pragma once

#include "stakemine/core/archive.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

namespace stakemine::network {

/// A tournament tree: leaf i holds the time of item i, and an inner node the smaller of its two children. Unlike a
/// heap, it needs no positions, and an update stops as soon as it has no effect. O(log n) per update, and O(log n) to
/// find the earliest item.
class EarliestTime {
 public:
  /// Makes room for `count` items; new items have no time.
  void resize(std::size_t count) {
    if (count <= leaves_) return;
    std::size_t leaves = leaves_ == 0 ? 1 : leaves_;
    while (leaves < count) leaves *= 2;
    std::vector<double> nodes(2 * leaves, kNone);
    for (std::size_t i = 0; i < leaves_; ++i) nodes[leaves + i] = nodes_[leaves_ + i];
    for (std::size_t node = leaves; node-- > 1;) nodes[node] = less(nodes[2 * node], nodes[2 * node + 1]);
    nodes_ = std::move(nodes);
    leaves_ = leaves;
  }

  void set(std::uint32_t item, double time) {
    std::size_t node = leaves_ + item;
    nodes_[node] = time;
    for (node /= 2; node >= 1; node /= 2) {
      const double first = less(nodes_[2 * node], nodes_[2 * node + 1]);
      if (nodes_[node] == first) return;
      nodes_[node] = first;
    }
  }
  void clear(std::uint32_t item) { set(item, kNone); }

  /// The earliest time; infinity if no item has one.
  [[nodiscard]] double time() const { return leaves_ == 0 ? kNone : nodes_[1]; }
  /// The earliest item, with the smaller number if times are equal. \pre some item has a time
  [[nodiscard]] std::uint32_t item() const {
    std::size_t node = 1;
    while (node < leaves_) node = nodes_[2 * node] == nodes_[1] ? 2 * node : 2 * node + 1;
    return static_cast<std::uint32_t>(node - leaves_);
  }

  void serialize(Archive& archive) { archive(leaves_, nodes_); }

 private:
  static constexpr double kNone = std::numeric_limits<double>::infinity();
  static double less(double a, double b) { return b < a ? b : a; }

  std::size_t leaves_ = 0;
  std::vector<double> nodes_;
};

}  // namespace stakemine::network
