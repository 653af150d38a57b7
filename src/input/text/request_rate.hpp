// SPDX-License-Identifier: Apache-2.0
/// Reads a rate of requests, such as "8/s", "480 per minute" or "1000 req/h".
#pragma once

#include <optional>
#include <string_view>

namespace stakemine::config {

/// The legal texts, as a regular expression for the schema.
inline constexpr std::string_view kRequestRatePattern =
    "[0-9.eE+-]+ ?(Hz|rps|qps|rpm|(requests?|req)? ?(/|per) ?[A-Za-z]+)";

/// Returns the requests per second, or nothing if the text is no rate.
[[nodiscard]] std::optional<double> parse_request_rate(std::string_view text);

}  // namespace stakemine::config
