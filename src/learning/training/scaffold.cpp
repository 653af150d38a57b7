// SPDX-License-Identifier: Apache-2.0
#include "learning/training/scaffold.hpp"

#include "learning/training/describe_local_descent.hpp"

#include <vector>

namespace stakemine::learning {

const config::ObjectDescription& Scaffold::Options::description() {
  using Self = Options;
  static const auto described =
      describe_local_descent(config::Description<Self>(
                                 "scaffold", "Local descent with control variates; miners must hold their own data."))
          .field("server_learning_rate", &Self::server_learning_rate,
                 "Learning rate of the coordinator: factor of the aggregated model difference.",
                 {.range = config::above(0)})
          .field("local_steps", &Self::local_steps,
                 "Number of steps that a miner makes in a round. Replaces local_epochs.",
                 {.range = config::between(1, 1e9)})
          .check([](const Self& options, const config::ReportError& report_error) {
            if (options.local_steps && options.local_epochs)
              report_error("local_steps", "replaces local_epochs; remove one of the two");
          });
  return described;
}

void Scaffold::do_compute_update(const LocalTask& task, ModelScratch& scratch, std::span<double> result) const {
  const std::size_t count = task.parameters.size();
  thread_local std::vector<double> shift;
  shift.resize(count);
  for (std::size_t i = 0; i < count; ++i) shift[i] = task.broadcast[i] - task.memory[i];
  const double rate = options_.learning_rate * schedule_->factor(task.round);
  const std::span<double> move = result.first(count), change = result.subspan(count);
  const Sgd plain_descent{{}};
  const DescentSteps descent{
      .learning_rate = rate, .optimizer = plain_descent, .count = options_.local_steps, .shift = shift};
  const auto steps = static_cast<double>(descend(options_, descent, task, scratch, move));
  for (std::size_t i = 0; i < count; ++i) {
    change[i] = rate > 0 ? -task.broadcast[i] - move[i] / (steps * rate) : 0;
    task.memory[i] += change[i];
  }
}

double Scaffold::do_update_flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                                 std::optional<std::uint64_t>) const {
  return options_.flops(model, shape, rows, options_.local_steps);
}

void Scaffold::do_server_step(const ServerStep& step, std::span<double> parameters) const {
  const std::size_t count = parameters.size();
  for (std::size_t i = 0; i < count; ++i) {
    parameters[i] += options_.server_learning_rate * step.aggregate[i];
    step.state[i] += step.participation * step.aggregate[count + i];
  }
}

}  // namespace stakemine::learning
