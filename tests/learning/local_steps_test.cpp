// SPDX-License-Identifier: Apache-2.0
// Local steps, optimisers of miners, and initial parameters.
#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "config/distributions.hpp"
#include "learning/model/linear_regression.hpp"
#include "learning/model/multilayer_perceptron.hpp"
#include "learning/training/federated_averaging.hpp"

#include <array>
#include <cmath>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::learning::local_steps_test {
namespace {

using testing::ElementsAre;

// Miners fit y ≈ w x.
struct LineFit {
  // Returns the move of a miner that begins at `w`.
  double move(const FederatedAveraging& training, double w, std::optional<std::uint64_t> steps = {}) {
    memory.resize(training.memory_size(1));
    double result = 0;
    training.compute_update({.model = model,
                             .shape = {1, 1},
                             .parameters = {&w, 1},
                             .rows = {{x.data(), x.size(), 1}, {}, y},
                             .random = KeyedRandom{1, Purpose::shard_shuffle, 1, 1},
                             .memory = memory,
                             .steps = steps},
                            scratch, {&result, 1});
    return result;
  }
  [[nodiscard]] double gradient(double w) const {
    double sum = 0;
    for (std::size_t i = 0; i < x.size(); ++i) sum += (w * x[i] - y[i]) * x[i] / static_cast<double>(x.size());
    return sum;
  }

  std::vector<double> x{1, 2, 3, -1, 0.5}, y{2, 3, 5, 1, 0};
  LinearRegression model{{.bias = false}};
  ModelScratch scratch;
  std::vector<double> memory;
};

FederatedAveraging::Options steps_of(std::uint64_t count, double learning_rate) {
  FederatedAveraging::Options options;
  options.local_steps = count;
  options.learning_rate = learning_rate;
  return options;
}

TEST(LocalSteps, AreAsManyAsAskedFor) {
  LineFit fit;
  double w = 0.3;
  for (int step = 0; step < 4; ++step) w -= 0.1 * fit.gradient(w);
  EXPECT_NEAR(fit.move(FederatedAveraging{steps_of(4, 0.1)}, 0.3), w - 0.3, 1e-14);
  EXPECT_NEAR(fit.move(FederatedAveraging{steps_of(9, 0.1)}, 0.3, 4), w - 0.3, 1e-14);  // a slower miner
}

TEST(LocalSteps, TakeFullBatches) {
  FederatedAveraging::Options options = steps_of(7, 0.1);
  options.batch_size = 2;
  const FederatedAveraging training{options};
  EXPECT_EQ(training.update_flops(LinearRegression{{}}, {1, 1}, 5), 7 * 2 * 4.0 * 2);
  EXPECT_EQ(training.update_flops(LinearRegression{{}}, {1, 1}, 5, 3), 3 * 2 * 4.0 * 2);
  EXPECT_EQ(training.update_flops(LinearRegression{{}}, {1, 1}, 1), 7 * 1 * 4.0 * 2);
  // With a tiny learning rate, four steps are the sum of two different pairs of rows, twice.
  options.local_steps = 2;
  options.learning_rate = 1e-8;
  LineFit fit;
  const double found = fit.move(FederatedAveraging{options}, 0.3) / -1e-8;
  std::vector<double> rows;
  for (std::size_t i = 0; i < 5; ++i) rows.push_back((0.3 * fit.x[i] - fit.y[i]) * fit.x[i]);
  double nearest = 1;
  for (const double left_out : rows)
    nearest = std::min(nearest, std::abs(found - (5 * fit.gradient(0.3) - left_out) / 2));
  EXPECT_LT(nearest, 1e-6);
}

// Kingma and Ba 2015, algorithm 1, with one parameter.
struct PlainAdam {
  double m = 0, v = 0;
  int t = 0;
  double step(double w, double g) {
    ++t;
    m = 0.9 * m + 0.1 * g;
    v = 0.999 * v + 0.001 * g * g;
    return w - 0.01 * (m / (1 - std::pow(0.9, t))) / (std::sqrt(v / (1 - std::pow(0.999, t))) + 1e-8);
  }
};

TEST(LocalSteps, KeepTheStateOfTheOptimiserIfWanted) {
  for (const bool keeps : {true, false}) {
    FederatedAveraging::Options options = steps_of(3, 0.01);
    options.local_optimizer = LocalOptimizer::family().choose("adam");
    options.keep_optimizer_state = keeps;
    const FederatedAveraging training{options};
    EXPECT_EQ(training.memory_size(7), keeps ? 15U : 0U);
    LineFit fit;
    double w = 0.3;
    PlainAdam adam;
    for (int round = 0; round < 3; ++round) {
      const double before = w;
      if (!keeps) adam = {};
      for (int step = 0; step < 3; ++step) w = adam.step(w, fit.gradient(w));
      EXPECT_NEAR(fit.move(training, before), w - before, 1e-13);
    }
  }
}

TEST(InitialParameters, AreListedWithOneRowForEachInput) {
  MultilayerPerceptron::Options options{.hidden = {2}};
  options.initial.start = InitialParameters::Start::values;
  std::vector<double> values(17);
  for (std::size_t i = 0; i < values.size(); ++i) values[i] = static_cast<double>(i);
  const auto& members = config::Distribution::family().members();
  const auto listed = std::make_shared<config::Explicit::Options>(config::Explicit::Options{values});
  options.initial.values = config::Quantity{{members[config::Distribution::family().index_of("explicit")], listed}};
  KeyedRandom random{1, Purpose::test};
  std::vector<double> parameters(17);
  MultilayerPerceptron{options}.initialize({.features = 3, .classes = 3}, random, parameters);
  EXPECT_THAT(parameters, ElementsAre(0, 2, 4, 1, 3, 5, 6, 7, 8, 11, 9, 12, 10, 13, 14, 15, 16));
  parameters.resize(19);
  EXPECT_THROW(MultilayerPerceptron{options}.initialize({.features = 4, .classes = 3}, random, parameters), UserError);
}

}  // namespace
}  // namespace stakemine::learning::local_steps_test
