// SPDX-License-Identifier: Apache-2.0
/// Says what the hub's table shows of a run's result, and of a study.
#pragma once

#include "stakemine/input/value.hpp"

#include <filesystem>
#include <string>

namespace stakemine::tools::hub {

/// Adds to the row of a run its `outcome`, its `clock`, the figures of column_figures() that it has, and in `curve` the
/// column of rounds.csv that fits its task. Adds nothing if stakemine did not write the summary.
void add_judgement(const config::Value& summary, config::Value& row);

/// An object with the label and the unit of each figure in a row, in the order of the table's columns.
[[nodiscard]] config::Value column_figures();

/// Returns `id`, `kind`, `started` and `description` of a study, and `unfinished` if it has no page yet; null for any
/// other folder.
[[nodiscard]] config::Value study_row(const std::filesystem::path& root, const std::string& id);

/// The same for a page that has no folder, such as that of `whatif`; null if ROOT/NAME is no page of stakemine.
[[nodiscard]] config::Value page_row(const std::filesystem::path& root, const std::string& name);

}  // namespace stakemine::tools::hub
