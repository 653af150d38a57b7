// SPDX-License-Identifier: Apache-2.0
/// Compares several runs on one page.
#pragma once

#include "stakemine/report/manifest.hpp"
#include "stakemine/report/stored_run.hpp"

#include <filesystem>
#include <ostream>
#include <string>
#include <vector>

namespace stakemine::report {

/// Names for the runs: the values of the fields in which their configs differ, such as "allocation webster". If
/// the configs are equal or differ in more than three fields, the names of the folders.
[[nodiscard]] std::vector<std::string> names_of(const std::vector<StoredRun>& runs);

/// Writes a self-contained page (page.hpp) with the curves of the runs in common charts, the numbers of their summaries
/// that differ, and the differences between their configs. The reader chooses runs and metrics. A curve has at most
/// 2,000 rounds, and fewer above 12 runs. \param page the path of the page, needed for links to the reports of the
/// runs.
void render_comparison(std::ostream& out, const std::vector<StoredRun>& runs, const std::filesystem::path& page,
                       const Manifest& manifest);

/// Whether a page may replace `file`: true if the file is missing, empty, or a page of stakemine.
[[nodiscard]] bool may_become_page(const std::filesystem::path& file);

}  // namespace stakemine::report
