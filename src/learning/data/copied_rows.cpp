// SPDX-License-Identifier: Apache-2.0
#include "learning/data/copied_rows.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <functional>
#include <map>
#include <numeric>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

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

// A hash table of different rows, with linear probing. Rows are equal if their features and their label are.
class DistinctRows {
 public:
  DistinctRows(const Dataset& data, std::size_t rows) : data_(data), slots_(2 * rows + 1, kFree) {}

  // Returns the first row that was added and equals this one, which may be the row itself.
  std::uint32_t add(std::uint32_t row) {
    std::uint32_t& first = slots_[slot_of(row)];
    if (first == kFree) first = row;
    return first;
  }
  [[nodiscard]] bool contains(std::uint32_t row) const { return slots_[slot_of(row)] != kFree; }

 private:
  static constexpr std::uint32_t kFree = ~std::uint32_t{0};

  [[nodiscard]] std::pair<std::string_view, double> key_of(std::uint32_t row) const {
    return {bytes_of_features(data_, row), data_.labels.empty() ? data_.targets[row] : data_.labels[row]};
  }
  [[nodiscard]] std::size_t slot_of(std::uint32_t row) const {
    const auto key = key_of(row);
    std::size_t slot = (std::hash<std::string_view>{}(key.first) + std::hash<double>{}(key.second)) % slots_.size();
    while (slots_[slot] != kFree && key_of(slots_[slot]) != key) slot = (slot + 1) % slots_.size();
    return slot;
  }

  const Dataset& data_;
  std::vector<std::uint32_t> slots_;
};

// A union-find structure, in which the first row of a set stands for it.
class RowSets {
 public:
  explicit RowSets(std::size_t rows) : parents_(rows) { std::iota(parents_.begin(), parents_.end(), 0U); }

  std::uint32_t first_of(std::uint32_t row) {
    while (parents_[row] != row) {
      parents_[row] = parents_[parents_[row]];
      row = parents_[row];
    }
    return row;
  }
  void join(std::uint32_t row, std::uint32_t other) {
    const std::uint32_t first = first_of(row);
    const std::uint32_t other_first = first_of(other);
    parents_[std::max(first, other_first)] = std::min(first, other_first);
  }

 private:
  std::vector<std::uint32_t> parents_;
};

}  // namespace

std::uint64_t count_copied_test_rows(const Dataset& data, const Split& split) {
  constexpr double kMargin = 10;  // Columns that depend on each other give more equal rows than independent ones.
  if (split.test.empty()) return 0;
  DistinctRows trained{data, split.train.size()};
  for (const std::uint32_t row : split.train) trained.add(row);
  const auto copies = std::ranges::count_if(split.test, [&](std::uint32_t row) { return trained.contains(row); });
  if (copies == 0) return 0;
  const double expected = chance_of_equal_rows(data) * static_cast<double>(split.train.size() * split.test.size());
  if (static_cast<double>(copies) <= kMargin * (expected + std::sqrt(expected))) return 0;
  return static_cast<std::uint64_t>(copies);
}

std::vector<std::uint32_t> groups_of_equal_rows(const Dataset& data) {
  RowSets sets{data.rows()};
  DistinctRows distinct{data, data.rows()};
  for (std::uint32_t row = 0; row < data.rows(); ++row) sets.join(row, distinct.add(row));
  std::map<std::uint32_t, std::uint32_t> first_of_group;
  for (std::uint32_t row = 0; row < data.groups.size(); ++row)
    sets.join(row, first_of_group.try_emplace(data.groups[row], row).first->second);

  std::vector<std::uint32_t> groups(data.rows());
  std::uint32_t count = 0;
  for (std::uint32_t row = 0; row < data.rows(); ++row) {
    const std::uint32_t first = sets.first_of(row);
    if (first == row) groups[row] = count++;
    groups[row] = groups[first];
  }
  return groups;
}

}  // namespace stakemine::learning
