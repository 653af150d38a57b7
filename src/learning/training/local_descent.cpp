// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/local_descent.hpp"

#include "stakemine/core/interruption.hpp"
#include "stakemine/learning/row_block.hpp"

#include <algorithm>
#include <numeric>
#include <vector>

namespace stakemine::learning {
namespace {

// Working memory of a descent. Each thread keeps one, since there can be many small miners.
struct Workspace {
  std::vector<double> parameters, gradient, optimizer_state;
  std::vector<std::uint32_t> order;
  RowBlock batch;
};

void make_step(const LocalTask& task, const LabelledRows& batch, const DescentSteps& steps, ModelScratch& scratch,
               Workspace& space) {
  interruption_point();
  task.model.gradient_sum(task.shape, space.parameters, batch, scratch, space.gradient);
  if (batch.size() > 1) {
    const double part = 1 / static_cast<double>(batch.size());
    for (double& number : space.gradient) number *= part;
  }
  task.model.add_penalty_gradient(task.shape, space.parameters, space.gradient);
  if (steps.pull > 0)
    for (std::size_t i = 0; i < space.gradient.size(); ++i)
      space.gradient[i] += steps.pull * (space.parameters[i] - task.parameters[i]);
  for (std::size_t i = 0; i < steps.shift.size(); ++i) space.gradient[i] += steps.shift[i];
  steps.optimizer.step(steps.learning_rate, space.gradient, space.parameters,
                       steps.optimizer_state.empty() ? std::span{space.optimizer_state} : steps.optimizer_state);
}

}  // namespace

std::optional<ClientsPerRound> LocalDescent::clients() const {
  if (!clients_per_round) return std::nullopt;
  return ClientsPerRound{*clients_per_round, client_sampling.make()};
}

std::uint64_t LocalDescent::batch_of(std::uint64_t rows) const {
  return std::min(batch_size.value_or(rows), rows);
}

std::uint64_t LocalDescent::step_count(std::uint64_t rows, std::optional<std::uint64_t> steps) const {
  return steps.value_or(local_epochs.value_or(1) * ((rows - 1) / batch_of(rows) + 1));
}

double LocalDescent::flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                           std::optional<std::uint64_t> steps) const {
  const std::uint64_t passes = steps.value_or(local_epochs.value_or(1));
  const std::uint64_t rows_each = steps ? batch_of(rows) : rows;
  return static_cast<double>(passes) * static_cast<double>(rows_each) * model.gradient_flops_per_row(shape);
}

std::uint64_t descend(const LocalDescent& options, const DescentSteps& steps, const LocalTask& task,
                      ModelScratch& scratch, std::span<double> move) {
  thread_local Workspace space;
  const std::span<const double> begin = task.own != nullptr ? task.own->parameters : task.parameters;
  space.parameters.assign(begin.begin(), begin.end());
  space.gradient.resize(task.parameters.size());
  if (steps.optimizer_state.empty())
    space.optimizer_state.assign(steps.optimizer.state_size(task.parameters.size()), 0);
  const std::size_t rows = task.rows.size();
  const std::size_t batch = options.batch_of(rows);
  const std::size_t used = steps.count ? rows - rows % batch : rows;
  const std::uint64_t count = options.step_count(rows, steps.count);
  space.order.resize(rows);
  std::iota(space.order.begin(), space.order.end(), 0U);
  KeyedRandom random = task.random;
  std::size_t next = used;
  for (std::uint64_t step = 0; step < count; ++step) {
    if (task.own != nullptr && step == task.own->after_steps) task.own->take_over(space.parameters);
    if (batch == rows) {
      make_step(task, task.rows, steps, scratch, space);
      continue;
    }
    if (next == used) {
      shuffle(std::span{space.order}, random);
      next = 0;
    }
    const auto chosen = std::span{space.order}.subspan(next, std::min(batch, used - next));
    next += chosen.size();
    make_step(task, space.batch.gather(task.rows, chosen), steps, scratch, space);
  }
  if (task.own != nullptr) std::ranges::copy(space.parameters, task.own->parameters.begin());
  for (std::size_t i = 0; i < move.size(); ++i) move[i] = space.parameters[i] - task.parameters[i];
  return count;
}

}  // namespace stakemine::learning
