// SPDX-License-Identifier: Apache-2.0
/// Computes features from the columns of a CSV file: one for each number or date, and one for each text of a column of
/// texts (one-hot encoding).
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/core/matrix.hpp"
#include "stakemine/learning/data_source.hpp"

#include "learning/data/hidden_statistics.hpp"

#include <span>

namespace stakemine::learning {

/// \param fields [n, columns] numbers, or indices of texts; NaN for missing numbers. \return [n, features] with the
/// missing numbers replaced by Feature::if_missing if it is set. A text that no feature stands for gives only zeros.
/// \throws UserError that names the file, if the features do not fit in memory.
[[nodiscard]] Matrix compute_features(const std::string& file, const Matrix& fields, std::span<const RawColumn> columns,
                                      std::span<const Feature> features, const BlockRunner& runner);

/// Replaces the fields of the data, which are split already, by features, and describes them in data.preparation. Means,
/// and the texts of columns without categories, are taken from the training rows alone. \throws UserError if a column
/// has no value in the training rows.
void encode_columns(Dataset& data, std::span<const RawColumn> columns, MissingValues missing, RareValues rare_values,
                    const BlockRunner& runner);

/// The number of training rows without a value in this column of the fields.
[[nodiscard]] std::uint64_t missing_in_training(const Dataset& data, std::size_t column);

}  // namespace stakemine::learning
