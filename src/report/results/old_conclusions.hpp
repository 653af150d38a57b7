// SPDX-License-Identifier: Apache-2.0
/// Reads what a study concluded from the other files of its folder, if its release wrote no conclusions.json.
#pragma once

#include "stakemine/report/scale_report.hpp"

namespace stakemine::report {

/// Replaces the search of a report by that in advice.json and limits.csv, if the folder has both.
void restore_limit_search(const std::filesystem::path& folder, ScaleReport& report);

/// Returns the data of a page with the answer of the stored page, or else that of findings.json.
/// \param stored_data of the stored page; may be empty.
[[nodiscard]] std::string with_stored_answer(const std::string& data, const std::string& stored_data,
                                             const std::filesystem::path& folder, const Manifest& manifest);

}  // namespace stakemine::report
