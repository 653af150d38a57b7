// SPDX-License-Identifier: Apache-2.0
#include "stakemine/calc/calc.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/learning/local_optimizer.hpp"

#include "learning/training/federated_averaging.hpp"

#include <optional>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

using Rows = std::vector<std::vector<Real>>;

// The inherited options are those of the coordinator.
struct OptimizerRequest : learning::FederatedAveraging::Options {
  config::Choice<learning::LocalOptimizer> miner_optimizer;
  std::optional<learning::ServerOptimizer> coordinator_optimizer;
  std::optional<double> miner_learning_rate;
  std::optional<Rows> gradients, moves;
  std::vector<Real> start;

  static const config::ObjectDescription& description();
};

void check_kind(const OptimizerRequest& request, const config::ReportError& report_error) {
  const bool is_miner = static_cast<bool>(request.miner_optimizer);
  if (is_miner == request.coordinator_optimizer.has_value())
    return report_error("local_optimizer", "give either local_optimizer or server_optimizer");
  const auto need = [&](bool is_given, bool is_needed, std::string_view key) {
    if (is_given == is_needed) return;
    report_error(key, is_needed ? "is required for this optimiser" : "has no effect for this optimiser; remove it");
  };
  need(request.miner_learning_rate.has_value(), is_miner, "learning_rate");
  need(request.gradients.has_value(), is_miner, "gradients");
  need(request.moves.has_value(), !is_miner, "moves");
}

const config::ObjectDescription& OptimizerRequest::description() {
  using Self = OptimizerRequest;
  const config::FieldOptions above_0{.range = config::above(0)}, below_1{.range = config::half_open_range(0, 1)};
  static const auto described =
      config::Description<Self>("optimizer", "Steps of the optimiser of a miner or of the coordinator.")
          .field("parameters", &Self::start, "The parameters before the first step.", {.required = true})
          .field("local_optimizer", &Self::miner_optimizer, "The optimiser of a miner, as in a config.")
          .field("learning_rate", &Self::miner_learning_rate, "Learning rate of the miner.", above_0)
          .field("gradients", &Self::gradients, "The gradient of each step of the miner.")
          .field("server_optimizer", &Self::coordinator_optimizer, "The coordinator's optimiser, as in a config.")
          .field<double>("server_learning_rate", &Self::server_learning_rate, "As in a config.", above_0)
          .field<double>("beta1", &Self::beta1, "As in a config.", below_1)
          .field<double>("beta2", &Self::beta2, "As in a config.", below_1)
          .field<double>("tau", &Self::tau, "As in a config.", above_0)
          .field("moves", &Self::moves, "The aggregated move of each round.")
          .check(check_kind);
  return described;
}

}  // namespace

config::Value calc_optimizer(const config::Value& value) {
  auto request = read_request<OptimizerRequest>(value);
  const std::string_view field = request.gradients ? "gradients" : "moves";
  const Matrix steps = matrix_of(request.gradients ? *request.gradients : *request.moves, field);
  std::vector<double> parameters = numbers_of(request.start), state;
  if (steps.rows > 0 && steps.columns != parameters.size())
    throw UserError(fmt::format("request: /{}/0: {} numbers; expected {}, one per parameter", field, steps.columns,
                                parameters.size()));
  config::Value::Array after;
  const auto make_steps = [&](std::size_t state_size, const auto& make_step) {
    state.resize(state_size);
    for (std::size_t step = 0; step < steps.rows; ++step) {
      make_step(steps.row(step));
      after.push_back(to_value(parameters));
    }
  };
  if (request.miner_optimizer) {
    const auto optimizer = request.miner_optimizer.make();
    make_steps(optimizer->state_size(parameters.size()), [&](std::span<const double> gradient) {
      optimizer->step(*request.miner_learning_rate, gradient, parameters, state);
    });
  } else {
    request.server_optimizer = *request.coordinator_optimizer;
    const learning::FederatedAveraging method{request};
    make_steps(method.state_size(parameters.size()), [&](std::span<const double> move) {
      method.server_step({.round = 1, .aggregate = move, .state = state}, parameters);
    });
  }
  return config::Value::make_object({{"parameters", config::Value{std::move(after)}}});
}

}  // namespace stakemine::tools
