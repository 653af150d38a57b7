// SPDX-License-Identifier: Apache-2.0
/// The sums of linear_scores.hpp for sparse rows. They are computed row by row in the layout of the parameters, and
/// touch only the columns that a row has.
#pragma once

#include "core/interruption.hpp"
#include "learning/model/block_sum.hpp"
#include "learning/model/sparse_kernels.hpp"

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

namespace stakemine::learning {

/// Computes scores and gradients of sparse rows for a linear model.
template <class T>
class SparseScores {
 public:
  SparseScores(std::size_t outputs, std::span<const double> parameters, const SparseRows<T>& x,
               std::vector<double>& scratch)
      : x_(x),
        weights_(parameters.data()),
        offsets_(parameters.size() > x.width * outputs ? parameters.data() + x.width * outputs : nullptr) {
    if (scratch.size() < outputs) scratch.resize(outputs);
    scores_ = std::span{scratch}.first(outputs);
  }

  /// The scores of one row; valid until the next call.
  [[nodiscard]] std::span<double> scores_of(std::size_t row) const {
    sparse_scores(x_.row(row), weights_, offsets_, scores_.size(), scores_.data());
    return scores_;
  }
  /// Adds the gradient of a row, after its scores were replaced by ∂loss/∂scores.
  void add_gradient(std::size_t row, std::span<double> gradient) const {
    add_sparse_outer_product(x_.row(row), scores_.data(), scores_.size(), gradient.data());
    if (offsets_ == nullptr) return;
    double* const to = gradient.data() + x_.width * scores_.size();
    for (std::size_t c = 0; c < scores_.size(); ++c) to[c] += scores_[c];
  }

 private:
  const SparseRows<T>& x_;
  const double *weights_, *offsets_;  // offsets_: null without a bias
  std::span<double> scores_;
};

/// How many rows are added one after another before the tree joins the sums: a multiple of the models' block size by a
/// power of two, large enough that joining takes at most a quarter of the additions of the stored numbers.
[[nodiscard]] inline std::size_t sparse_group_rows(std::span<const RowExtent> rows, std::size_t outputs,
                                                   std::size_t parameters) {
  const double additions = static_cast<double>(stored_number_count(rows)) * static_cast<double>(outputs);
  std::size_t length = kBlockRows;
  while (length * kTreeLeaf < rows.size() && 4 * static_cast<double>(parameters) * static_cast<double>(rows.size()) >
                                                 additions * static_cast<double>(length * kTreeLeaf))
    length *= 2;
  return length;
}

/// out ← Σ ∇loss over the rows.
template <class T, class Loss>
void sparse_gradient_sum(const Loss& loss, std::size_t outputs, std::span<const double> parameters,
                         const LabelledRows& rows, const SparseRows<T>& x, std::vector<double>& scratch,
                         std::span<double> out) {
  const SparseScores<T> scored{outputs, parameters, x, scratch};
  const std::size_t length = sparse_group_rows(x.extents, outputs, parameters.size());
  sum_blocks((x.size() + length - 1) / length, out, [&](std::size_t group, std::span<double> gradient) {
    interruption_point();
    for (std::size_t row = group * length; row < std::min(x.size(), (group + 1) * length); ++row) {
      loss.replace_by_gradient(scored.scores_of(row), rows, row);
      scored.add_gradient(row, gradient);
    }
  });
}

template <class T, class Loss>
void sparse_evaluation(const Loss& loss, std::size_t outputs, std::span<const double> parameters,
                       const LabelledRows& rows, const SparseRows<T>& x, std::vector<double>& scratch,
                       Evaluation& evaluation) {
  const SparseScores<T> scored{outputs, parameters, x, scratch};
  tree_sum(block_count(x.size()), {&evaluation.loss_sum, 1}, [&](std::size_t block, std::span<double> accumulator) {
    interruption_point();
    for (std::size_t row = block * kBlockRows; row < std::min(x.size(), (block + 1) * kBlockRows); ++row)
      loss.add_loss(std::span<const double>{scored.scores_of(row)}, rows, row, accumulator[0], evaluation);
  });
}

}  // namespace stakemine::learning
