// SPDX-License-Identifier: Apache-2.0
/// Has the words for the changes that `scale` advises: a short name, and the meaning of each field.
#pragma once

#include "stakemine/config/document.hpp"

#include <span>
#include <string>

namespace stakemine::report {

/// Holds what the names must know about the network.
struct Naming {
  bool has_regions = false;
};

/// Explains one field to a reader who sees its key and its value.
[[nodiscard]] std::string meaning_of_change(const config::Override& change, Naming naming = {});
/// Joins the first few names, such as "10 parameter servers", with " + ", and counts the others. A field without a name
/// is called by its key and its value.
[[nodiscard]] std::string name_of_change(std::span<const config::Override> set, Naming naming = {});

}  // namespace stakemine::report
