// SPDX-License-Identifier: Apache-2.0
/// Saves the charts and tables of a page as files. The page's own scripts draw them (src/report/page/figures.js), so
/// they look like those that its buttons save.
#pragma once

#include <filesystem>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::tools {

class FigureFolder {
 public:
  /// Writes nothing yet. \throws UserError if the folder cannot be written, or no browser is installed.
  explicit FigureFolder(std::filesystem::path folder);

  /// Writes each chart as SVG, PDF, PNG and CSV, and below `tables` each table as Markdown, LaTeX and CSV. Replaces
  /// only files of earlier calls. \return their paths; nothing if a stop was requested before a file was written.
  [[nodiscard]] std::optional<std::vector<std::filesystem::path>> save(const std::filesystem::path& page,
                                                                       const std::stop_token& stop) const;

 private:
  std::filesystem::path folder_;
  std::string browser_;
};

}  // namespace stakemine::tools
