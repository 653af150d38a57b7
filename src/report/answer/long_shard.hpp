// SPDX-License-Identifier: Apache-2.0
/// Says in a scaling study that one long shard limits a job, and from which size on more nodes gain nothing.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"

#include <optional>

namespace stakemine::report {

/// As ScaleReport::longest_shard_s. It draws the lengths again, which may take as long as a run.
[[nodiscard]] std::optional<double> longest_shard_s_of(const study::ScaleStudy& study);

/// Empty unless the longest shard takes most of the time of a round in the largest network.
[[nodiscard]] Clause limit_by_long_shard(const ScaleReport& report);

}  // namespace stakemine::report
