// SPDX-License-Identifier: Apache-2.0
/// Reads the parts of an xlsx workbook, as ECMA-376, Office Open XML, defines them.
#pragma once

#include "input/table/sheet.hpp"
#include "input/table/stored_values.hpp"
#include "input/table/zip_archive.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// A workbook may have so many sheets, links between its parts, formats, and merged ranges in a sheet.
inline constexpr std::size_t kMaxWorkbookEntries = std::size_t{1} << 20;

struct SheetPart {
  std::string name, file;
  bool is_hidden = false;
};

/// Holds the texts that cells name by their index.
struct SharedTexts {
  std::string all;
  std::vector<std::uint32_t> ends;  ///< of each text in `all`

  [[nodiscard]] std::string_view at(std::size_t index) const {
    const std::size_t begin = index == 0 ? 0 : ends[index - 1];
    return std::string_view{all}.substr(begin, ends[index] - begin);
  }
};

/// All sheets share these data.
struct Workbook {
  std::vector<SheetPart> sheets;  ///< at least one
  SharedTexts texts;
  std::vector<NumberFormat> formats;  ///< by the index of a cell's style
  double day_of_1970 = 25'569;
  bool must_be_calculated = false;  ///< The program that wrote it could not compute formulas.
};

/// Returns the file that lists the sheets, or nothing if the archive is not an xlsx workbook.
[[nodiscard]] std::optional<std::string> find_workbook_file(const ZipArchive& zip);

/// These two throw UserError if the workbook is damaged, or passes a limit or the memory.
[[nodiscard]] Workbook read_workbook(const ZipArchive& zip, const std::string& file, double memory_bytes);
[[nodiscard]] std::shared_ptr<const Sheet> read_sheet(const ZipArchive& zip, const Workbook& book,
                                                      const SheetPart& part, double memory_bytes);

}  // namespace stakemine::config
