// SPDX-License-Identifier: Apache-2.0
/// Stores the split with a model, so that training can go on without testing on rows that the model has seen.
#pragma once

#include "stakemine/learning/data_source.hpp"

namespace stakemine::learning {

/// \param raw in the source's order. \param split both parts ascending.
[[nodiscard]] StoredSplit store_split(const DataSource::Raw& raw, const Split& split);

/// Whether the data have the training rows of a stored split. Without a checksum, only the number of rows can tell.
[[nodiscard]] bool has_rows_of_split(const DataSource::Raw& raw, const StoredSplit& stored);

/// Changes the split that the config asks for, so that no training row of the request's model is a test row. Rows are
/// known by their places, so a file may grow at its end. Warns if the rows are not recognised.
void continue_split(const DataSource& source, const DataSource::Raw& raw, const DataRequest& request, Split& split);

}  // namespace stakemine::learning
