// SPDX-License-Identifier: Apache-2.0
#include "learning/training/federated_averaging.hpp"

#include "learning/training/describe_local_descent.hpp"

#include <array>
#include <cmath>

namespace stakemine::learning {
namespace {

bool has_second_moment(ServerOptimizer optimizer) {
  return optimizer == ServerOptimizer::adagrad || optimizer == ServerOptimizer::adam ||
         optimizer == ServerOptimizer::yogi;
}

double second_moment(ServerOptimizer optimizer, double v, double square, double beta2) {
  if (optimizer == ServerOptimizer::adagrad) return v + square;
  if (optimizer == ServerOptimizer::adam) return beta2 * v + (1 - beta2) * square;
  const double sign = v > square ? 1 : v < square ? -1 : 0;
  return v - (1 - beta2) * square * sign;
}

}  // namespace

std::span<const std::pair<std::string_view, ServerOptimizer>> enum_names(ServerOptimizer) {
  static constexpr std::array kNames{std::pair{std::string_view{"average"}, ServerOptimizer::average},
                                     std::pair{std::string_view{"momentum"}, ServerOptimizer::momentum},
                                     std::pair{std::string_view{"nesterov"}, ServerOptimizer::nesterov},
                                     std::pair{std::string_view{"adagrad"}, ServerOptimizer::adagrad},
                                     std::pair{std::string_view{"adam"}, ServerOptimizer::adam},
                                     std::pair{std::string_view{"yogi"}, ServerOptimizer::yogi}};
  return kNames;
}

const config::ObjectDescription& FederatedAveraging::Options::description() {
  using Self = Options;
  static const auto described =
      describe_local_descent(
          config::Description<Self>(
              "federated_averaging",
              "Miners descend on their own rows; the coordinator applies the aggregated model difference."))
          .field("local_steps", &Self::local_steps,
                 "Number of steps that a miner makes in a round. Replaces local_epochs.",
                 {.range = config::between(1, 1e9)})
          .field("batch_share", &Self::batch_share,
                 "Share of its rows that a miner draws for each step, each row independently. An epoch has 1 / share "
                 "steps. Takes the place of batch_size.",
                 {.dimension = config::Dimension::share, .range = config::between(1e-6, 1)})
          .field("match_speed", &Self::match_speed,
                 "Whether slower miners make fewer steps, so that all finish at about the same time.")
          .field("local_optimizer", &Self::local_optimizer, "How a miner changes its parameters in each step.")
          .field("keep_optimizer_state", &Self::keep_optimizer_state,
                 "Whether the moments and the step count of a miner's optimiser continue in its next round, instead of "
                 "starting at zero.")
          .field("proximal", &Self::proximal,
                 "Strength of the pull towards the coordinator's model (FedProx); 0: none.",
                 {.range = config::at_least(0)})
          .field("server_optimizer", &Self::server_optimizer, "How the coordinator applies the aggregate.")
          .field("server_learning_rate", &Self::server_learning_rate,
                 "Learning rate of the coordinator: factor of the aggregated model difference.",
                 {.range = config::above(0)})
          .field("beta1", &Self::beta1, "Decay of the first moment.", {.range = config::half_open_range(0, 1)})
          .field("beta2", &Self::beta2, "Decay of the second moment.", {.range = config::half_open_range(0, 1)})
          .field("tau", &Self::tau, "Added to the denominator of adagrad, adam and yogi, so that it is not 0.",
                 {.range = config::above(0)})
          .check([](const Self& options, const config::ReportError& report_error) {
            if (options.batch_share && options.batch_size)
              report_error("batch_size", "cannot be combined with batch_share; choose one of the two");
            if (options.local_steps && options.local_epochs)
              report_error("local_steps", "replaces local_epochs; remove one of the two");
            if (options.server_optimizer == ServerOptimizer::nesterov && options.beta1 == 0)
              report_error(
                  "beta1",
                  "0 leaves \"nesterov\" without momentum; expected a number > 0, or the server_optimizer \"average\"");
            if (options.match_speed && !options.local_steps)
              report_error("match_speed", "changes the number of local_steps; add local_steps, or remove it");
          });
  return described;
}

std::optional<std::uint64_t> FederatedAveraging::fixed_steps() const {
  if (options_.local_steps || !options_.batch_share) return options_.local_steps;
  return options_.local_epochs.value_or(1) * static_cast<std::uint64_t>(std::llround(1 / *options_.batch_share));
}

std::size_t FederatedAveraging::state_size(std::size_t parameter_count) const {
  if (options_.server_optimizer == ServerOptimizer::average) return 0;
  return has_second_moment(options_.server_optimizer) ? 2 * parameter_count : parameter_count;
}

void FederatedAveraging::do_compute_update(const LocalTask& task, ModelScratch& scratch,
                                           std::span<double> result) const {
  const double rate = options_.learning_rate * schedule_->factor(task.round);
  descend(options_,
          {.learning_rate = rate,
           .optimizer = *optimizer_,
           .optimizer_state = task.memory,
           .count = task.steps ? task.steps : fixed_steps(),
           .pull = options_.proximal,
           .batch_share = options_.batch_share},
          task, scratch, result);
}

double FederatedAveraging::do_update_flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                                           std::optional<std::uint64_t> steps) const {
  return options_.batch_share.value_or(1) * options_.flops(model, shape, rows, steps ? steps : fixed_steps());
}

void FederatedAveraging::do_server_step(const ServerStep& step, std::span<double> parameters) const {
  const std::size_t count = parameters.size();
  const double eta = options_.server_learning_rate;
  for (std::size_t i = 0; i < count; ++i) {
    const double move = step.aggregate[i];
    if (options_.server_optimizer == ServerOptimizer::average) {
      parameters[i] += eta * move;
      continue;
    }
    double& m = step.state[i];
    if (!has_second_moment(options_.server_optimizer)) {
      m = options_.beta1 * m + move;
      const bool is_momentum = options_.server_optimizer == ServerOptimizer::momentum;
      parameters[i] += eta * (is_momentum ? m : move + options_.beta1 * m);
      continue;
    }
    double& v = step.state[count + i];
    m = options_.beta1 * m + (1 - options_.beta1) * move;
    v = second_moment(options_.server_optimizer, v, move * move, options_.beta2);
    parameters[i] += eta * m / (std::sqrt(v) + options_.tau);
  }
}

}  // namespace stakemine::learning
