// SPDX-License-Identifier: Apache-2.0
#include "learning/training/local_descent.hpp"

#include "config/spellings.hpp"
#include "core/interruption.hpp"
#include "learning/data/row_block.hpp"
#include "learning/model/external_model.hpp"
#include "learning/training/clipping.hpp"
#include "learning/training/describe_local_descent.hpp"
#include "learning/training/draw_rows.hpp"

#include <algorithm>
#include <numeric>
#include <vector>

#include <fmt/core.h>

namespace stakemine::config {

using learning::ClientCount;

void Codec<ClientCount>::read(ClientCount& out, const Value& value, const FieldOptions& options, Reader& reader) {
  out = ClientCount{};
  if (value.is_string() && value.string().ends_with('%')) {
    std::string_view number = value.string();
    number.remove_suffix(1);
    out.percent = parse_quantity(number, Dimension::none);
    if (out.percent > 0 && out.percent <= 100) return;
  } else if (const Value plain = unquoted(value); plain.is_number() && (plain.number() <= 0 || plain.number() >= 1)) {
    out = read_integer(value, std::numeric_limits<std::uint64_t>::max(), options, reader);
    return;
  }
  reader.error(value, fmt::format("is not legal; expected {}", type_text(options)));
}

void Codec<ClientCount>::write(const ClientCount& clients, const FieldOptions&, JsonWriter& writer) {
  if (clients.has_value()) return writer.unsigned_integer(*clients);
  writer.string(fmt::format("{} %", clients.percent.value_or(100)));
}

Value Codec<ClientCount>::schema(const FieldOptions& options, SchemaBuilder& builder) {
  const Value share = Value::make_object({{"type", "string"}, {"pattern", "^[-+0-9.eE]+ ?(%)$"}});
  return Value::make_object({{"anyOf", Value::make_array({Codec<std::uint64_t>::schema(options, builder), share})}});
}

std::string Codec<ClientCount>::type_text(const FieldOptions& options) {
  return Codec<std::uint64_t>::type_text(options) + ", or a share up to \"100 %\"";
}

}  // namespace stakemine::config

namespace stakemine::learning {
namespace {

// Working memory of a descent. Each thread keeps one, since there can be many small miners.
struct Workspace {
  std::vector<double> parameters, gradient, optimizer_state, state_of_part;
  std::vector<std::uint32_t> order;
  RowBlock batch;
  const ExternalModel* external = nullptr;  // the model, if it is one
  KeyedRandom noise{0, Purpose::privacy_noise};
};

// The sum of the rows' gradients. If records are protected, each is clipped, and the sum has noise (Abadi et al. 2016).
void sum_gradients(const LocalTask& task, const LabelledRows& batch, ModelScratch& scratch, Workspace& space) {
  if (!task.record_clip) return task.model.gradient_sum(task.shape, space.parameters, batch, scratch, space.gradient);
  clipped_gradient_sum(task.model, task.shape, space.parameters, batch, *task.record_clip, scratch, space.gradient);
  if (task.noise_multiplier == 0) return;
  for (double& number : space.gradient) number += task.noise_multiplier * *task.record_clip * space.noise.normal();
}

void divide_sum(double divisor, std::span<double> gradient) {
  if (divisor == 1) return;
  const double part = 1 / divisor;
  for (double& number : gradient) number *= part;
}

// Adds the pull and the shift to the part of a gradient that begins at `first`.
void correct_gradient(const LocalTask& task, const DescentSteps& steps, const Workspace& space, std::size_t first,
                      std::span<double> gradient) {
  if (steps.pull > 0)
    for (std::size_t i = 0; i < gradient.size(); ++i)
      gradient[i] += steps.pull * (space.parameters[first + i] - task.parameters[first + i]);
  if (!steps.shift.empty())
    for (std::size_t i = 0; i < gradient.size(); ++i) gradient[i] += steps.shift[first + i];
}

// The optimiser's step for some parameters. Its state has whole vectors, and then the number of the steps before.
void step_part(const DescentSteps& steps, std::span<double> state, std::size_t first, std::span<const double> gradient,
               Workspace& space) {
  const std::size_t all = space.parameters.size(), size = gradient.size();
  const std::size_t vectors = state.empty() ? 0 : (state.size() - 1) / all;
  space.state_of_part.resize(steps.optimizer.state_size(size));
  const std::span own{space.state_of_part};
  for (std::size_t k = 0; k < vectors; ++k) std::ranges::copy(state.subspan(k * all + first, size), &own[k * size]);
  if (!own.empty()) own.back() = state.back();
  steps.optimizer.step(steps.learning_rate, gradient, std::span{space.parameters}.subspan(first, size), own);
  for (std::size_t k = 0; k < vectors; ++k) std::ranges::copy(own.subspan(k * size, size), &state[k * all + first]);
}

void make_step(const LocalTask& task, const LabelledRows& batch, double divisor, const DescentSteps& steps,
               ModelScratch& scratch, Workspace& space) {
  interruption_point();
  const auto state = steps.optimizer_state.empty() ? std::span{space.optimizer_state} : steps.optimizer_state;
  const auto use_part = [&](std::size_t first, std::span<double> gradient) {
    divide_sum(divisor, gradient);
    correct_gradient(task, steps, space, first, gradient);
    step_part(steps, state, first, gradient, space);
  };
  // Like PyTorch's optimisers, this skips unused parameters. With clipping, all need their noise.
  if (space.external != nullptr && !task.record_clip &&
      space.external->gradient_sum_in_parts(task.shape, space.parameters, batch, std::cref(use_part))) {
    if (!state.empty()) ++state.back();
    return;
  }
  sum_gradients(task, batch, scratch, space);
  divide_sum(divisor, space.gradient);
  task.model.add_penalty_gradient(task.shape, space.parameters, space.gradient);
  correct_gradient(task, steps, space, 0, space.gradient);
  steps.optimizer.step(steps.learning_rate, space.gradient, space.parameters, state);
}

}  // namespace

std::optional<ClientsPerRound> LocalDescent::clients() const {
  if (!clients_per_round.is_given()) return std::nullopt;
  return ClientsPerRound{.count = clients_per_round.value_or(0),
                         .by = client_sampling.make(),
                         .percent = clients_per_round.has_value() ? std::nullopt : clients_per_round.percent};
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
  space.noise = task.noise;
  space.external = dynamic_cast<const ExternalModel*>(&task.model);
  const double all_rows = task.counted_rows();
  std::size_t next = used;
  for (std::uint64_t step = 0; step < count; ++step) {
    if (task.own != nullptr && step == task.own->after_steps) task.own->take_over(space.parameters);
    if (steps.batch_share) {
      draw_share(*steps.batch_share, rows, random, space.order);
      make_step(task, space.batch.gather(task.rows, space.order), *steps.batch_share * all_rows, steps, scratch, space);
      continue;
    }
    if (batch == rows) {
      make_step(task, task.rows, all_rows, steps, scratch, space);
      continue;
    }
    if (next == used) {
      shuffle(std::span{space.order}, random);
      next = 0;
    }
    const auto chosen = std::span{space.order}.subspan(next, std::min(batch, used - next));
    next += chosen.size();
    make_step(task, space.batch.gather(task.rows, chosen), task.expected_weight(chosen.size(), all_rows), steps,
              scratch, space);
  }
  if (task.own != nullptr) std::ranges::copy(space.parameters, task.own->parameters.begin());
  for (std::size_t i = 0; i < move.size(); ++i) move[i] = space.parameters[i] - task.parameters[i];
  return count;
}

}  // namespace stakemine::learning
