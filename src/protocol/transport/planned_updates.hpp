// SPDX-License-Identifier: Apache-2.0
/// Lets a miner on a real thread compute some updates of the round's plan.
#pragma once

#include "protocol/round_state.hpp"
#include "protocol/transport/post.hpp"

#include <span>
#include <vector>

namespace stakemine::protocol {

/// Returns a function that computes these updates, which all belong to one miner. It is null if updates have no
/// numbers, or if the workload must compute them in order. \param workload must outlive the result.
[[nodiscard]] inline Conversation::Computation compute_planned(Workload& workload, const WorkPlan& plan,
                                                               IndexRange updates) {
  const std::size_t size = workload.update_size();
  if (size == 0 || workload.computes_in_order()) return nullptr;
  const auto planned = std::span{plan.shards}.subspan(updates.begin, updates.size());
  const MinerIndex miner = plan.miner[updates.begin];
  // Give the computation a copy of its ranges, because it runs on another thread. It writes one row for each range.
  return [&workload, size, miner, ranges = std::vector(planned.begin(), planned.end())](std::vector<double>& values) {
    values.resize(ranges.size() * size);
    for (std::size_t i = 0; i < ranges.size(); ++i)
      workload.compute(miner, ranges[i], std::span{values}.subspan(i * size, size));
  };
}

/// Passes the values to the store, one row for each update, as Conversation::take_values() requires.
inline void deliver_planned(UpdateStore& store, IndexRange updates, std::span<const double> values) {
  const std::size_t size = values.size() / updates.size();
  for (std::size_t i = 0; i < updates.size(); ++i) store.deliver(updates.begin + i, values.subspan(i * size, size));
}

}  // namespace stakemine::protocol
