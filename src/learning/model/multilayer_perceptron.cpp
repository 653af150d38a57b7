// SPDX-License-Identifier: Apache-2.0
#include "learning/model/multilayer_perceptron.hpp"

#include "stakemine/config/description.hpp"

#include "core/interruption.hpp"
#include "learning/model/block_sum.hpp"
#include "learning/model/dense_kernels.hpp"
#include "learning/model/describe_initial.hpp"
#include "learning/model/l2_penalty.hpp"
#include "learning/model/losses.hpp"
#include "learning/model/registers.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <type_traits>

namespace stakemine::learning {
namespace {

struct Layer {
  std::size_t inputs, outputs, begin;  // begin: index of its first parameter

  [[nodiscard]] std::size_t weights() const { return inputs * outputs; }
  [[nodiscard]] std::size_t end() const { return begin + weights() + outputs; }
};

std::vector<Layer> layers_of(const ModelShape& shape, const std::vector<std::uint64_t>& hidden) {
  std::vector<Layer> layers;
  layers.reserve(hidden.size() + 1);
  std::size_t inputs = shape.features, begin = 0;
  const auto add = [&](std::size_t outputs) {
    layers.push_back({inputs, outputs, begin});
    begin = layers.back().end();
    inputs = outputs;
  };
  for (const std::uint64_t units : hidden) add(units);
  add(shape.classes);
  return layers;
}

template <class T>
void activate(Activation activation, std::span<T> numbers) {
  if (activation == Activation::relu) {
    for (T& number : numbers) number = std::max(number, T{0});
  } else {
    for (T& number : numbers) number = std::tanh(number);
  }
}

// deltas ← deltas · the activation's derivative, computed from its output.
template <class T>
void multiply_derivative(Activation activation, std::span<const T> activated, std::span<T> deltas) {
  for (std::size_t i = 0; i < deltas.size(); ++i)
    deltas[i] *= activation == Activation::relu ? (activated[i] > 0 ? T{1} : T{0}) : T{1} - activated[i] * activated[i];
}

// Forward and backward pass of a block of rows.
template <class T>
class Passes {
 public:
  Passes(const std::vector<Layer>& layers, Activation activation, std::span<const double> parameters,
         std::vector<T>& scratch)
      : layers_(layers), activation_(activation) {
    std::size_t outputs = 0, widest = 0;
    for (const Layer& layer : layers) {
      outputs += layer.outputs;
      widest = std::max(widest, layer.outputs);
    }
    constexpr bool kIsNarrow = !std::is_same_v<T, double>;
    const std::size_t copied = kIsNarrow ? parameters.size() : 0;
    const std::size_t inputs = is_worth_aligning(layers.front()) ? layers.front().inputs : 0;
    const std::size_t padding = 3 * registers::kLanes<T>;  // before the parameters, the gradient and the blocks
    scratch.resize(2 * copied + kBlockRows * (inputs + outputs + 2 * widest) + padding);
    std::span<T> rest{scratch};
    const auto take = [&](std::size_t size) {
      rest = rest.subspan(registers::numbers_before_aligned(rest.data()));
      const std::span<T> part = rest.first(size);
      rest = rest.subspan(size);
      return part;
    };
    if constexpr (kIsNarrow) {
      const std::span<T> copy = take(copied);
      std::ranges::transform(parameters, copy.begin(), [](double number) { return static_cast<T>(number); });
      parameters_ = copy;
      gradient_ = take(copied);
    } else {
      parameters_ = parameters;
    }
    outputs_.reserve(layers.size());
    for (const Layer& layer : layers) outputs_.push_back(take(kBlockRows * layer.outputs));
    inputs_ = take(kBlockRows * inputs);
    deltas_ = take(kBlockRows * widest);
    below_ = take(kBlockRows * widest);
  }

  /// Working memory for a gradient of type T. Empty if T is double.
  [[nodiscard]] std::span<T> gradient() const { return gradient_; }
  /// The scores of a row, after forward().
  [[nodiscard]] std::span<T> scores_of(std::size_t row) const {
    const std::size_t classes = layers_.back().outputs;
    return outputs_.back().subspan(row * classes, classes);
  }

