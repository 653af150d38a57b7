// SPDX-License-Identifier: Apache-2.0
/// Words the suggestion with which an error answers an unknown name.
#pragma once

#include "core/nearest_name.hpp"

namespace stakemine {

/// \param suggestion has its quotation marks, and may list several names.
[[nodiscard]] inline std::string did_you_mean_any(const std::string& suggestion) {
  return "did you mean " + suggestion + "?";
}

/// Such as `did you mean "rounds"?`, between two texts. Without a name, all of it is left out.
[[nodiscard]] inline std::string did_you_mean(std::optional<std::string_view> name, const char* before = "",
                                              const char* after = "") {
  return name ? before + did_you_mean_any('"' + std::string{*name} + '"') + after : "";
}

}  // namespace stakemine
