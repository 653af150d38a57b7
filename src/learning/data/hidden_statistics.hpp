// SPDX-License-Identifier: Apache-2.0
/// Keeps rare values and their counts out of the preparation of the rows. It is stored with the model, and differential
/// privacy does not cover it.
#pragma once

#include "stakemine/learning/data_source.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::learning {

/// Whether the preparation may show rare values and their counts.
enum class RareValues { shown, hidden };

/// Returns the value that fills a column's gaps if its mean would count rare values.
/// \param data has fields, not features.
/// \throws UserError if only a few training rows have a value at all.
[[nodiscard]] std::optional<double> filling_without_rare_values(const Dataset& data, std::size_t column,
                                                                const std::string& name);

/// Returns the scales of the features that are not standardized by their exact mean and deviation. Listed categories
/// are scaled as if they were equally frequent. With RareValues::hidden, a feature that only a few rows change is
/// treated as a constant one.
[[nodiscard]] std::vector<std::optional<FeatureScale>> fixed_scales(const Dataset& data,
                                                                    std::span<const RawColumn> columns,
                                                                    RareValues rare_values);

/// Removes the counts of missing values.
void forget_counts(AppliedPreparation& preparation);

}  // namespace stakemine::learning
