// SPDX-License-Identifier: Apache-2.0
/// The measured costs of a user's own work: the file that `profile` writes, and the times and sizes that follow from
/// it.
#pragma once

#include "stakemine/config/forward.hpp"
#include "stakemine/input/value.hpp"
#include "stakemine/protocol/shard_range.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::tasks {

/// The serialised size of the result of a range of this length.
struct ResultSize {
  std::uint64_t shards = 1;
  double bytes = 0;

  static const config::ObjectDescription& description();
};
/// Interpolates linearly. \param sizes at least one, ascending by length.
[[nodiscard]] std::uint64_t result_size_at(const std::vector<ResultSize>& sizes, std::uint64_t shards);

/// A pass over all shards, in ranges of equal length.
struct MeasuredDivision {
  std::uint64_t ranges = 1;
  double compute_s = 0, merge_s = 0;  ///< of all ranges together

  static const config::ObjectDescription& description();
};

/// Range `index` of `count` nearly equal ones. \param count at most 2,048. \param shards at most 2^53.
[[nodiscard]] protocol::ShardRange equal_range(std::uint64_t index, std::uint64_t count, std::uint64_t shards);

/// All times are seconds on one core of the machine that has measured them.
struct WorkCosts {
  static constexpr std::uint64_t kMaxSegments = 1024;

  std::string work;
  config::Value options;  ///< all that the work has read, by name
  std::uint64_t shards = 1;
  double call_s = 0;                        ///< of each call of `compute`, whatever its range
  double apply_s = 0;                       ///< of each round
  std::vector<MeasuredDivision> divisions;  ///< ascending by ranges
  std::vector<ResultSize> result_sizes;     ///< ascending by length
  std::vector<double> state_bytes;          ///< in the first round, the second and so on; the last one stays
  std::vector<double> segments_s;           ///< of each equal_range(), without call_s

  static const config::ObjectDescription& description();
  /// \throws UserError
  [[nodiscard]] static WorkCosts read(const std::string& file);
  [[nodiscard]] std::string text() const;
};

/// Immutable, thread-safe.
class CostModel {
 public:
  /// A miner of the default speed is one core of the measuring machine.
  static constexpr double kCoreFlops = 1e9;

  explicit CostModel(WorkCosts costs);
  [[nodiscard]] const WorkCosts& costs() const { return costs_; }

  /// The fixed time of a call, and the range's share of the time that all shards take in ranges of its length.
  [[nodiscard]] double compute_s(protocol::ShardRange range) const;
  /// The range's share of the time that one call needs for all shards. It does not grow with the number of miners.
  [[nodiscard]] double useful_s(protocol::ShardRange range) const;
  /// The range's share of the work of all shards.
  [[nodiscard]] double share_of(protocol::ShardRange range) const;
  /// Of all shards, in so many results.
  [[nodiscard]] double merge_s(std::uint64_t results) const;

 private:
  [[nodiscard]] double share_before(std::uint64_t shard) const;
  [[nodiscard]] double time_of_shards_s(double ranges) const;

  WorkCosts costs_;
  std::vector<std::uint64_t> firsts_;  // [segments + 1]
  std::vector<double> shares_before_;  // [segments + 1] from 0 to 1
};

}  // namespace stakemine::tasks
