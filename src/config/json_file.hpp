// SPDX-License-Identifier: Apache-2.0
/// Reads a JSON file that a user has named.
#pragma once

#include "input/json/json.hpp"

#include <string>

namespace stakemine::config {

/// Works like parse_commented_json(). If the file is missing, the error suggests a shipped config of a similar name.
[[nodiscard]] Value parse_json_file(const std::string& path, ElementSink* sink = nullptr);

}  // namespace stakemine::config
