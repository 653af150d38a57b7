// SPDX-License-Identifier: Apache-2.0
/// Writes the value of a changed field as users type it.
#pragma once

#include "stakemine/config/document.hpp"

#include <string>

namespace stakemine::report {

/// Returns what follows "=" in `--set`. A text has no quotes, unless `--set` would then read it as another value.
[[nodiscard]] std::string value_for_set(const config::Override& change);

}  // namespace stakemine::report
