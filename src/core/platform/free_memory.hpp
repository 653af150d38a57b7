// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

namespace stakemine {

/// Free memory of the machine, the control group and under `ulimit`, in bytes; absent if the system does not report it.
[[nodiscard]] std::optional<double> free_memory_bytes();

/// 80 % of the free memory, or infinity if the system does not report it.
[[nodiscard]] double usable_memory_bytes();

}  // namespace stakemine
