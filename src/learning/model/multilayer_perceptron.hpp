// SPDX-License-Identifier: Apache-2.0
/// A multilayer perceptron: h_0 = x; h_k = activation(V_k h_{k−1} + b_k) for each hidden layer; scores = V h + b; class
/// probabilities are the softmax of the scores; loss = −ln p(y | x); penalty = l2/2 · Σ ‖V_k‖² without the biases.
/// (Rumelhart, Hinton and Williams 1986, "Learning representations by back-propagating errors"; Bishop 2006, chapter
/// 5.) The gradient of relu at 0 is 0.
///
/// Parameters, layer by layer, first the one next to the input: V_k row-major [outputs, inputs], then b_k [outputs].
#pragma once

#include "stakemine/learning/model.hpp"

#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::learning {

enum class Activation { relu, tanh };
[[nodiscard]] std::span<const std::pair<std::string_view, Activation>> enum_names(Activation);

/// With the initial parameters "random", biases are zero. Weights are normal, drawn by the run's seed, with standard
/// deviation √(2 / inputs) for relu (He et al. 2015, "Delving deep into rectifiers") and √(2 / (inputs + outputs)) for
/// tanh and the last layer (Glorot and Bengio 2010).
class MultilayerPerceptron final : public Model {
 public:
  struct Options {
    std::vector<std::uint64_t> hidden{32};  ///< units of each hidden layer, each ≥ 1; empty: softmax regression
    Activation activation = Activation::relu;
    double l2 = 0.0;
    RandomInitialParameters initial{};
    static const config::ObjectDescription& description();
  };
  explicit MultilayerPerceptron(const Options& options) : options_(options) {}

  [[nodiscard]] std::optional<FirstLayer> first_layer(const ModelShape& shape) const override {
    const std::size_t units = options_.hidden.empty() ? shape.classes : options_.hidden.front();
    return FirstLayer{.units = units, .unit_step = shape.features, .feature_step = 1, .biases = shape.features * units};
  }
  [[nodiscard]] bool weighs_classes() const override { return true; }

 private:
  [[nodiscard]] std::size_t do_parameter_count(const ModelShape& shape) const override;
  [[nodiscard]] const InitialParameters& initial() const override { return options_.initial; }
  void draw(const ModelShape& shape, KeyedRandom& random, std::span<double> parameters) const override;
  void reorder(const ModelShape& shape, std::span<double> parameters) const override;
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
