// SPDX-License-Identifier: Apache-2.0
/// Reads the table in a zip archive, with minizip and Expat. A build without them compiles no_workbook.cpp instead.
#pragma once

#include "config/table/text_in_memory.hpp"

namespace stakemine::config {

/// Appends to `text` a sheet of the xlsx workbook text.path() as CSV, or the only table of another zip archive. Line n
/// is row n of the sheet, and dates are written as 2024-03-31 14:05:00. \throws UserError for any other archive.
void unpack_zip(const TextRequest& request, TextInMemory& text);

}  // namespace stakemine::config
