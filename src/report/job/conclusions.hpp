// SPDX-License-Identifier: Apache-2.0
/// Stores all that the page of a study shows, so that it can be drawn without the search and the inputs that led to it.
/// The scripts of the pages must therefore go on accepting the data of every release since 0.5.0.
#pragma once

#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_directory.hpp"

#include "report/page_data/page_parts.hpp"

#include <optional>

namespace stakemine::report {

/// Writes the last three files of a study: conclusions.json, manifest.json and report.html.
void conclude_study(const StudyDirectory& directory, Manifest manifest,
                    const std::function<void(std::ostream&)>& render_page);

/// The JSON text within a page; empty if it has none.
[[nodiscard]] std::string data_of_page(const std::string& page);
/// The result of a page that was just written, for a terminal.
[[nodiscard]] std::string result_of_page(const std::filesystem::path& page);

/// The data in conclusions.json. Absent if that is missing or damaged. Also absent if the journals or the definition
/// have changed since, and this release can follow them.
[[nodiscard]] std::optional<std::string> read_conclusions(const std::filesystem::path& folder, const Manifest& manifest,
                                                          PageKind kind);

}  // namespace stakemine::report
