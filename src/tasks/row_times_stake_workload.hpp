// SPDX-License-Identifier: Apache-2.0
/// The demonstration from which this project grew: each miner multiplies its rows by its stake. A shard is one row. The
/// result is the table of all products; the coordinator also computes their weighted mean.
#pragma once

#include "stakemine/learning/dataset.hpp"
#include "stakemine/protocol/workload.hpp"

#include <memory>
#include <vector>

namespace stakemine::tasks {

class RowTimesStakeWorkload final : public protocol::Workload {
 public:
  /// \param data the training rows are the shards. \param stakes [miners] in tokens.
  RowTimesStakeWorkload(std::shared_ptr<const learning::Dataset> data, std::vector<double> stakes);

  [[nodiscard]] std::uint64_t shards() const override { return data_->train_count; }
  [[nodiscard]] std::uint64_t assignment_bytes(protocol::ShardRange shards) const override;
  [[nodiscard]] std::uint64_t update_message_bytes() const override { return update_size() * sizeof(double); }
  [[nodiscard]] double flops(MinerIndex miner, protocol::ShardRange shards) const override;
  [[nodiscard]] double samples(protocol::ShardRange shards) const override { return static_cast<double>(shards.count); }
  [[nodiscard]] std::size_t update_size() const override { return data_->features.columns; }
  /// The update is the mean of the products.
  void compute(MinerIndex miner, protocol::ShardRange shards, std::span<double> update) override;
  void accept(const protocol::WorkPlan& plan) override;
  void apply(std::span<const double> aggregate) override { combined_.assign(aggregate.begin(), aggregate.end()); }
  [[nodiscard]] protocol::Evaluation evaluate(const BlockRunner&) const override { return {}; }
  /// The last aggregate.
  [[nodiscard]] std::span<const double> parameters() const override { return combined_; }
  void serialize(Archive& archive) override { archive(owner_, combined_); }
  /// The latest product of each row of the data that has one, with the columns `row,miner,stake` and one per feature.
  [[nodiscard]] protocol::ResultTable results() const override;

 private:
  std::shared_ptr<const learning::Dataset> data_;
  std::vector<double> stakes_;
  std::vector<MinerIndex> owner_;  // [rows] the miner whose product counts; kNobody if there is none yet
  std::vector<double> combined_;
};

}  // namespace stakemine::tasks
