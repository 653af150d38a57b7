// SPDX-License-Identifier: Apache-2.0
/// A queue of idle workers, from which entries leave near the front.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace stakemine::protocol {

/// A std::deque would need far longer to find an entry by its position.
class IdleList {
 public:
  struct Entry {
    std::uint32_t worker = 0;
    std::uint32_t ticket = 0;  ///< The entry is valid only while this equals Worker::ticket.
  };

  [[nodiscard]] std::size_t size() const { return entries_.size() - first_; }
  [[nodiscard]] bool empty() const { return entries_.empty(); }
  [[nodiscard]] Entry operator[](std::size_t position) const { return entries_[first_ + position]; }
  void push_back(Entry entry) { entries_.push_back(entry); }
  /// Takes amortised O(position).
  void erase(std::size_t position) {
    // Close the gap from the front.
    for (std::size_t i = first_ + position; i > first_; --i) entries_[i] = entries_[i - 1];
    ++first_;
    // Remove the entries that have left, once they are half of the vector.
    if (2 * first_ < entries_.size()) return;
    entries_.erase(entries_.begin(), entries_.begin() + static_cast<std::ptrdiff_t>(first_));
    first_ = 0;
  }
  template <class Predicate>
  void erase_if(const Predicate& is_unwanted) {
    entries_.erase(entries_.begin(), entries_.begin() + static_cast<std::ptrdiff_t>(first_));
    first_ = 0;
    std::erase_if(entries_, is_unwanted);
  }

 private:
  std::vector<Entry> entries_;
  std::size_t first_ = 0;  // The entries before it have left.
};

}  // namespace stakemine::protocol
