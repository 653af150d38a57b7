// SPDX-License-Identifier: Apache-2.0
#include "tasks/row_times_stake_workload.hpp"

#include "stakemine/protocol/work_plan.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::tasks {
namespace {

constexpr MinerIndex kNobody = std::numeric_limits<MinerIndex>::max();

}  // namespace

RowTimesStakeWorkload::RowTimesStakeWorkload(std::shared_ptr<const learning::Dataset> data, std::vector<double> stakes)
    : data_(std::move(data)),
      stakes_(std::move(stakes)),
      owner_(data_->train_count, kNobody),
      combined_(data_->features.columns) {}

std::uint64_t RowTimesStakeWorkload::assignment_bytes(protocol::ShardRange shards) const {
  return shards.count * update_size() * sizeof(double);
}

double RowTimesStakeWorkload::flops(MinerIndex, protocol::ShardRange shards) const {
  return static_cast<double>(shards.count) * static_cast<double>(update_size());
}

void RowTimesStakeWorkload::compute(MinerIndex miner, protocol::ShardRange shards, std::span<double> update) {
  std::ranges::fill(update, 0.0);
  for (std::uint64_t row = shards.first; row < shards.first + shards.count; ++row) {
    const auto features = data_->features.row(row);
    for (std::size_t j = 0; j < update.size(); ++j) update[j] += features[j] * stakes_[miner];
  }
  for (double& number : update) number /= static_cast<double>(shards.count);
}

void RowTimesStakeWorkload::accept(const protocol::WorkPlan& plan) {
  for (std::size_t update = 0; update < plan.size(); ++update)
    for (std::uint64_t row = 0; row < plan.shards[update].count; ++row)
      owner_[plan.shards[update].first + row] = plan.miner[update];
}

protocol::ResultTable RowTimesStakeWorkload::results() const {
  protocol::ResultTable table{.columns = {"row", "miner", "stake"}, .rows = Matrix{0, 3 + update_size()}};
  table.columns.insert(table.columns.end(), data_->feature_names.begin(), data_->feature_names.end());
  for (std::size_t row = 0; row < owner_.size(); ++row) {
    const MinerIndex miner = owner_[row];
    if (miner == kNobody) continue;
    ++table.rows.rows;
    table.rows.data.insert(table.rows.data.end(),
                           {static_cast<double>(data_->source_rows[row]), static_cast<double>(miner), stakes_[miner]});
    for (const double feature : data_->features.row(row)) table.rows.data.push_back(feature * stakes_[miner]);
  }
  return table;
}

}  // namespace stakemine::tasks
