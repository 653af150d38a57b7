// SPDX-License-Identifier: Apache-2.0
#include "learning/data/copied_rows.hpp"

#include "core/input_warnings.hpp"

#include <bit>
#include <cmath>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace stakemine::learning {
namespace {

// Missing values are NaN, so rows are compared by their bytes.
std::string_view bytes_of_features(const Dataset& data, std::uint32_t row) {
  const std::span<const double> features = data.features.row(row);
  return {reinterpret_cast<const char*>(features.data()), features.size_bytes()};
}

// The probability that two rows are equal if their columns are independent, from a sample of the rows.
double chance_of_equal_rows(const Dataset& data) {
  constexpr std::size_t kSampledRows = 4096;
  const std::size_t step = (data.rows() / kSampledRows) | 1U;
  double chance = 1;
  for (std::size_t column = 0; column < data.features.columns && chance > 0; ++column) {
    std::map<std::uint64_t, double> counts;
    double rows = 0, equal_pairs = 0;
    for (std::size_t row = 0; row < data.rows(); row += step, ++rows)
      equal_pairs += counts[std::bit_cast<std::uint64_t>(data.features.row(row)[column])]++;
    chance *= equal_pairs / (rows * (rows - 1) / 2);
  }
  return chance;
}

}  // namespace

std::uint64_t report_copied_rows(const Dataset& data, const Split& split) {
  constexpr std::size_t kNamed = 3;
  constexpr double kMargin = 10;  // Columns that depend on each other give more equal rows than independent ones.
  if (split.test.empty()) return 0;
  const auto key_of = [&](std::uint32_t row) {
    return std::pair{bytes_of_features(data, row), data.labels.empty() ? data.targets[row] : data.labels[row]};
  };
  // A hash table of the different training rows, with linear probing.
  constexpr std::uint32_t kFree = ~std::uint32_t{0};
  std::vector<std::uint32_t> slots(2 * split.train.size() + 1, kFree);
  const auto slot_of = [&](std::uint32_t row) -> std::uint32_t& {
    const auto key = key_of(row);
    std::size_t slot = (std::hash<std::string_view>{}(key.first) + std::hash<double>{}(key.second)) % slots.size();
    while (slots[slot] != kFree && key_of(slots[slot]) != key) slot = (slot + 1) % slots.size();
    return slots[slot];
  };
  for (const std::uint32_t row : split.train)
    if (std::uint32_t& slot = slot_of(row); slot == kFree) slot = row;
  std::uint64_t copies = 0;
  std::string named;
  for (const std::uint32_t row : split.test)
    if (const std::uint32_t original = slot_of(row); original != kFree && ++copies <= kNamed)
      named += fmt::format("{}row {} equals row {}", copies > 1 ? ", " : "", row + 1, original + 1);
  if (copies == 0) return 0;
  const double expected = chance_of_equal_rows(data) * static_cast<double>(split.train.size() * split.test.size());
  if (static_cast<double>(copies) <= kMargin * (expected + std::sqrt(expected))) return 0;
  warn_with_kind(data.name,
                 fmt::format("the test rows have copies of training rows: {} of {} test rows equal a "
                             "training row (among the rows in use, {}{}), so the "
                             "scores may be too good; remove the copies, or give them "
                             R"(one value in a "group_column")",
                             copies, split.test.size(), named, copies > kNamed ? ", …" : ""),
                 "copied_rows");
  return copies;
}

}  // namespace stakemine::learning
