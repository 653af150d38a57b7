// SPDX-License-Identifier: Apache-2.0
/// Stores all that the page of a study shows, so that it can be drawn without the search and the inputs that led to it.
/// The scripts of the pages must therefore go on accepting the data of every release since 0.5.0.
#pragma once

#include "stakemine/input/json_writer.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_directory.hpp"
#include "stakemine/report/study_tables.hpp"

#include "report/page_data/page_parts.hpp"

#include <optional>

namespace stakemine::report {

/// Writes the files of a study, and lists them in its manifest.
struct StudyFiles {
  const StudyDirectory& directory;
  Manifest& manifest;

  /// The content is what `writer(out, data...)` writes.
  void write(const std::string& name, const auto& writer, const auto&... data) const {
    manifest.files.push_back(directory.write(name, [&](std::ostream& out) { writer(out, data...); }));
  }
  void write_json(const std::string& name, const std::function<void(config::JsonWriter&)>& writer) const;
  /// Writes failures.csv, or removes it if no trial has failed.
  void write_failures(const StudyResult& result) const;
  /// Writes the last three files: conclusions.json, manifest.json and report.html.
  void conclude(const std::function<void(std::ostream&)>& render_page) const;
};

/// The JSON text within a page; empty if it has none.
[[nodiscard]] std::string data_of_page(const std::string& page);
/// The result of a page that was just written, for a terminal.
[[nodiscard]] std::string result_of_page(const std::filesystem::path& page);

/// The data in conclusions.json. Absent if that is missing or damaged. Also absent if the journals or the definition
/// have changed since, and this release can follow them.
[[nodiscard]] std::optional<std::string> read_conclusions(const std::filesystem::path& folder, const Manifest& manifest,
                                                          PageKind kind);

}  // namespace stakemine::report
