// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/test_rows.hpp"

#include "core/tree_sum.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <vector>

namespace stakemine::learning {
namespace {

double error_of_training_mean(const Dataset& data) {
  const std::span<const double> targets = data.targets;
  const double mean = tree_sum(targets.first(data.train_count)) / static_cast<double>(data.train_count);
  std::vector<double> squares;
  for (const double target : targets.subspan(data.train_count)) squares.push_back((target - mean) * (target - mean));
  return std::sqrt(tree_sum(squares) / static_cast<double>(squares.size()));
}

}  // namespace

TestRows describe_test_rows(const Dataset& data) {
  TestRows rows{.count = data.rows() - data.train_count};
  if (data.copied_test_rows > 0) rows.copies = static_cast<double>(data.copied_test_rows);
  if (!data.groups.empty()) {
    const auto tested = std::span{data.groups}.subspan(data.train_count);
    rows.groups = static_cast<double>(std::set(tested.begin(), tested.end()).size());
  }
  if (data.targets.size() == data.rows() && rows.count > 0) rows.rmse_of_mean = error_of_training_mean(data);
  if (data.labels.empty() || rows.count == 0) return rows;
  std::vector<std::uint64_t> by_class(data.class_names.size());
  for (std::size_t row = data.train_count; row < data.rows(); ++row) ++by_class[data.labels[row]];
  rows.most_frequent_class = static_cast<double>(std::ranges::max(by_class)) / static_cast<double>(rows.count);
  return rows;
}

}  // namespace stakemine::learning
