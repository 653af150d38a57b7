// SPDX-License-Identifier: Apache-2.0
/// Simulates coordination without learning, for scaling the number of nodes. Shards have a given amount of work and
/// size.
#pragma once

#include "stakemine/protocol/workload.hpp"

#include "tasks/arrival_times.hpp"

#include <memory>
#include <optional>
#include <utility>

namespace stakemine::tasks {

struct SyntheticShape {
  std::uint64_t shards = 1;
  double shard_work_flop = 250e6;
  double shard_size_bytes = 0;
  double result_size_bytes = 100e3;
};

/// Thread-safe.
class SyntheticWorkload final : public protocol::Workload {
 public:
  explicit SyntheticWorkload(const SyntheticShape& shape) : shape_(shape) {}
  /// \param lengths replace the work and the size of the shape, unless they are null.
  SyntheticWorkload(const SyntheticShape& shape, std::shared_ptr<const protocol::ShardLengths> lengths,
                    std::optional<ArrivalTimes> arrivals = std::nullopt,
                    std::optional<protocol::MinerSetup> setup = std::nullopt)
      : shape_(shape), lengths_(std::move(lengths)), arrivals_(std::move(arrivals)), setup_(setup) {}

  [[nodiscard]] std::uint64_t shards() const override { return shape_.shards; }
  [[nodiscard]] std::uint64_t assignment_bytes(protocol::ShardRange shards) const override;
  [[nodiscard]] std::uint64_t update_message_bytes() const override;
  [[nodiscard]] double flops(MinerIndex miner, protocol::ShardRange shards) const override;
  [[nodiscard]] const protocol::ShardLengths* lengths() const override { return lengths_.get(); }
  [[nodiscard]] double samples(protocol::ShardRange shards) const override { return static_cast<double>(shards.count); }
  [[nodiscard]] std::size_t update_size() const override { return 0; }
  void compute(MinerIndex, protocol::ShardRange, std::span<double>) override {}
  [[nodiscard]] bool can_recompute() const override { return true; }  // updates are empty, hence equal
  void apply(std::span<const double>) override {}
  [[nodiscard]] protocol::Evaluation evaluate(const BlockRunner&) const override { return {}; }
  [[nodiscard]] std::span<const double> parameters() const override { return {}; }
  void serialize(Archive&) override {}
  [[nodiscard]] std::optional<protocol::MinerSetup> miner_setup() const override { return setup_; }
  [[nodiscard]] bool has_arrivals() const override { return arrivals_.has_value(); }
  [[nodiscard]] std::vector<VirtualTime> arrivals(Round round, VirtualTime begin) const override {
    return arrivals_->of_round(round, begin);
  }

 private:
  SyntheticShape shape_;
  std::shared_ptr<const protocol::ShardLengths> lengths_;
  std::optional<ArrivalTimes> arrivals_;
  std::optional<protocol::MinerSetup> setup_;
};

}  // namespace stakemine::tasks
