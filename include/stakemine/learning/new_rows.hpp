// SPDX-License-Identifier: Apache-2.0
/// Applies a trained model to a table whose form the caller states. trained_model.hpp has the functions that find it
/// out.
#pragma once

#include "stakemine/input/table_format.hpp"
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

/// Prepares all rows like the training rows and predicts them. The table needs the columns of the features, in any
/// order. Texts such as "NA" are missing values, unless the model knows them as texts.
/// \throws UserError for a bad file, or if the model was not trained on a CSV file.
[[nodiscard]] Predictions predict_rows(const TrainedModel& trained, const NewRows& rows, const BlockRunner& runner);

/// The fields of one column, such as the patients' identifiers. \throws UserError
[[nodiscard]] std::vector<std::string> texts_of_column(const TrainedModel& trained, const NewRows& rows,
                                                       const std::string& column);

}  // namespace stakemine::learning
