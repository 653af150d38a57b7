// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/test_rows.hpp"

#include <algorithm>
#include <vector>

namespace stakemine::learning {

TestRows describe_test_rows(const Dataset& data) {
  TestRows rows{.count = data.rows() - data.train_count};
  if (data.labels.empty() || rows.count == 0) return rows;
  std::vector<std::uint64_t> by_class(data.class_names.size());
  for (std::size_t row = data.train_count; row < data.rows(); ++row) ++by_class[data.labels[row]];
  rows.most_frequent_class = static_cast<double>(std::ranges::max(by_class)) / static_cast<double>(rows.count);
  return rows;
}

}  // namespace stakemine::learning
