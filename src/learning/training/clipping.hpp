// SPDX-License-Identifier: Apache-2.0
/// Limits how much one record or one miner can change an update, as differential privacy requires (Abadi et al. 2016,
/// "Deep learning with differential privacy").
#pragma once

#include "stakemine/learning/model.hpp"

#include <span>

namespace stakemine::learning {

/// Scales a vector down to the length `longest` if it is longer. The length is that of all numbers, biases included. If
/// a number is not finite, the vector becomes 0.
void clip(std::span<double> vector, double longest);

/// out [p] ← Σ over the rows of the row's clipped loss gradient; 0 without rows. \param longest > 0; may be infinite.
void clipped_gradient_sum(const Model& model, const ModelShape& shape, std::span<const double> parameters,
                          const LabelledRows& rows, double longest, ModelScratch& scratch, std::span<double> out);

}  // namespace stakemine::learning
