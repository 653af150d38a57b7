// SPDX-License-Identifier: Apache-2.0
/// Finds the column of the table of runs that a user means.
#pragma once

#include "stakemine/hub/run_table.hpp"
#include "stakemine/input/units.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace stakemine::tools::hub {

struct Column {
  std::string key;  ///< of a row, or a pointer
  bool has_numbers = false;
  bool has_texts = false;
  bool is_rounded = false;                       ///< whether the table shows fewer digits than its values have
  std::optional<config::Dimension> dimension{};  ///< absent if the values do not tell it
};

/// \param name a key, a head of the table with _ for each space, a pointer, or the end of a pointer.
/// \throws UserError if no column has this name, or several.
[[nodiscard]] Column find_column(const std::string& name, const RunRows& rows);

/// Returns null if the run has no value in the column.
[[nodiscard]] const config::Value* value_in(const RunRow& row, std::string_view key);

}  // namespace stakemine::tools::hub
