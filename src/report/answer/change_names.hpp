// SPDX-License-Identifier: Apache-2.0
/// Gives the changes that `scale` advises their short names.
#pragma once

#include "stakemine/config/document.hpp"

#include <span>
#include <string>
#include <vector>

namespace stakemine::report {

/// Holds what the names must know about the network.
struct Naming {
  bool has_regions = false;
};

/// Returns names such as "10 parameter servers". A field without a name is called by its key and its value.
[[nodiscard]] std::vector<std::string> names_in_change(std::span<const config::Override> set, Naming naming = {});
/// Joins the first few of these names with " + ", and counts the others.
[[nodiscard]] std::string name_of_change(std::span<const config::Override> set, Naming naming = {});

}  // namespace stakemine::report
