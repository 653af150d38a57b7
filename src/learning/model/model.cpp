// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/model.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "config/member_calls.hpp"
#include "learning/model/linear_regression.hpp"
#include "learning/model/linear_svm.hpp"
#include "learning/model/multilayer_perceptron.hpp"
#include "learning/model/softmax_regression.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::learning {

namespace {

void check_rows(const Model& model, const ModelShape& shape, const LabelledRows& rows) {
  STAKEMINE_ASSERT(rows.features.columns == shape.features);
  // An external model may have several targets in a row.
  STAKEMINE_ASSERT(model.target() == Target::classes ? rows.labels.size() == rows.size()
                                                     : rows.targets.size() >= rows.size());
}

}  // namespace

const config::Family<Model>& Model::family() {
  static const config::Family<Model> all{
      "model",
      "The model that is trained.",
      {config::member<SoftmaxRegression, Model>(
           "softmax_regression",
           "Multinomial logistic regression, also for two classes. For the features x, the probabilities are p = "
           "softmax(x·W + b). The loss for the label y is −ln p_y.",
           "Bishop 2006, Pattern Recognition and Machine Learning, 4.3.4"),
       config::member<LinearRegression, Model>("linear_regression",
                                               "Least squares; ridge regression with l2 > 0. The loss of a row is ½ "
                                               "(x·w + b − y)², and the error is reported as `test_rmse`.",
                                               "Hoerl and Kennard 1970, Ridge regression; Bishop 2006, 3.1"),
       config::member<LinearSvm, Model>("linear_svm",
                                        "Linear support vector machines, one per class against all others.",
                                        "Cortes and Vapnik 1995; Fan et al. 2008, LIBLINEAR"),
       config::member<MultilayerPerceptron, Model>("multilayer_perceptron",
                                                   "Fully connected hidden layers with a softmax output. The initial "
                                                   "weights follow He et al. 2015, and Glorot and Bengio 2010.",
                                                   "Rumelhart, Hinton and Williams 1986; Bishop 2006, chapter 5")}};
  return all;
}

std::size_t Model::parameter_count(const ModelShape& shape) const {
  STAKEMINE_ASSERT(shape.features >= 1 && shape.classes >= 1);
  return do_parameter_count(shape);
}

void Model::initialize(const ModelShape& shape, KeyedRandom& random, std::span<double> parameters) const {
  STAKEMINE_ASSERT(parameters.size() == parameter_count(shape));
  const InitialParameters& start = initial();
  if (start.start == InitialParameters::Start::random) return draw(shape, random, parameters);
  std::ranges::fill(parameters, 0.0);
  if (start.start == InitialParameters::Start::zero) return;
  const auto listed = start.values.length();
  if (listed && *listed < parameters.size())
    throw UserError(
        fmt::format("initial: lists {} values; expected {}, one for each parameter", *listed, parameters.size()));
  const auto distribution = start.values.make();
  for (std::size_t i = 0; i < parameters.size(); ++i) parameters[i] = distribution->sample(i, random);
  reorder(shape, parameters);
}

void Model::gradient_sum(const ModelShape& shape, std::span<const double> parameters, const LabelledRows& rows,
                         ModelScratch& scratch, std::span<double> out) const {
  STAKEMINE_ASSERT(parameters.size() == parameter_count(shape) && out.size() == parameters.size());
  check_rows(*this, shape, rows);
  config::call_member(*this, [&] { do_gradient_sum(shape, parameters, rows, scratch, out); });
}

void Model::add_penalty_gradient(const ModelShape& shape, std::span<const double> parameters,
                                 std::span<double> gradient) const {
  STAKEMINE_ASSERT(parameters.size() == parameter_count(shape) && gradient.size() == parameters.size());
  config::call_member(*this, [&] { do_add_penalty_gradient(shape, parameters, gradient); });
}

double Model::penalty(const ModelShape& shape, std::span<const double> parameters) const {
  STAKEMINE_ASSERT(parameters.size() == parameter_count(shape));
  return config::call_member(*this, [&] { return do_penalty(shape, parameters); });
}

Evaluation Model::evaluate(const ModelShape& shape, std::span<const double> parameters, const LabelledRows& rows,
                           ModelScratch& scratch) const {
  STAKEMINE_ASSERT(parameters.size() == parameter_count(shape));
  check_rows(*this, shape, rows);
  return config::call_member(*this, [&] { return do_evaluate(shape, parameters, rows, scratch); });
}

void Model::predict(const ModelShape& shape, std::span<const double> parameters, const LabelledRows& rows,
                    ModelScratch& scratch, std::span<double> out) const {
  STAKEMINE_ASSERT(parameters.size() == parameter_count(shape) && rows.features.columns == shape.features);
  STAKEMINE_ASSERT(out.size() == rows.size() * shape.classes);
  config::call_member(*this, [&] { do_predict(shape, parameters, rows, scratch, out); });
}

double Model::gradient_flops_per_row(const ModelShape& shape) const {
  return do_gradient_flops_per_row(shape);
}

}  // namespace stakemine::learning
