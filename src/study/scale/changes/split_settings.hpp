// SPDX-License-Identifier: Apache-2.0
/// Treats load imbalance as a limit. A miner's load is its work divided by its speed. Loads differ by *mismatch* if
/// exact shares do not follow the speeds, and by *rounding* if whole shards differ from these.
#pragma once

#include "study/scale/changes/settings.hpp"

namespace stakemine::study {

/// The changes that remove the two parts. Each is empty if it does not apply.
struct ImbalanceLimits {
  Change mismatch;
  Change rounding;
};
/// \param base a run of this config.
[[nodiscard]] ImbalanceLimits imbalance_limits(const experiment::ExperimentConfig& config, const Probe& base);

inline constexpr std::string_view kUnequalShardsLimit = "unequal shards";
/// Gives all shards the mean length that they have under the config's seed. Empty unless the config states unequal
/// ones.
[[nodiscard]] Change equal_shards(const experiment::ExperimentConfig& config);

}  // namespace stakemine::study
