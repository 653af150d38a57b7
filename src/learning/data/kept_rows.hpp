// SPDX-License-Identifier: Apache-2.0
/// Keeps the features of only some rows in memory, for a rank that needs no others.
#pragma once

#include "stakemine/core/ranks.hpp"
#include "stakemine/learning/config.hpp"
#include "stakemine/learning/data_source.hpp"

#include <span>

namespace stakemine::learning {

/// Replaces the features of dense data by those of `rows`. All rows keep their indices and labels; reading the features
/// of any other row is a bug. If the data were loaded without features, these are read from `source`.
void keep_rows(Dataset& data, std::span<const IndexRange> rows, Precision precision, const DataSource& source);

}  // namespace stakemine::learning
