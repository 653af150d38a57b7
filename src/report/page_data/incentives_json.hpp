// SPDX-License-Identifier: Apache-2.0
/// Writes the results of `stakemine incentives` as members of a JSON object, for summary.json and for the page.
#pragma once

#include "stakemine/game/report.hpp"
#include "stakemine/input/json_writer.hpp"

#include <algorithm>
#include <string_view>

namespace stakemine::report {

template <class Enum>
[[nodiscard]] std::string_view name_of(Enum value) {
  for (const auto& [name, other] : enum_names(value))
    if (other == value) return name;
  return {};
}

void write_incentives_members(config::JsonWriter& json, const game::Report& report);

}  // namespace stakemine::report
