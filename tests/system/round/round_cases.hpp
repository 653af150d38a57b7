// SPDX-License-Identifier: Apache-2.0
/// Small random configs for the checker. Each has a pair of features from the table of conflicts, and random
/// stragglers, faults and rules that go with them.
#pragma once

#include "experiment/small_network.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::test {

using experiment::small_network::Changes;

struct RoundCase {
  Changes base;
  std::vector<Changes> parts;  ///< applied after the base; a smaller case leaves some out
  bool has_pair = false;       ///< false if the config of its pair is refused

  [[nodiscard]] Changes changes() const;
  /// Absent if it is refused.
  [[nodiscard]] std::optional<experiment::ExperimentConfig> config() const;
};

/// So many cases in a row try each pair once.
[[nodiscard]] std::uint64_t feature_pairs();
[[nodiscard]] RoundCase draw_round_case(std::uint64_t seed, std::uint64_t number);

}  // namespace stakemine::test
