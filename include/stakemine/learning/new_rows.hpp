// SPDX-License-Identifier: Apache-2.0
/// Applies a trained model to a table whose form the caller states. trained_model.hpp has the functions that find it
/// out.
#pragma once

#include "stakemine/config/table_format.hpp"
#include "stakemine/learning/trained_model.hpp"

#include <optional>
#include <string>
#include <vector>

namespace stakemine::learning {

/// A table of new rows. What is absent is found out from the file; in doubt, it is as in the training rows.
struct NewRows {
  std::string file;
  config::TableFormat format{};
  std::optional<DateOrder> date_order{};
};

/// As predict_file(). Texts such as "NA" are missing values, unless the model knows them as texts.
[[nodiscard]] Predictions predict_rows(const TrainedModel& trained, const NewRows& rows, const BlockRunner& runner);

/// As read_column().
[[nodiscard]] std::vector<std::string> texts_of_column(const TrainedModel& trained, const NewRows& rows,
                                                       const std::string& column);

}  // namespace stakemine::learning
