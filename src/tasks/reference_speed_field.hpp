// SPDX-License-Identifier: Apache-2.0
/// Describes "reference_speed", which the tasks "synthetic" and "timing" share.
#pragma once

#include "stakemine/config/description.hpp"

#include <string_view>

namespace stakemine::tasks {

inline constexpr std::string_view kReferenceSpeedText =
    "The speed of the core on which the task's time was measured. A miner of twice this speed takes half the time. It "
    "must be written if the median miner is over ten times faster or slower than the default.";

[[nodiscard]] inline config::FieldOptions reference_speed_options() {
  return {.dimension = config::Dimension::speed, .range = config::between(1e-9, 1e21), .relief = config::kNoRelief};
}

}  // namespace stakemine::tasks
