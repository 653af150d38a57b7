// SPDX-License-Identifier: Apache-2.0
/// Compares updates with each other, and with their true values.
#pragma once

#include "protocol/run_parts.hpp"

#include <cstddef>
#include <cstring>
#include <span>
#include <vector>

namespace stakemine::protocol {

[[nodiscard]] inline bool equal_bits(std::span<const double> a, std::span<const double> b) {
  return a.empty() || std::memcmp(a.data(), b.data(), a.size_bytes()) == 0;
}

/// Recomputes updates to find out whether they are correct: for audits, and for metrics on how many wrong updates
/// verification has missed, which no node could know.
class Recomputation {
 public:
  Recomputation(const RoundState& round, const Population& population, const Workload& workload)
      : round_(round), population_(population), workload_(workload), result_(workload.update_size()) {}

  [[nodiscard]] bool confirms(std::size_t update) {
    if (round_.true_updates.rows > 0) return equal_bits(round_.true_updates.row(update), round_.updates.row(update));
    workload_.recompute(round_.plan.miner[update], round_.plan.shards[update], result_);
    return equal_bits(result_, round_.updates.row(update));
  }
  [[nodiscard]] bool is_wrong(std::size_t update) {
    return !population_.behavior(round_.plan.miner[update]).is_honest() && !confirms(update);
  }

 private:
  const RoundState& round_;
  const Population& population_;
  const Workload& workload_;
  std::vector<double> result_;
};

}  // namespace stakemine::protocol
