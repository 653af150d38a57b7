// SPDX-License-Identifier: Apache-2.0
/// Looks up the plain words that the table of settings (scale/changes/settings.cpp) has for a changed field.
#pragma once

#include "stakemine/config/document.hpp"

#include <string_view>

namespace stakemine::study {

/// Says in a few words what a field does with its new value. It is empty for a field that no row of the table sets.
[[nodiscard]] std::string_view words_of_setting(const config::Override& field);

}  // namespace stakemine::study
