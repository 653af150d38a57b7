// SPDX-License-Identifier: Apache-2.0
/// Declares the parts that the search for reliefs (change.hpp) shares with the code that applies them.
#pragma once

#include "stakemine/config/relief.hpp"
#include "stakemine/input/value.hpp"

namespace stakemine::study {

using ReliefKind = config::Relief::Kind;

/// Returns the value that a relief of the kind `becomes` gives to its field. It is parsed as by `--set`, with any path.
[[nodiscard]] config::Value switched_value(const config::Relief& relief);

}  // namespace stakemine::study
