// SPDX-License-Identifier: Apache-2.0
/// Simulates the time and the bytes of training a model, without its parameters.
#pragma once

#include "stakemine/learning/compression.hpp"
#include "stakemine/learning/fragments.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/workload.hpp"

#include <vector>

namespace stakemine::tasks {

/// Every miner holds one shard, on which it takes its steps. Message sizes are those of the round's fragment.
class TimingWorkload final : public protocol::Workload {
 public:
  struct Shape {
    std::uint64_t parameters = 1;
    std::uint64_t number_bytes = 4;
    double step_flops = 1e9;
    std::uint64_t local_steps = 1;
    bool match_speed = false;
    /// The work of a step of all miners together, which those of a round divide equally. Absent: each does `step_flops`.
    std::optional<double> batch_flops{};
  };
  /// \param population must outlive this; null: miners are equally fast.
  TimingWorkload(const Shape& shape, std::uint64_t miners, const protocol::Population* population,
                 learning::UpdateCompressor compressor, const learning::ModelSharing& sharing,
                 learning::UpdateCompressor download_compressor = {});

  [[nodiscard]] std::span<const protocol::ShardRange> shards_of_miners() const override { return shards_; }
  [[nodiscard]] std::uint64_t shards() const override { return shards_.size(); }
  [[nodiscard]] std::uint64_t assignment_bytes(protocol::ShardRange shards) const override;
  [[nodiscard]] std::optional<std::uint64_t> model_change_bytes() const override;
  [[nodiscard]] std::uint64_t update_message_bytes() const override;
  [[nodiscard]] std::uint64_t uncompressed_update_bytes() const override {
    return sharing_.fragment(round_, shape_.parameters).size() * shape_.number_bytes;
  }
  void begin_round(Round round, const protocol::WorkPlan& plan) override;
  [[nodiscard]] bool matches_speeds() const override { return shape_.match_speed; }
  [[nodiscard]] std::vector<std::uint64_t> matched_steps(const protocol::WorkPlan& plan) const override;
  void set_steps(MinerIndex miner, std::uint64_t count) override { steps_[miner] = count; }
  [[nodiscard]] std::uint64_t steps(MinerIndex miner, protocol::ShardRange shards) const override;
  [[nodiscard]] double flops(MinerIndex miner, protocol::ShardRange shards) const override;
  [[nodiscard]] double samples(protocol::ShardRange shards) const override { return static_cast<double>(shards.count); }
  [[nodiscard]] std::size_t update_size() const override { return 0; }
  void compute(MinerIndex, protocol::ShardRange, std::span<double>) override {}
  void apply(std::span<const double>) override {}
  [[nodiscard]] protocol::Evaluation evaluate(const BlockRunner&) const override { return {}; }
  [[nodiscard]] std::span<const double> parameters() const override { return {}; }
  void serialize(Archive& archive) override {
    archive(round_);
    if (shape_.batch_flops) archive(shape_.step_flops);
  }

 private:
  Shape shape_;
  const protocol::Population* population_;
  learning::UpdateCompressor compressor_, download_compressor_;
  learning::ModelSharing sharing_;
  std::vector<protocol::ShardRange> shards_;  // [miners]
  std::vector<std::uint64_t> steps_;          // [miners] in this round; empty if all take the same number
  Round round_ = 0;                           // the last that has begun
};

}  // namespace stakemine::tasks
