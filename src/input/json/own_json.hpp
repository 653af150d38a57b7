// SPDX-License-Identifier: Apache-2.0
/// Reads JSON that the program has produced, such as the data of a page or the pictures that it has asked a browser
/// for.
#pragma once

#include "stakemine/input/value.hpp"

#include <string>
#include <string_view>

namespace stakemine::config {

/// Like parse_json(), but a name or value may have any length.
[[nodiscard]] Value parse_own_json(std::string_view text, const std::string& source);

}  // namespace stakemine::config
