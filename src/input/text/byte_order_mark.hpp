// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace stakemine::config {

/// Windows begins a text in UTF-8 with these bytes.
inline constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

}  // namespace stakemine::config
