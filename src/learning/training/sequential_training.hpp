// SPDX-License-Identifier: Apache-2.0
/// Training methods that may compute one update at a time only, such as a function in another language.
#pragma once

#include "stakemine/learning/training.hpp"

namespace stakemine::learning {

class SequentialTraining : public Training {
 public:
  /// Whether the updates of a round must be computed one after another, in the order of the miners.
  [[nodiscard]] virtual bool computes_in_order() const = 0;
};

}  // namespace stakemine::learning
