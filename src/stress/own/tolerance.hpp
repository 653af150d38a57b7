// SPDX-License-Identifier: Apache-2.0
/// Compares results or states of a user's own work, and tells rounding from a real difference.
///
/// The relative tolerance is the number of shards times the machine epsilon, but at least 1e-9 and at most 2 %. If the
/// result contains a `float`, the tolerance is at least 1e-3.
#pragma once

#include "stakemine/input/value.hpp"
#include "stakemine/tasks/shard_code.hpp"

#include "protocol/books/result_merger.hpp"

#include <map>
#include <string>

namespace stakemine::stress {

struct ValueDifference {
  enum class Kind : std::uint8_t { none, rounding, real } kind = Kind::none;
  std::string found{}, expected{};
  std::string location{};  ///< such as " at /sum/3"; empty if the whole value is one number

  [[nodiscard]] bool is_real() const { return kind == Kind::real; }
  /// Such as "0.5 and 0.25 at /sum/3".
  [[nodiscard]] std::string text() const { return found + " and " + expected + location; }
};

/// For results of consecutive shards. It may compute some of them, to learn the size of a sum's terms. Not thread-safe.
class ResultComparison {
 public:
  /// \param code must outlive this. \param parts divide these shards; at least one.
  ResultComparison(const tasks::ShardCode& code, Round round, std::vector<protocol::MinerShards> parts);

  /// \throws WorkFault
  [[nodiscard]] ValueDifference compare(const tasks::ShardResult& found, const tasks::ShardResult& expected);

 private:
  [[nodiscard]] std::map<std::string, config::Value> leaves_of(const tasks::ShardResult& result);
  [[nodiscard]] double largest_term(const std::string& pointer);

  const tasks::ShardCode& code_;
  Round round_;
  std::vector<protocol::MinerShards> parts_;
  protocol::ShardRange shards_;
  double epsilon_ = 0;
  std::map<std::string, double> largest_;  // by JSON pointer
};

[[nodiscard]] ValueDifference compare_states(const tasks::ShardCode& found, const tasks::ShardCode& expected);

/// \throws WorkFault that names the part, Interrupted
[[nodiscard]] tasks::ShardResult compute_part(const tasks::ShardCode& code, Round round,
                                              const protocol::MinerShards& part);

}  // namespace stakemine::stress
