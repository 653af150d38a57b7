// SPDX-License-Identifier: Apache-2.0
/// A heap from which any entry can be removed.
#pragma once

#include "stakemine/core/archive.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace stakemine::network {

/// The smallest key is on top. An entry is known by its slot, under which the heap keeps its position in a list that
/// many heaps share. All changes take O(log n).
class IndexedHeap {
 public:
  struct Entry {
    double key = 0;
    std::uint32_t item = 0, slot = 0;
    void serialize(Archive& archive) { archive(key, item, slot); }
  };
  using Positions = std::vector<std::uint32_t>;

  [[nodiscard]] bool empty() const { return entries_.empty(); }
  [[nodiscard]] const Entry& top() const { return entries_.front(); }

  void push(const Entry& entry, Positions& positions) {
    entries_.emplace_back();
    settle(entry, entries_.size() - 1, positions);
  }

  void erase(std::uint32_t slot, Positions& positions) {
    const Entry last = entries_.back();
    entries_.pop_back();
    if (last.slot != slot) settle(last, positions[slot], positions);
  }

  /// Replaces the entry that has the same slot.
  void replace(const Entry& entry, Positions& positions) { settle(entry, positions[entry.slot], positions); }

  void serialize(Archive& archive) { archive(entries_); }

 private:
  static constexpr std::size_t kChildren = 4;

  // Moves the hole up or down until the entry fits into it.
  void settle(const Entry& entry, std::size_t hole, Positions& positions) {
    const auto fill = [&](const Entry& with) {
      entries_[hole] = with;
      positions[with.slot] = static_cast<std::uint32_t>(hole);
    };
    for (; hole > 0 && entry.key < entries_[(hole - 1) / kChildren].key; hole = (hole - 1) / kChildren)
      fill(entries_[(hole - 1) / kChildren]);
    for (std::size_t first = kChildren * hole + 1; first < entries_.size(); first = kChildren * hole + 1) {
      std::size_t least = first;
      for (std::size_t child = first + 1; child < std::min(first + kChildren, entries_.size()); ++child)
        if (entries_[child].key < entries_[least].key) least = child;
      if (entries_[least].key >= entry.key) break;
      fill(entries_[least]);
      hole = least;
    }
    fill(entry);
  }

  std::vector<Entry> entries_;
};

}  // namespace stakemine::network
