// SPDX-License-Identifier: Apache-2.0
#include "tasks/synthetic_workload.hpp"

#include "core/byte_count.hpp"
#include "protocol/dispatch/shard_lengths.hpp"

#include <cmath>

namespace stakemine::tasks {

std::uint64_t SyntheticWorkload::assignment_bytes(protocol::ShardRange shards) const {
  if (lengths_ != nullptr) return byte_count(lengths_->size_bytes.sum(shards));
  return static_cast<std::uint64_t>(std::llround(static_cast<double>(shards.count) * shape_.shard_size_bytes));
}

std::uint64_t SyntheticWorkload::update_message_bytes() const {
  return static_cast<std::uint64_t>(std::llround(shape_.result_size_bytes));
}

double SyntheticWorkload::flops(MinerIndex, protocol::ShardRange shards) const {
  if (lengths_ != nullptr) return lengths_->work_flop.sum(shards);
  return static_cast<double>(shards.count) * shape_.shard_work_flop;
}

}  // namespace stakemine::tasks
