// SPDX-License-Identifier: Apache-2.0
/// Opens a file with a table, which has either a text or the typed cells of a workbook's sheet.
#pragma once

#include "stakemine/input/text_file.hpp"

#include "input/table/csv.hpp"

#include <memory>
#include <string>

namespace stakemine::config {

struct TableFile {
  TextFile text{};                       ///< has no bytes if there is a sheet
  std::shared_ptr<const Sheet> sheet{};  ///< null: the file is a text
};

/// Unpacks the file, and leaves the bytes of a text in their encoding.
[[nodiscard]] TableFile unpack_table_file(const std::string& path, const TextRequest& request);

/// Works like open_text_file(), but a workbook keeps its cells.
[[nodiscard]] TableFile open_table_file(const std::string& path, const TextRequest& request);

}  // namespace stakemine::config
