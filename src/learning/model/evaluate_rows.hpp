// SPDX-License-Identifier: Apache-2.0
/// Parallel evaluation of a model on many rows.
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/core/ranks.hpp"
#include "stakemine/learning/model.hpp"

#include <span>

namespace stakemine::learning {

/// Equals Model::evaluate() on all rows, with a bit-identical loss; the result does not depend on the runner. The rows
/// are cut into at most 64 branches of the model's summation tree (512 rows or more each), which are evaluated
/// separately and added in the tree's order. squared_error_sum, which Model::evaluate() adds row by row, can differ in
/// its last bits. Collective. \param division of the rows: a rank evaluates the branches that begin in its rows.
[[nodiscard]] Evaluation evaluate_rows(const Model& model, const ModelShape& shape, std::span<const double> parameters,
                                       const LabelledRows& rows, const BlockRunner& runner,
                                       const Division& division = {});

/// The length of these branches.
[[nodiscard]] std::size_t rows_per_branch(std::size_t rows);

}  // namespace stakemine::learning
