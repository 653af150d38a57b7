// SPDX-License-Identifier: Apache-2.0
#include "learning/data/hidden_statistics.hpp"

#include "stakemine/core/error.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

// A value counts as rare if fewer holders than this have it. A *holder* is a group of training rows, such as a patient.
// Without groups, each row is a holder.
constexpr std::size_t kMinCommonHolders = 10;

std::size_t holder_of(const Dataset& data, std::size_t row) {
  return data.groups.empty() ? row : data.groups[row];
}

// Returns one value of a column for each of the first `count` holders that have a wanted one.
std::vector<double> values_of_holders(const Dataset& data, std::size_t column, std::size_t count, auto is_wanted) {
  std::set<std::size_t> holders;
  std::vector<double> values;
  for (std::size_t row = 0; row < data.train_count && values.size() < count; ++row) {
    const double value = data.features.row(row)[column];
    if (is_wanted(value) && holders.insert(holder_of(data, row)).second) values.push_back(value);
  }
  return values;
}

bool is_present_value(double value) {
  return !std::isnan(value);
}

// Returns the value that most holders have, if all other values together are rare.
std::optional<double> nearly_constant_value(const Dataset& data, std::size_t column) {
  // Such a value is the majority of this sample, and so its median.
  std::vector<double> sample = values_of_holders(data, column, 2 * kMinCommonHolders - 1, is_present_value);
  if (sample.empty()) return std::nullopt;
  std::ranges::sort(sample);
  const double median = sample[sample.size() / 2];
  const auto is_other = [median](double value) { return is_present_value(value) && value != median; };
  const auto is_equal = [median](double value) { return value == median; };
  const std::size_t others = values_of_holders(data, column, kMinCommonHolders, is_other).size();
  if (others == kMinCommonHolders) return std::nullopt;
  if (others >= values_of_holders(data, column, kMinCommonHolders, is_equal).size()) return std::nullopt;
  return median;
}

FeatureScale scale_of_equal_categories(std::size_t count) {
  const double share = 1 / static_cast<double>(std::max<std::size_t>(count, 2));
  return {.mean = share, .deviation = std::sqrt(share * (1 - share))};
}

}  // namespace

std::optional<double> filling_without_rare_values(const Dataset& data, std::size_t column, const std::string& name) {
  const auto is_any = [](double /*value*/) { return true; };
  const std::size_t present = values_of_holders(data, column, kMinCommonHolders, is_present_value).size();
  const std::size_t all = values_of_holders(data, column, 2 * kMinCommonHolders, is_any).size();
  if (present < kMinCommonHolders && 2 * present < all)
    throw UserError(
        fmt::format(R"({}: column "{}" has a value in fewer than {} training {}, and their mean would reveal them )"
                    R"(despite /privacy; add it to "ignore")",
                    data.name, name, kMinCommonHolders, data.groups.empty() ? "rows" : "groups"));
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
