// SPDX-License-Identifier: Apache-2.0
/// The side of a workload whose results are merged. An update is then one number: the hash of a result, or 0 for an
/// empty one. So copies, majorities and audits work as they do for vectors.
#pragma once

#include "stakemine/protocol/work_plan.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::protocol {

/// Shards, and the miner that works on them.
struct MinerShards {
  MinerIndex miner = 0;
  ShardRange shards{};
  std::optional<double> update{};  ///< what the miner has sent; absent if that is not known, or not stored
};

/// These functions belong to the coordinator's thread, and are collective.
class ResultMerger {
 public:
  virtual ~ResultMerger() = default;
  /// In virtual time, computes these updates of the plan on all threads and ranks. Otherwise each rank would compute
  /// all of them in Workload::compute().
  virtual void compute_ahead(const WorkPlan& plan, std::span<const std::size_t> updates) = 0;
  /// The same for a request. \return [assignments] the size of each response in bytes.
  [[nodiscard]] virtual std::vector<std::uint64_t> expect(const WorkPlan& plan, const Assignments& assignments) = 0;
  /// Merges the accepted results, for Workload::apply(). \return false if there is none that is not empty.
  [[nodiscard]] virtual bool merge(std::vector<MinerShards> accepted) = 0;
};

/// Call it before each request for updates. \return Request::response_bytes.
[[nodiscard]] inline std::vector<std::uint64_t> expect_responses(const Workload& workload, const WorkPlan& plan,
                                                                 const Assignments& assignments) {
  if (ResultMerger* const merger = workload.merger()) return merger->expect(plan, assignments);
  std::vector<std::uint64_t> bytes(assignments.first_updates.empty() ? 1 : assignments.size());
  for (std::size_t i = 0; i < bytes.size(); ++i)
    bytes[i] = (assignments.end_of(i) - assignments.first_update_of(i)) * workload.update_message_bytes();
  return bytes;
}

}  // namespace stakemine::protocol
