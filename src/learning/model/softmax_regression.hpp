// SPDX-License-Identifier: Apache-2.0
/// Softmax (multinomial logistic) regression, also for two classes: p(c | x) = exp z_c / Σ_k exp z_k, z = x·W + b;
/// loss = −ln p(y | x); penalty = l2/2 · ‖W‖² without the bias. (Bishop 2006, section 4.3.4.)
///
/// Parameters, row-major [d + 1, C]: row j < d holds W of feature j, the last row the bias b. Without a bias: [d, C].
///
/// Accuracy: rows are summed in groups of 512 and the groups by a tree (core/tree_sum.hpp), so that any partition of
/// the rows gives the same sum to about 1e-14 of the terms' magnitude.
#pragma once

#include "stakemine/learning/model.hpp"

#include <span>

namespace stakemine::learning {

class SoftmaxRegression final : public Model {
 public:
  struct Options {
    double l2 = 0.0;
    bool bias = true;
    InitialParameters initial{};
    static const config::ObjectDescription& description();
  };
  explicit SoftmaxRegression(const Options& options) : options_(options) {}

  [[nodiscard]] Storage reads() const override { return Storage::sparse; }
  [[nodiscard]] bool weighs_classes() const override { return true; }
  [[nodiscard]] std::optional<FirstLayer> first_layer(const ModelShape& shape) const override {
    if (!options_.bias) return std::nullopt;
    return FirstLayer::of_scores(shape.features, shape.classes);
  }

 private:
  [[nodiscard]] std::size_t do_parameter_count(const ModelShape& shape) const override;
  [[nodiscard]] const InitialParameters& initial() const override { return options_.initial; }
  void do_gradient_sum(const ModelShape& shape, std::span<const double> parameters, const LabelledRows& rows,
                       ModelScratch& scratch, std::span<double> out) const override;
  void do_add_penalty_gradient(const ModelShape& shape, std::span<const double> parameters,
                               std::span<double> gradient) const override;
  [[nodiscard]] double do_penalty(const ModelShape& shape, std::span<const double> parameters) const override;
  [[nodiscard]] Evaluation do_evaluate(const ModelShape& shape, std::span<const double> parameters,
                                       const LabelledRows& rows, ModelScratch& scratch) const override;
  void do_predict(const ModelShape& shape, std::span<const double> parameters, const LabelledRows& rows,
                  ModelScratch& scratch, std::span<double> out) const override;
  [[nodiscard]] double do_gradient_flops_per_row(const ModelShape& shape) const override;

  Options options_;
};

}  // namespace stakemine::learning
