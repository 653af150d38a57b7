// SPDX-License-Identifier: Apache-2.0
/// Computes what a model predicts for the test rows, which may be divided among ranks.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/matrix.hpp"
#include "stakemine/core/ranks.hpp"
#include "stakemine/learning/model.hpp"

#include <cstddef>
#include <span>

namespace stakemine::tasks {

/// Returns [rows, classes] as Model::predict(). Collective: each rank predicts its own rows, and all get the result.
[[nodiscard]] inline Matrix test_outputs(const learning::Model& model, const learning::ModelShape& shape,
                                         std::span<const double> parameters, const learning::LabelledRows& test,
                                         const Division& division) {
  Matrix outputs{test.size(), shape.classes};
  learning::ModelScratch scratch;
  if (const IndexRange rows = division.own(); rows.size() > 0)
    model.predict(shape, parameters, test.range(rows.begin, rows.end), scratch,
                  std::span{outputs.data}.subspan(rows.begin * outputs.columns, rows.size() * outputs.columns));
  division.share([&](std::size_t row, Archive& archive) { archive.numbers(outputs.row(row)); });
  return outputs;
}

}  // namespace stakemine::tasks
