// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

namespace stakemine::platform {

/// The resident memory of the process now, without mapped files such as its code; absent if the system does not report
/// it.
[[nodiscard]] std::optional<double> resident_memory_bytes();

}  // namespace stakemine::platform
