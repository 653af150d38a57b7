// SPDX-License-Identifier: Apache-2.0
/// First-in, first-out lines of requests. They share one array of links, so a line needs no memory of its own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace stakemine::protocol {

/// Requests are numbered from 0 in the order of their arrival. Each call takes amortised O(1).
class RequestLines {
 public:
  RequestLines(std::size_t lines, std::size_t requests) : lines_(lines), entries_(requests) {}

  [[nodiscard]] bool is_empty(std::uint32_t line) const { return lines_[line].first == kNone; }
  /// The number of requests in all lines.
  [[nodiscard]] std::uint64_t size() const { return size_; }

  void push(std::uint32_t line, std::uint32_t request) {
    entries_[request] = {.next = kNone, .line = line};
    if (is_empty(line)) {
      lines_[line].first = request;
    } else {
      entries_[lines_[line].last].next = request;
    }
    lines_[line].last = request;
    ++size_;
  }

  /// Requires a line that is not empty.
  [[nodiscard]] std::uint32_t pop(std::uint32_t line) {
    const std::uint32_t request = lines_[line].first;
    lines_[line].first = entries_[request].next;
    entries_[request].line = kNone;
    --size_;
    return request;
  }

  /// Returns the line of the oldest request. Requires that one waits, and that none was ever pushed twice.
  [[nodiscard]] std::uint32_t line_of_oldest() {
    while (entries_[oldest_].line == kNone) ++oldest_;
    return entries_[oldest_].line;
  }

 private:
  static constexpr std::uint32_t kNone = UINT32_MAX;
  struct Line {
    std::uint32_t first = kNone, last = kNone;
  };
  struct Entry {
    std::uint32_t next = kNone;
    std::uint32_t line = kNone;  // kNone unless the request waits
  };

  std::vector<Line> lines_;
  std::vector<Entry> entries_;  // [requests]
  std::uint64_t size_ = 0;
  std::uint32_t oldest_ = 0;  // No earlier request waits.
};

}  // namespace stakemine::protocol
