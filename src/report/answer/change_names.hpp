// SPDX-License-Identifier: Apache-2.0
/// Gives the changes that `scale` advises their short names.
#pragma once

#include "stakemine/config/document.hpp"

#include <span>
#include <string>

namespace stakemine::report {

/// Such as "10 parameter servers + tree of 50 aggregators". A field without a name is called by its key and its value.
/// \param most_width further parts are only counted.
[[nodiscard]] std::string name_of_change(std::span<const config::Override> set,
                                         std::size_t most_width = std::string::npos);

}  // namespace stakemine::report