  /// \return the rows, or a copy of them that is faster to read.
  MatrixView<const T> forward(MatrixView<const T> rows) const {
    interruption_point();
    if (!inputs_.empty() && registers::numbers_before_aligned(rows.data) > 0) {
      std::copy_n(rows.data, rows.rows * rows.columns, inputs_.begin());
      rows.data = inputs_.data();
    }
    MatrixView<const T> below = rows;
    for (std::size_t k = 0; k < layers_.size(); ++k) {
      const Layer& layer = layers_[k];
      const T* const weights = parameters_.data() + layer.begin;
      dense_scores(below, weights, weights + layer.weights(), layer.outputs, outputs_[k].data());
      const std::span<T> out = outputs_[k].first(rows.rows * layer.outputs);
      if (k + 1 < layers_.size()) activate(activation_, out);
      below = {out.data(), rows.rows, layer.outputs};
    }
    return rows;
  }

  /// Adds the gradient of these rows. Call after forward() and after replacing the scores by ∂loss/∂scores.
  void backward(MatrixView<const T> rows, const SumTarget<T>& gradient) {
    std::ranges::copy(outputs_.back().first(rows.rows * layers_.back().outputs), deltas_.begin());
    for (std::size_t k = layers_.size(); k-- > 0;) {
      const Layer& layer = layers_[k];
      const MatrixView<const T> inputs =
          k == 0 ? rows : MatrixView<const T>{outputs_[k - 1].data(), rows.rows, layer.inputs};
      outer_products(inputs, deltas_.data(), layer.outputs, gradient.from(layer.begin));
      gradient.from(layer.begin + layer.weights()).add_with(layer.outputs, [&](T* biases) {
        for (std::size_t row = 0; row < rows.rows; ++row)
          for (std::size_t c = 0; c < layer.outputs; ++c) biases[c] += deltas_[row * layer.outputs + c];
      });
      if (k == 0) break;
      const MatrixView<T> below{below_.data(), rows.rows, layer.inputs};
      back_products(deltas_.data(), parameters_.data() + layer.begin, layer.outputs, below);
      const std::size_t size = rows.rows * layer.inputs;
      multiply_derivative(activation_, std::span<const T>{outputs_[k - 1].first(size)}, below_.first(size));
      std::swap(deltas_, below_);
    }
  }

 private:
  // Loads that cross cache lines are slower. A copy of the rows avoids them, and pays if many outputs read it.
  static bool is_worth_aligning(const Layer& first) {
    return first.outputs >= 128 && first.inputs <= 1024 && first.inputs % registers::kLanes<T> == 0;
  }

