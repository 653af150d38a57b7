// SPDX-License-Identifier: Apache-2.0
/// Reads the text of a config, which may have comments like its file.
#pragma once

#include "input/json/json.hpp"

#include <string>
#include <string_view>

namespace stakemine::config {

/// Works like parse_json(), but skips comments (// and /* */).
[[nodiscard]] Value parse_commented_text(std::string_view text, const std::string& source, ElementSink* sink = nullptr);

}  // namespace stakemine::config
