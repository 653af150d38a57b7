// SPDX-License-Identifier: Apache-2.0
/// The interface of a workload whose results are merged instead of aggregated. Its update is one number: the hash of
/// the result, or 0 for an empty result. So copies, majorities and audits work as they do for vectors.
#pragma once

#include "stakemine/protocol/work_plan.hpp"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace stakemine::protocol {

/// Shards, and the miner that works on them.
struct MinerShards {
  MinerIndex miner = 0;
  ShardRange shards{};
  std::optional<double> update{};  ///< what the miner has sent; absent if that is not known, or not stored
};

/// Only the coordinator's thread may call these functions. They are collective: all ranks must call them together.
class ResultMerger {
 public:
  virtual ~ResultMerger() = default;
  /// In virtual time, computes these updates of the plan on all threads and ranks. Otherwise each rank would compute
  /// all of them in Workload::compute().
  virtual void compute_ahead(const WorkPlan& plan, std::span<const std::size_t> updates) = 0;
  /// Computes ahead for a whole request, and returns the size in bytes of the response to each assignment.
  [[nodiscard]] virtual std::vector<std::uint64_t> expect(const WorkPlan& plan, const Assignments& assignments) = 0;
  /// Merges the accepted results for Workload::apply(). Returns false if all of them are empty.
  [[nodiscard]] virtual bool merge(std::vector<MinerShards> accepted) = 0;

  /// The size of a response with the result of these shards, as far as it is known before they are computed.
  [[nodiscard]] virtual std::uint64_t expected_bytes(ShardRange shards) const = 0;
  /// Returns the true size of the results of the latest merge(), minus the size that was simulated for their responses.
  [[nodiscard]] virtual double uncounted_bytes() const = 0;
  /// Records that the coordinator merges this many results and applies their sum. Returns the simulated duration.
  [[nodiscard]] virtual Duration spend_merging(std::uint64_t results) = 0;
  /// Whether the work may set columns of rounds.csv.
  [[nodiscard]] virtual bool has_metrics() const = 0;
  /// Returns this round's value of a column, for "stop_when". It is absent if the round has applied no result.
  /// \throws UserError if the workload has set other columns, but not this one.
  [[nodiscard]] virtual std::optional<double> metric(std::string_view name) const = 0;
};

/// The size of the response to one range.
[[nodiscard]] inline std::uint64_t expect_response(const Workload& workload, ShardRange shards) {
  const ResultMerger* const merger = workload.merger();
  return merger != nullptr ? merger->expected_bytes(shards) : workload.update_message_bytes();
}

/// Call it before each request for updates. \return Request::response_bytes.
[[nodiscard]] inline std::vector<std::uint64_t> expect_responses(const Workload& workload, const WorkPlan& plan,
                                                                 const Assignments& assignments) {
  if (ResultMerger* const merger = workload.merger()) return merger->expect(plan, assignments);
  // Return a single size if all assignments ask for equally many updates.
  const bool are_all_equal = assignments.first_updates.empty();
  std::vector<std::uint64_t> bytes(are_all_equal ? 1 : assignments.size());
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const std::size_t updates = assignments.end_of(i) - assignments.first_update_of(i);
    bytes[i] = updates * workload.update_message_bytes();
  }
  return bytes;
}

}  // namespace stakemine::protocol
