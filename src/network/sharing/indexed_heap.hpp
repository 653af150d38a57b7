// SPDX-License-Identifier: Apache-2.0
/// A heap from which any entry can be removed.
#pragma once

#include "stakemine/core/archive.hpp"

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

  [[gnu::always_inline]] void push(Entry entry, Positions& positions) {
    entries_.emplace_back();
    put(entry, rise(entry.key, entries_.size() - 1, positions), positions);
  }

  [[gnu::always_inline]] void erase(std::uint32_t slot, Positions& positions) {
    const Entry last = entries_.back();
    entries_.pop_back();
    if (last.slot != slot) settle(last, positions[slot], positions);
  }

  /// Replaces the entry that has the same slot.
  void replace(const Entry& entry, Positions& positions) { settle(entry, positions[entry.slot], positions); }

  void serialize(Archive& archive) { archive(entries_); }

 private:
  static constexpr std::size_t kChildren = 4;

  [[gnu::always_inline]] void put(Entry entry, std::size_t hole, Positions& positions) {
    entries_[hole] = entry;
    positions[entry.slot] = static_cast<std::uint32_t>(hole);
  }

  [[gnu::always_inline]] std::size_t rise(double key, std::size_t hole, Positions& positions) {
    for (; hole > 0 && key < entries_[(hole - 1) / kChildren].key; hole = (hole - 1) / kChildren)
      put(entries_[(hole - 1) / kChildren], hole, positions);
    return hole;
  }

  // The first one at a tie. No branch depends on the keys, since the processor could not predict it.
  [[nodiscard, gnu::always_inline]] std::size_t least_child(std::size_t first) const {
    const auto lesser = [this](std::size_t left, std::size_t right) {
      return left + ((right - left) & -static_cast<std::size_t>(entries_[right].key < entries_[left].key));
    };
    if (first + kChildren <= entries_.size()) return lesser(lesser(first, first + 1), lesser(first + 2, first + 3));
    std::size_t least = first;
    for (std::size_t child = first + 1; child < entries_.size(); ++child) least = lesser(least, child);
    return least;
  }

  // Moves the hole up or down until the entry fits into it.
  [[gnu::noinline]] void settle(Entry entry, std::size_t hole, Positions& positions) {
    hole = rise(entry.key, hole, positions);
    while (kChildren * hole + 1 < entries_.size()) {
      const std::size_t least = least_child(kChildren * hole + 1);
      if (entries_[least].key >= entry.key) break;
      put(entries_[least], hole, positions);
      hole = least;
    }
    put(entry, hole, positions);
  }

  std::vector<Entry> entries_;
};

}  // namespace stakemine::network
