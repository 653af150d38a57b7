// SPDX-License-Identifier: Apache-2.0
/// Simple versions of the aggregation rules: rows are repeated according to their integer weights, and columns are
/// sorted.
#pragma once

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <string_view>
#include <vector>

namespace stakemine::reference {

using Rows = std::vector<std::vector<double>>;

/// One column in ascending order, with each entry repeated according to the weight of its row.
inline std::vector<double> replicated_column(const Rows& rows, const std::vector<unsigned>& weights,
                                             std::size_t column) {
  std::vector<double> values;
  for (std::size_t i = 0; i < rows.size(); ++i) values.insert(values.end(), weights[i], rows[i][column]);
  std::sort(values.begin(), values.end());
  return values;
}

inline double mean(const std::vector<double>& values) {
  return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
}

/// \param cut number of entries that trimmed_mean removes on each side.
inline std::vector<double> aggregate(std::string_view rule, const Rows& rows, const std::vector<unsigned>& weights,
                                     std::size_t cut) {
  std::vector<double> result;
  for (std::size_t column = 0; column < rows.front().size(); ++column) {
    auto values = replicated_column(rows, weights, column);
    const std::size_t n = values.size();
    if (rule == "coordinate_median") {
      values = {values[(n - 1) / 2], values[n / 2]};
    } else if (rule == "trimmed_mean") {
      values = {values.begin() + static_cast<std::ptrdiff_t>(cut), values.end() - static_cast<std::ptrdiff_t>(cut)};
    }
    result.push_back(mean(values));
  }
  return result;
}

}  // namespace stakemine::reference
