// SPDX-License-Identifier: Apache-2.0
#include "tasks/external_state.hpp"

#include "stakemine/aggregation/aggregator.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::tasks {
namespace {

double largest_in_column(const Matrix& rows, std::size_t column) {
  double largest = rows.view().at(0, column);
  for (std::size_t row = 1; row < rows.rows; ++row) largest = std::max(largest, rows.view().at(row, column));
  return largest;
}

// Replaces the combined values of integer buffers by the maximum of the rows.
void take_largest_integers(const learning::ModelFacts& facts, const Matrix& rows, std::span<double> combined) {
  std::size_t column = 0;
  for (const learning::ModelBuffer& buffer : facts.buffers)
    for (const std::size_t end = column + buffer.values.size(); column < end; ++column)
      if (buffer.is_integer) combined[column] = largest_in_column(rows, column);
}

bool are_finite(std::span<const double> buffers) {
  return std::ranges::all_of(buffers, [](double number) { return std::isfinite(number); });
}

}  // namespace

ExternalState::ExternalState(const learning::ExternalModel& model, const learning::ModelShape& shape,
                             const learning::Dataset& data)
    : facts_(model.inspect(shape, data.train())), test_(data.test()), model_(model.in_context(context_)) {
  if (!facts_.metrics.empty() && test_.size() == 0)
    throw UserError("metrics: are measured on the test rows, but the data have none; add test rows");
  for (const learning::ModelBuffer& buffer : facts_.buffers)
    buffers_.insert(buffers_.end(), buffer.values.begin(), buffer.values.end());
  context_.buffers = buffers_;
}

std::span<const double> ExternalState::with_buffers(std::span<const double> parameters) {
  if (buffers_.empty()) return parameters;
  joined_.resize(parameters.size() + buffers_.size());
  std::ranges::copy(buffers_, std::ranges::copy(parameters, joined_.begin()).out);
  return joined_;
}

void ExternalState::begin_round(Round round) {
  context_.round = round;
  received_.clear();
}

std::vector<double> ExternalState::train(std::uint64_t seed, MinerIndex miner, Round round,
                                         const Train& train_model) const {
  std::vector<double> buffers = buffers_;
  if (own_buffers_.rows > 0) std::ranges::copy(own_buffers_.row(miner), buffers.begin());
  // The initial parameters are drawn with node 0.
  learning::ModelContext context{.buffers = buffers,
                                 .round = round,
                                 .miner = miner,
                                 .random = KeyedRandom{seed, Purpose::external_model, miner, round}};
  train_model(*model_->in_context(context));
  return buffers;
}

void ExternalState::receive(MinerIndex miner, protocol::ShardRange shards, std::vector<double>&& buffers) {
  if (buffers.empty()) return;
  const std::scoped_lock lock{mutex_};
  if (own_buffers_.rows == 0) {
    received_[{miner, shards.first}] = std::move(buffers);
  } else if (are_finite(buffers)) {
    std::ranges::copy(buffers, own_buffers_.row(miner).begin());
  }
}

void ExternalState::combine(const protocol::AggregatedUpdates& updates) {
  context_.round = updates.round;
  if (groups_ != nullptr) {
    average(updates);
    return;
  }
  const protocol::WorkPlan& plan = *updates.plan;
  Matrix rows{0, buffers_.size()};
  std::vector<double> weights;
  for (std::size_t update = 0; update < plan.size(); ++update) {
    const auto sent = received_.find({plan.miner[update], plan.shards[update].first});
    if (sent == received_.end() || std::ranges::binary_search(updates.rejected, update)) continue;
    if (!are_finite(sent->second)) continue;
    rows.data.insert(rows.data.end(), sent->second.begin(), sent->second.end());
    ++rows.rows;
    weights.push_back(plan.weight[update]);
  }
  if (rows.rows == 0) return;
  const auto rule = aggregation::Aggregator::family().choose(updates.is_mean ? "mean" : "coordinate_median").make();
  const aggregation::Aggregate combined = rule->try_aggregate({.rows = std::as_const(rows).view(), .weights = weights});
  if (combined.refused()) return;
  std::ranges::copy(combined.result, buffers_.begin());
  take_largest_integers(facts_, rows, buffers_);
}

