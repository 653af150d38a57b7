// SPDX-License-Identifier: Apache-2.0
/// Suggestions for misspelt names ("did you mean …?").
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace stakemine {

/// The legal name with the smallest edit distance to `name` (insertions, deletions, substitutions and swaps of
/// neighbours; case is ignored), or none if the distance exceeds a third of the longer name's length (that limit is at
/// least 1 and at most 4). Of equally near names, the first.
[[nodiscard]] std::optional<std::string_view> nearest_name(std::string_view name,
                                                           std::span<const std::string_view> legal);

/// Formats `"a", "b" or "c"`; names after the first `most` are shortened to "… (n more)".
[[nodiscard]] std::string quoted_list(std::span<const std::string_view> names, std::size_t most = 24);

}  // namespace stakemine
