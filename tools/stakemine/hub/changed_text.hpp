// SPDX-License-Identifier: Apache-2.0
/// Changes a value in the text of a config, and keeps the comments and the layout of the rest.
#pragma once

#include "stakemine/config/document.hpp"

#include <string>
#include <string_view>

namespace stakemine::tools::hub {

/// Returns the text with the change that `--set` would make. \throws UserError if the text is not JSON, or if the
/// change names an element that a list does not have.
[[nodiscard]] std::string changed_text(std::string_view text, const config::Override& change);

}  // namespace stakemine::tools::hub
