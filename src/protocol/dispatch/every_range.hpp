// SPDX-License-Identifier: Apache-2.0
/// With replication, the coordinator waits for one copy of every range of shards.
#pragma once

#include "stakemine/engine/scatter_gather.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include "protocol/grouped_updates.hpp"

#include <vector>

namespace stakemine::protocol {

class EveryRange final : public engine::WaitCondition {
 public:
  /// \param assignments must cover all updates of the plan, and must outlive this object.
  EveryRange(const WorkPlan& plan, const Assignments& assignments) : assignments_(assignments), range_(plan.size()) {
    // Number the ranges. The copies of a range begin with the same shard, and at first all ranges are missing.
    const auto first_shard_of = [&](std::size_t update) { return plan.shards[update].first; };
    const auto add_range = [&](std::span<const std::size_t> copies) {
      const std::size_t range = missing_;
      for (const std::size_t update : copies) range_[update] = range;
      ++missing_;
    };
    for_each_group(plan.size(), first_shard_of, add_range);
    has_arrived_.resize(missing_);
  }

  /// Records the response to the assignment with this index. Returns whether every range has arrived.
  [[nodiscard]] bool is_met_by(std::uint64_t index) override {
    for (std::size_t update = assignments_.first_update_of(index); update < assignments_.end_of(index); ++update) {
      std::uint8_t& has_arrived = has_arrived_[range_[update]];
      if (has_arrived == 0) --missing_;
      has_arrived = 1;
    }
    return missing_ == 0;
  }

 private:
  const Assignments& assignments_;
  std::vector<std::size_t> range_;         // [updates]
  std::vector<std::uint8_t> has_arrived_;  // [ranges]
  std::size_t missing_ = 0;
};

}  // namespace stakemine::protocol
