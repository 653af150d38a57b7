// SPDX-License-Identifier: Apache-2.0
#include "learning/model/softmax_regression.hpp"

#include "stakemine/config/description.hpp"

#include "learning/model/describe_initial.hpp"
#include "learning/model/l2_penalty.hpp"
#include "learning/model/linear_scores.hpp"
#include "learning/model/losses.hpp"

namespace stakemine::learning {

const config::ObjectDescription& SoftmaxRegression::Options::description() {
  using Self = Options;
  static const auto described =
      config::Description<Self>("softmax_regression", "Softmax regression with (features + 1) x classes parameters.")
          .field("l2", &Self::l2, "Regularisation: l2/2 times the squared norm of the weights, without the biases.",
                 {.range = config::at_least(0)})
          .field("bias", &Self::bias, "Whether each class has a bias.")
          .field("initial", &Self::initial, kInitialText);
  return described;
}

std::size_t SoftmaxRegression::do_parameter_count(const ModelShape& shape) const {
  return (shape.features + (options_.bias ? 1 : 0)) * shape.classes;
}

void SoftmaxRegression::do_gradient_sum(const ModelShape& shape, std::span<const double> parameters,
                                        const LabelledRows& rows, ModelScratch& scratch, std::span<double> out) const {
  linear_gradient_sum(SoftmaxLoss{}, shape.classes, parameters, rows, scratch, out);
}

void SoftmaxRegression::do_add_penalty_gradient(const ModelShape& shape, std::span<const double> parameters,
                                                std::span<double> gradient) const {
  add_l2_gradient(options_.l2, parameters.first(shape.features * shape.classes), gradient);
}

double SoftmaxRegression::do_penalty(const ModelShape& shape, std::span<const double> parameters) const {
  return options_.l2 == 0 ? 0 : options_.l2 / 2 * squared_norm(parameters.first(shape.features * shape.classes));
}

Evaluation SoftmaxRegression::do_evaluate(const ModelShape& shape, std::span<const double> parameters,
                                          const LabelledRows& rows, ModelScratch& scratch) const {
  return linear_evaluation(SoftmaxLoss{}, shape.classes, parameters, rows, scratch);
}

void SoftmaxRegression::do_predict(const ModelShape& shape, std::span<const double> parameters,
                                   const LabelledRows& rows, ModelScratch& scratch, std::span<double> out) const {
  linear_predictions(shape.classes, parameters, rows, scratch, out);
  to_probabilities(out, shape.classes);
}

double SoftmaxRegression::do_gradient_flops_per_row(const ModelShape& shape) const {
  // One multiplication and one addition per parameter, for the scores and again for the gradient.
  return 4.0 * (shape.numbers_per_row() + (options_.bias ? 1 : 0)) * static_cast<double>(shape.classes);
}

}  // namespace stakemine::learning
