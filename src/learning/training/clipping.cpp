// SPDX-License-Identifier: Apache-2.0
#include "learning/training/clipping.hpp"

#include "core/tree_sum.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <vector>

namespace stakemine::learning {

void clip(std::span<double> vector, double longest) {
  const double length = std::sqrt(std::inner_product(vector.begin(), vector.end(), vector.begin(), 0.0));
  if (length <= longest) return;
  if (!std::isfinite(length)) {
    std::ranges::fill(vector, 0.0);
    return;
  }
  for (double& number : vector) number *= longest / length;
}

void clipped_gradient_sum(const Model& model, const ModelShape& shape, std::span<const double> parameters,
                          const LabelledRows& rows, double longest, ModelScratch& scratch, std::span<double> out) {
  thread_local std::vector<double> gradient;
  gradient.resize(parameters.size());
  tree_sum(rows.size(), out, [&](std::size_t row, std::span<double> sum) {
    model.gradient_sum(shape, parameters, rows.range(row, row + 1), scratch, gradient);
    clip(gradient, longest);
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += gradient[i];
  });
}

}  // namespace stakemine::learning