  const std::vector<Layer>& layers_;
  Activation activation_;
  std::span<const T> parameters_;
  std::span<T> gradient_, inputs_, deltas_, below_;
  std::vector<std::span<T>> outputs_;  // of each layer, [kBlockRows, outputs]
};

template <class T>
MatrixView<const T> block_of(MatrixView<const T> x, std::size_t index) {
  const std::size_t begin = index * kBlockRows;
  return {x.data + begin * x.columns, std::min(kBlockRows, x.rows - begin), x.columns};
}

}  // namespace

std::span<const std::pair<std::string_view, Activation>> enum_names(Activation) {
  static constexpr std::array kNames{std::pair{std::string_view{"relu"}, Activation::relu},
                                     std::pair{std::string_view{"tanh"}, Activation::tanh}};
  return kNames;
}

const config::ObjectDescription& MultilayerPerceptron::Options::description() {
  using Self = Options;
  static const auto described =
      config::Description<Self>("multilayer_perceptron", "A perceptron with hidden layers.")
          .field("hidden", &Self::hidden,
                 "Number of units in each hidden layer, first the one next to the input; empty: softmax regression.",
                 {.range = config::between(1, 65536)})
          .field("activation", &Self::activation, "Activation function of the hidden units.")
          .field("l2", &Self::l2, "Regularisation: l2/2 times the squared norm of the weights, without the biases.",
                 {.range = config::at_least(0)})
          .field("initial", &Self::initial, kInitialText)
          .check([](const Self& options, const config::ReportError& report_error) {
            constexpr std::size_t kMostLayers = 64;
            if (options.hidden.size() > kMostLayers)
              report_error("hidden", "has more than 64 layers; expected at most 64");
          });
  return described;
}

std::size_t MultilayerPerceptron::do_parameter_count(const ModelShape& shape) const {
  return layers_of(shape, options_.hidden).back().end();
}

void MultilayerPerceptron::draw(const ModelShape& shape, KeyedRandom& random, std::span<double> parameters) const {
  const std::vector<Layer> layers = layers_of(shape, options_.hidden);
  for (const Layer& layer : layers) {
    const bool is_relu = options_.activation == Activation::relu && &layer != &layers.back();
    const double deviation =
        std::sqrt(2.0 / static_cast<double>(is_relu ? layer.inputs : layer.inputs + layer.outputs));
    for (std::size_t i = 0; i < layer.weights(); ++i) parameters[layer.begin + i] = deviation * random.normal();
    std::ranges::fill(parameters.subspan(layer.begin + layer.weights(), layer.outputs), 0.0);
  }
}

// The weights [inputs, outputs] of each layer become [outputs, inputs].
void MultilayerPerceptron::reorder(const ModelShape& shape, std::span<double> parameters) const {
  const std::vector<double> before(parameters.begin(), parameters.end());
  for (const Layer& layer : layers_of(shape, options_.hidden))
    for (std::size_t input = 0; input < layer.inputs; ++input)
      for (std::size_t output = 0; output < layer.outputs; ++output)
        parameters[layer.begin + output * layer.inputs + input] = before[layer.begin + input * layer.outputs + output];
}

void MultilayerPerceptron::do_gradient_sum(const ModelShape& shape, std::span<const double> parameters,
                                           const LabelledRows& rows, ModelScratch& scratch,
                                           std::span<double> out) const {
  const std::vector<Layer> layers = layers_of(shape, options_.hidden);
  rows.visit([&]<class T>(MatrixView<const T> x) {
    Passes<T> passes{layers, options_.activation, parameters, numbers_of<T>(scratch)};
    std::span<T> sum = passes.gradient();
    if constexpr (std::is_same_v<T, double>) sum = out;
    sum_blocks_into(block_count(x.rows), sum.data(), out, [&](std::size_t index, const SumTarget<T>& gradient) {
      const MatrixView<const T> block = passes.forward(block_of(x, index));
      for (std::size_t row = 0; row < block.rows; ++row)
        SoftmaxLoss{}.replace_by_gradient(passes.scores_of(row), rows, index * kBlockRows + row);
      passes.backward(block, gradient);
    });
  });
}

void MultilayerPerceptron::do_add_penalty_gradient(const ModelShape& shape, std::span<const double> parameters,
                                                   std::span<double> gradient) const {
  if (options_.l2 == 0) return;
  for (const Layer& layer : layers_of(shape, options_.hidden))
    add_l2_gradient(options_.l2, parameters.subspan(layer.begin, layer.weights()), gradient.subspan(layer.begin));
}

double MultilayerPerceptron::do_penalty(const ModelShape& shape, std::span<const double> parameters) const {
  if (options_.l2 == 0) return 0;
  double squares = 0;
  for (const Layer& layer : layers_of(shape, options_.hidden))
    squares += squared_norm(parameters.subspan(layer.begin, layer.weights()));
  return options_.l2 / 2 * squares;
}

Evaluation MultilayerPerceptron::do_evaluate(const ModelShape& shape, std::span<const double> parameters,
                                             const LabelledRows& rows, ModelScratch& scratch) const {
  const std::vector<Layer> layers = layers_of(shape, options_.hidden);
  Evaluation evaluation;
  evaluation.rows = rows.size();
  rows.visit([&]<class T>(MatrixView<const T> x) {
    const Passes<T> passes{layers, options_.activation, parameters, numbers_of<T>(scratch)};
    tree_sum(block_count(x.rows), {&evaluation.loss_sum, 1}, [&](std::size_t index, std::span<double> accumulator) {
      const MatrixView<const T> block = block_of(x, index);
      passes.forward(block);
      for (std::size_t row = 0; row < block.rows; ++row)
        SoftmaxLoss{}.add_loss(std::span<const T>{passes.scores_of(row)}, rows, index * kBlockRows + row,
                               accumulator[0], evaluation);
    });
  });
  return evaluation;
}

void MultilayerPerceptron::do_predict(const ModelShape& shape, std::span<const double> parameters,
                                      const LabelledRows& rows, ModelScratch& scratch, std::span<double> out) const {
  const std::vector<Layer> layers = layers_of(shape, options_.hidden);
  rows.visit([&]<class T>(MatrixView<const T> x) {
    const Passes<T> passes{layers, options_.activation, parameters, numbers_of<T>(scratch)};
    for (std::size_t index = 0; index < block_count(x.rows); ++index) {
      const MatrixView<const T> block = block_of(x, index);
      passes.forward(block);
      for (std::size_t row = 0; row < block.rows; ++row)
        std::ranges::copy(passes.scores_of(row), out.subspan((index * kBlockRows + row) * shape.classes).begin());
    }
  });
  to_probabilities(out, shape.classes);
}

double MultilayerPerceptron::do_gradient_flops_per_row(const ModelShape& shape) const {
  // One multiplication and one addition per parameter in each of: forward pass, gradient of the weights, backward pass.
  return 6.0 * static_cast<double>(do_parameter_count(shape));
}

}  // namespace stakemine::learning
