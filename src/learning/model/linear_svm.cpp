// SPDX-License-Identifier: Apache-2.0
#include "learning/model/linear_svm.hpp"

#include "stakemine/config/description.hpp"

#include "learning/model/describe_initial.hpp"
#include "learning/model/l2_penalty.hpp"
#include "learning/model/linear_scores.hpp"
#include "learning/model/losses.hpp"

#include <algorithm>
#include <array>

namespace stakemine::learning {
namespace {

struct OneVersusRestLoss {
  HingeLoss kind;

  template <class T>
  [[nodiscard]] static T sign_of(std::size_t c, std::uint32_t label) {
    return c == label ? T{1} : T{-1};
  }

  template <class T>
  void replace_by_gradient(std::span<T> scores, const LabelledRows& rows, std::size_t row) const {
    STAKEMINE_ASSERT(rows.labels[row] < scores.size(), "a label beyond the model's classes");
    for (std::size_t c = 0; c < scores.size(); ++c) {
      const T sign = sign_of<T>(c, rows.labels[row]);
      const T shortfall = T{1} - sign * scores[c];
      scores[c] = shortfall <= 0 ? T{0} : kind == HingeLoss::hinge ? -sign : T{-2} * sign * shortfall;
    }
    weigh_gradient(scores, rows, row);
  }

  template <class T>
  void add_loss(std::span<const T> scores, const LabelledRows& rows, std::size_t row, double& loss_sum,
                Evaluation& evaluation) const {
    count_if_correct(scores, rows.labels[row], evaluation);
    double loss = 0;
    for (std::size_t c = 0; c < scores.size(); ++c) {
      const double shortfall = std::max(0.0, 1 - sign_of<double>(c, rows.labels[row]) * static_cast<double>(scores[c]));
      loss += kind == HingeLoss::hinge ? shortfall : shortfall * shortfall;
    }
    loss_sum += weighted_loss(loss, rows, row);
  }
};

}  // namespace

std::span<const std::pair<std::string_view, HingeLoss>> enum_names(HingeLoss) {
  static constexpr std::array kNames{std::pair{std::string_view{"hinge"}, HingeLoss::hinge},
                                     std::pair{std::string_view{"squared_hinge"}, HingeLoss::squared_hinge}};
  return kNames;
}

const config::ObjectDescription& LinearSvm::Options::description() {
  using Self = Options;
  static const auto described =
      config::Description<Self>("linear_svm",
                                "Linear support vector machines with (features + 1) x classes parameters.")
          .field("l2", &Self::l2, "Regularisation: l2/2 times the squared norm of the weights, without the biases.",
                 {.range = config::at_least(0)})
          .field("bias", &Self::bias, "Whether each class has a bias.")
          .field("loss", &Self::loss, "The loss for a margin below 1: the difference to 1 (hinge), or its square.")
          .field("initial", &Self::initial, kInitialText);
  return described;
}

std::size_t LinearSvm::do_parameter_count(const ModelShape& shape) const {
  return (shape.features + (options_.bias ? 1 : 0)) * shape.classes;
}

void LinearSvm::do_gradient_sum(const ModelShape& shape, std::span<const double> parameters, const LabelledRows& rows,
                                ModelScratch& scratch, std::span<double> out) const {
  linear_gradient_sum(OneVersusRestLoss{options_.loss}, shape.classes, parameters, rows, scratch, out);
}

void LinearSvm::do_add_penalty_gradient(const ModelShape& shape, std::span<const double> parameters,
                                        std::span<double> gradient) const {
  add_l2_gradient(options_.l2, parameters.first(shape.features * shape.classes), gradient);
}

double LinearSvm::do_penalty(const ModelShape& shape, std::span<const double> parameters) const {
  return options_.l2 == 0 ? 0 : options_.l2 / 2 * squared_norm(parameters.first(shape.features * shape.classes));
}

Evaluation LinearSvm::do_evaluate(const ModelShape& shape, std::span<const double> parameters, const LabelledRows& rows,
                                  ModelScratch& scratch) const {
  return linear_evaluation(OneVersusRestLoss{options_.loss}, shape.classes, parameters, rows, scratch);
}

void LinearSvm::do_predict(const ModelShape& shape, std::span<const double> parameters, const LabelledRows& rows,
                           ModelScratch& scratch, std::span<double> out) const {
  linear_predictions(shape.classes, parameters, rows, scratch, out);
}

double LinearSvm::do_gradient_flops_per_row(const ModelShape& shape) const {
  return 4.0 * (shape.numbers_per_row() + (options_.bias ? 1 : 0)) * static_cast<double>(shape.classes);
}

}  // namespace stakemine::learning
