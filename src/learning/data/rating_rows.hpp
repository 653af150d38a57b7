// SPDX-License-Identifier: Apache-2.0
/// Gives validators rows of their own, so that the test rows stay unseen if ratings steer the model.
#pragma once

#include "stakemine/learning/dataset.hpp"

namespace stakemine::learning {

/// Takes every second test row of each class out of the data, or every second group, and returns them as a data set.
/// The choice depends on the order of the rows alone, so a run that continues a model makes the same choice.
/// \param data prepared, with test rows, and with all features in memory in double precision.
/// \throws UserError if the test rows cannot be divided.
[[nodiscard]] Dataset take_rating_rows(Dataset& data);

}  // namespace stakemine::learning
