// SPDX-License-Identifier: Apache-2.0
/// What the summary of a run says about shards that differ in work.
#pragma once

#include <cstdint>

namespace stakemine::experiment {

struct LengthReport {
  double mean_flop = 0;
  std::uint64_t longest_shard = 0;  ///< counted from 0
  double longest_flop = 0;
  double longest_s = 0;  ///< its time on the fastest core of the network, without slowdowns
};

}  // namespace stakemine::experiment
