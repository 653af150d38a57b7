// SPDX-License-Identifier: Apache-2.0
/// Suggests the shipped config that a wrong name may mean.
#pragma once

#include <string>
#include <string_view>

namespace stakemine::config {

/// Such as ` (did you mean "stress/all-to-all"?)`; empty if no config in the folder has a similar name.
[[nodiscard]] std::string shipped_hint(std::string_view name, const std::string& folder);

}  // namespace stakemine::config
