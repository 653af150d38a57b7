// SPDX-License-Identifier: Apache-2.0
/// Treats load imbalance as a limit. A miner's load is its work divided by its speed. Loads differ by *mismatch* if
/// exact shares do not follow the speeds, and by *rounding* if whole shards differ from these.
#pragma once

#include "study/scale/changes/settings.hpp"

namespace stakemine::study {

/// The changes that remove the two parts. Each is empty if it does not apply.
struct ImbalanceLimits {
  Change mismatch, rounding;
};
[[nodiscard]] ImbalanceLimits imbalance_limits(const experiment::ExperimentConfig& config, const Probe& base);

/// Whether the task is `timing` with `shards`.
[[nodiscard]] bool has_sharded_batch(const experiment::ExperimentConfig& config);

}  // namespace stakemine::study
