// SPDX-License-Identifier: Apache-2.0
#include "learning/training/distributed_gradient.hpp"

#include "stakemine/config/description.hpp"

#include "learning/data/row_block.hpp"
#include "learning/training/clipping.hpp"
#include "learning/training/draw_rows.hpp"

#include <algorithm>
#include <numeric>

namespace stakemine::learning {
namespace {

// Draws `count` different rows: a partial shuffle of all row numbers.
void draw_count(std::size_t count, KeyedRandom random, std::vector<std::uint32_t>& rows) {
  for (std::size_t i = 0; i < count; ++i) std::swap(rows[i], rows[i + random.below(rows.size() - i)]);
  rows.resize(count);
}

}  // namespace

const config::ObjectDescription& DistributedGradient::Options::description() {
  using Self = Options;
  static const auto described =
      config::Description<Self>("distributed_gradient", "Gradient descent on all rows or on batches.")
          .field("learning_rate", &Self::learning_rate, "Learning rate of the gradient steps.",
                 {.range = config::above(0)})
          .field("schedule", &Self::schedule, "Factor of the learning rate in each round.")
          .field("batch_size", &Self::batch_size,
                 "Number of rows that a miner draws in each round. Default: all its rows.",
                 {.range = config::at_least(1)})
          .field("batch_share", &Self::batch_share,
                 "Share of its rows that a miner draws in each round, each row independently. Takes the place of "
                 "batch_size.",
                 {.dimension = config::Dimension::share, .range = {0, 1, true, false}})
          .field("worker_momentum", &Self::worker_momentum,
                 "Miners send a running mean of their gradients, in which earlier rounds have this weight; 0: off.",
                 {.range = config::half_open_range(0, 1)})
          .check([](const Self& options, const config::ReportError& report_error) {
            if (options.batch_share && options.batch_size)
              report_error("batch_size", "cannot be combined with batch_share; choose one of the two");
          });
  return described;
}

LabelledRows DistributedGradient::batch_of(const LocalTask& task) const {
  const std::size_t all = task.rows.size();
  if (!options_.batch_share && options_.batch_size.value_or(all) >= all) return task.rows;
  thread_local std::vector<std::uint32_t> drawn;
  thread_local RowBlock block;
  if (options_.batch_share) {
    KeyedRandom random = task.random;
    draw_share(*options_.batch_share, all, random, drawn);
  } else {
    drawn.resize(all);
    std::iota(drawn.begin(), drawn.end(), 0U);
    draw_count(*options_.batch_size, task.random, drawn);
  }
  return block.gather(task.rows, drawn);
}

void DistributedGradient::do_compute_update(const LocalTask& task, ModelScratch& scratch,
                                            std::span<double> result) const {
  const LabelledRows rows = batch_of(task);
  const double all_rows = task.counted_rows();
  const double expected_rows =
      options_.batch_share ? *options_.batch_share * all_rows : task.expected_weight(rows.size(), all_rows);
  if (task.record_clip) {
    clipped_gradient_sum(task.model, task.shape, task.parameters, rows, *task.record_clip, scratch, result);
  } else {
    task.model.gradient_sum(task.shape, task.parameters, rows, scratch, result);
  }
  if (expected_rows != 1) {
    const double part = 1 / expected_rows;
    for (double& number : result) number *= part;
  }
  if (!task.record_clip) task.model.add_penalty_gradient(task.shape, task.parameters, result);
  if (task.memory.empty()) return;
  double& begun = task.memory.back();
  const double kept = begun == 0 ? 0 : options_.worker_momentum;
  begun = 1;
  for (std::size_t i = 0; i < result.size(); ++i)
    result[i] = task.memory[i] = kept * task.memory[i] + (1 - kept) * result[i];
}

double DistributedGradient::do_update_flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                                            std::optional<std::uint64_t>) const {
  const double share = options_.batch_share.value_or(1);
  return share * static_cast<double>(std::min(rows, options_.batch_size.value_or(rows))) *
         model.gradient_flops_per_row(shape);
}

void DistributedGradient::do_server_step(const ServerStep& step, std::span<double> parameters) const {
  const double rate = options_.learning_rate * schedule_->factor(step.round);
  for (std::size_t i = 0; i < parameters.size(); ++i) parameters[i] -= rate * step.aggregate[i];
}

}  // namespace stakemine::learning
