// SPDX-License-Identifier: Apache-2.0
/// Lets training go on from a stored model.
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/learning/dataset.hpp"
#include "stakemine/learning/trained_model.hpp"

#include <string>

namespace stakemine::learning {

/// A stored model does not fit the data or the config. The message does not name the place.
class UnfitModel : public UserError {
 public:
  using UserError::UserError;
};

/// Like read_trained_model(), but the model may have been trained on data of any source. \throws UserError
[[nodiscard]] TrainedModel read_stored_model(const std::string& file);
/// The same for a model that is to go on from it. If that is a Python model, only Python reads the stored one's type.
[[nodiscard]] TrainedModel read_stored_model(const std::string& file, const config::Choice<Model>& next);

/// Checks that the stored parameters mean the same in this model on these data. \throws UnfitModel with both shapes.
void check_same_shape(const TrainedModel& stored, const config::Choice<Model>& model, const Dataset& data);

}  // namespace stakemine::learning
