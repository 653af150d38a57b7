// SPDX-License-Identifier: Apache-2.0
/// The task "timing" with `shards`: the coordinator cuts one global batch into micro-batches, and hands them out.
#pragma once

#include "core/byte_count.hpp"
#include "tasks/timing_workload.hpp"

#include <utility>

namespace stakemine::tasks {

class ShardedTimingWorkload final : public protocol::Workload {
 public:
  struct Batch {
    std::uint64_t shards = 1;
    double shard_flop = 0, shard_bytes = 0;
  };
  /// \param model gives the sizes of the model and of its updates.
  ShardedTimingWorkload(const Batch& batch, TimingWorkload model) : batch_(batch), model_(std::move(model)) {}

  [[nodiscard]] std::uint64_t shards() const override { return batch_.shards; }
  [[nodiscard]] double samples(protocol::ShardRange range) const override { return static_cast<double>(range.count); }
  [[nodiscard]] double flops(MinerIndex /*miner*/, protocol::ShardRange range) const override {
    return samples(range) * batch_.shard_flop;
  }
  [[nodiscard]] std::uint64_t assignment_bytes(protocol::ShardRange range) const override {
    return model_.assignment_bytes({}) + byte_count(samples(range) * batch_.shard_bytes);
  }
  [[nodiscard]] std::optional<std::uint64_t> model_change_bytes() const override { return model_.model_change_bytes(); }
  [[nodiscard]] std::uint64_t update_message_bytes() const override { return model_.update_message_bytes(); }
  [[nodiscard]] std::uint64_t uncompressed_update_bytes() const override { return model_.uncompressed_update_bytes(); }
  [[nodiscard]] bool can_recompute() const override { return true; }

  // Updates have no numbers, so there is nothing to compute or to store.
  [[nodiscard]] std::size_t update_size() const override { return 0; }
  void compute(MinerIndex /*miner*/, protocol::ShardRange /*range*/, std::span<double> /*update*/) override {}
  void apply(std::span<const double> /*aggregate*/) override {}
  [[nodiscard]] protocol::Evaluation evaluate(const BlockRunner& /*runner*/) const override { return {}; }
  [[nodiscard]] std::span<const double> parameters() const override { return {}; }
  void serialize(Archive& /*archive*/) override {}

 private:
  Batch batch_;
  TimingWorkload model_;
};

}  // namespace stakemine::tasks
