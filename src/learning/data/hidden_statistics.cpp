// SPDX-License-Identifier: Apache-2.0
#include "learning/data/hidden_statistics.hpp"

#include "stakemine/core/error.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

// What fewer training rows have is rare.
constexpr std::size_t kMinCommonRows = 10;

// Returns the first values of a column that are not missing, at most `count`.
std::vector<double> first_present_values(const Dataset& data, std::size_t column, std::size_t count) {
  std::vector<double> values;
  for (std::size_t row = 0; row < data.train_count && values.size() < count; ++row)
    if (const double value = data.features.row(row)[column]; !std::isnan(value)) values.push_back(value);
  return values;
}

// Returns the value that most training rows have, if all other values together are rare.
std::optional<double> nearly_constant_value(const Dataset& data, std::size_t column) {
  // Such a value is the majority of this sample, and so its median.
  std::vector<double> sample = first_present_values(data, column, 2 * kMinCommonRows - 1);
  if (sample.empty()) return std::nullopt;
  std::ranges::sort(sample);
  const double median = sample[sample.size() / 2];
  std::size_t equal = 0;
  std::size_t others = 0;
  for (std::size_t row = 0; row < data.train_count && others < kMinCommonRows; ++row) {
    const double value = data.features.row(row)[column];
    if (value == median) {
      ++equal;
    } else if (!std::isnan(value)) {
      ++others;
    }
  }
  if (others >= kMinCommonRows || others >= equal) return std::nullopt;
  return median;
}

FeatureScale scale_of_equal_categories(std::size_t count) {
  const double share = 1 / static_cast<double>(std::max<std::size_t>(count, 2));
  return {.mean = share, .deviation = std::sqrt(share * (1 - share))};
}

}  // namespace

std::optional<double> filling_without_rare_values(const Dataset& data, std::size_t column, const std::string& name) {
  const std::size_t present = first_present_values(data, column, kMinCommonRows).size();
  if (present < kMinCommonRows && 2 * present < data.train_count)
    throw UserError(
        fmt::format(R"({}: column "{}" has a value in fewer than {} training rows, and their mean would reveal them )"
                    R"(despite /privacy; add it to "ignore")",
                    data.name, name, kMinCommonRows));
  return nearly_constant_value(data, column);
}

std::vector<std::optional<FeatureScale>> fixed_scales(const Dataset& data, std::span<const RawColumn> columns,
                                                      RareValues rare_values) {
  std::map<std::string_view, std::size_t> category_counts;
  for (const RawColumn& column : columns)
    if (!column.categories.empty()) category_counts[column.name] = column.categories.size();
  const std::vector<Feature>& features = data.preparation.features;
  std::vector<std::optional<FeatureScale>> scales(data.features.columns);
  for (std::size_t index = 0; index < scales.size(); ++index) {
    const auto listed = index < features.size() ? category_counts.find(features[index].column) : category_counts.end();
    if (listed != category_counts.end()) {
      scales[index] = scale_of_equal_categories(listed->second);
    } else if (rare_values == RareValues::hidden) {
      if (const auto value = nearly_constant_value(data, index)) scales[index] = {.mean = *value, .deviation = 1};
    }
  }
  return scales;
}

void forget_counts(AppliedPreparation& preparation) {
  preparation.rows_left_out.reset();
  for (Feature& feature : preparation.features) {
    feature.filled = 0;
    feature.filled_in_training.reset();
  }
}

}  // namespace stakemine::learning
