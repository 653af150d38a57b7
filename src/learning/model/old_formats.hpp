// SPDX-License-Identifier: Apache-2.0
/// Repairs the models that earlier releases stored.
#pragma once

#include "stakemine/learning/trained_model.hpp"

namespace stakemine::learning {

/// The reader of model.json calls this once.
void upgrade(TrainedModel& trained);
/// Which of the model's two classes is to be found; absent if that is unknown.
[[nodiscard]] std::optional<std::string> positive_class_of(const TrainedModel& trained);

}  // namespace stakemine::learning
