// SPDX-License-Identifier: Apache-2.0
/// Linear support vector machines, one per class against all other classes: z = x·W + b, s_c = 1 for the row's own
/// class and −1 for the others; loss = Σ_c max(0, 1 − s_c z_c), or the sum of its squares; penalty = l2/2 · ‖W‖²
/// without the bias. The predicted class has the largest score. (Cortes and Vapnik 1995, "Support-vector networks"; Fan
/// et al. 2008, "LIBLINEAR", whose C is 1 / (l2 · m) for m rows.) The hinge's gradient is 0 at a margin of exactly 1.
///
/// Parameters, row-major [d + 1, C]: row j < d holds W of feature j, the last row the bias b. Without a bias: [d, C].
#pragma once

#include "stakemine/learning/model.hpp"

#include <span>
#include <string_view>
#include <utility>

namespace stakemine::learning {

enum class HingeLoss { hinge, squared_hinge };
[[nodiscard]] std::span<const std::pair<std::string_view, HingeLoss>> enum_names(HingeLoss);

class LinearSvm final : public Model {
 public:
  struct Options {
    double l2 = 1e-3;
    bool bias = true;
    HingeLoss loss = HingeLoss::squared_hinge;
    InitialParameters initial{};
    static const config::ObjectDescription& description();
  };
  explicit LinearSvm(const Options& options) : options_(options) {}

  [[nodiscard]] bool predicts_probabilities() const override { return false; }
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
