// SPDX-License-Identifier: Apache-2.0
/// The median of any number of values, in bounded memory.
#pragma once

#include "stakemine/core/archive.hpp"

#include <bit>
#include <cstdint>
#include <map>
#include <optional>

namespace stakemine::protocol {

/// A histogram. Values that agree in their exponent and their first eleven significant bits share a bin, and count as
/// the first value that was added to it. So the median is within 0.1 %.
class RunningMedian {
 public:
  /// \param value ≥ 0
  void add(double value) {
    constexpr unsigned kDroppedBits = 42;  // of the 52 bits of the fraction
    const std::uint64_t leading_bits = std::bit_cast<std::uint64_t>(value) >> kDroppedBits;
    Bin& bin = bins_.try_emplace(leading_bits, Bin{.first = value}).first->second;
    ++bin.count;
    ++count_;
  }
  /// Absent without a value.
  [[nodiscard]] std::optional<double> median() const {
    if (count_ == 0) return std::nullopt;
    const double lower = at_rank((count_ - 1) / 2);
    const double upper = at_rank(count_ / 2);
    return (lower + upper) / 2;
  }
  void serialize(Archive& archive) { archive(bins_, count_); }

 private:
  struct Bin {
    double first = 0;
    std::uint64_t count = 0;
    void serialize(Archive& archive) { archive(first, count); }
  };

  /// Returns the value with this index in ascending order.
  [[nodiscard]] double at_rank(std::uint64_t rank) const {
    for (const auto& [bits, bin] : bins_) {
      if (rank < bin.count) return bin.first;
      rank -= bin.count;
    }
    return 0;
  }

  std::map<std::uint64_t, Bin> bins_;
  std::uint64_t count_ = 0;
};

}  // namespace stakemine::protocol