void ExternalState::follow(const MinerModels& models) {
  if (buffers_.empty() || models.as_groups() == nullptr) return;
  groups_ = models.as_groups();
  const std::size_t miners = groups_->miners();
  own_buffers_ = Matrix{miners, buffers_.size()};
  for (std::size_t miner = 0; miner < miners; ++miner) std::ranges::copy(buffers_, own_buffers_.row(miner).begin());
}

void ExternalState::average(const protocol::AggregatedUpdates& updates) {
  for (const auto& group : groups_->groups()) {
    const std::vector<double> mean = updates.is_mean ? mean_of(group) : median_of(group);
    for (const MinerIndex miner : group) std::ranges::copy(mean, own_buffers_.row(miner).begin());
  }
  std::ranges::copy(mean_of(groups_->holders()), buffers_.begin());
}

std::vector<double> ExternalState::mean_of(std::span<const MinerIndex> miners) const {
  Matrix rows{miners.size(), buffers_.size()};
  std::vector<double> mean(buffers_.size());
  for (std::size_t row = 0; row < rows.rows; ++row) {
    std::ranges::copy(own_buffers_.row(miners[row]), rows.row(row).begin());
    std::ranges::transform(mean, rows.row(row), mean.begin(), std::plus{});
  }
  for (double& number : mean) number /= static_cast<double>(rows.rows);
  take_largest_integers(facts_, rows, mean);
  return mean;
}

std::vector<double> ExternalState::median_of(std::span<const MinerIndex> miners) const {
  Matrix rows{miners.size(), buffers_.size()};
  for (std::size_t row = 0; row < rows.rows; ++row)
    std::ranges::copy(own_buffers_.row(miners[row]), rows.row(row).begin());
  const std::vector<double> weights(rows.rows, 1);
  const auto rule = aggregation::Aggregator::family().choose("coordinate_median").make();
  aggregation::Aggregate median = rule->try_aggregate({.rows = std::as_const(rows).view(), .weights = weights});
  if (median.refused()) return buffers_;
  take_largest_integers(facts_, rows, median.result);
  return std::move(median.result);
}

void ExternalState::record_metrics(Round round, std::span<const double> parameters) {
  if (facts_.metrics.empty()) return;
  const std::vector<double> means = model_->measure(parameters, test_);
  metrics_.push_back(static_cast<double>(round));
  metrics_.insert(metrics_.end(), means.begin(), means.end());
}

protocol::ResultTable ExternalState::metrics() const {
  if (facts_.metrics.empty()) return {};
  const std::size_t columns = 1 + facts_.metrics.size();
  protocol::ResultTable table{.columns = {"round"}, .rows = Matrix{metrics_.size() / columns, columns}};
  for (const std::string& name : facts_.metrics) table.columns.push_back("test_" + name);
  table.rows.data = metrics_;
  return table;
}

void ExternalState::serialize(Archive& archive) {
  archive.numbers(std::span{buffers_});
  archive(metrics_, received_);
  if (own_buffers_.rows > 0) archive.numbers(std::span{own_buffers_.data});
}

std::unique_ptr<ModelBuffers> make_buffers(std::shared_ptr<const learning::Model> model,
                                           const learning::ModelShape& shape, const learning::Dataset& data,
                                           const std::optional<UpdateProtection>& protection) {
  const auto* const external = dynamic_cast<const learning::ExternalModel*>(model.get());
  if (external == nullptr) return std::make_unique<ModelBuffers>(std::move(model));
  auto state = std::make_unique<ExternalState>(*external, shape, data);
  if (!protection || state->facts().buffers.empty()) return state;
  throw UserError(
      fmt::format("module: training changes buffers of the layer {}, which \"privacy\" cannot protect; put it into "
                  "evaluation mode, or replace it with a layer without buffers, such as GroupNorm for BatchNorm",
                  state->facts().buffers.front().layer));
}

void separate_buffers(config::Choice<learning::Model>& model, std::span<const double>& parameters) {
  const auto made = model.make();
  const auto* const external = dynamic_cast<const learning::ExternalModel*>(made.get());
  if (external == nullptr) return;
  const std::size_t count = external->parameter_count({});
  model = external->with_buffers(parameters.subspan(count));
  parameters = parameters.first(count);
}

}  // namespace stakemine::tasks
