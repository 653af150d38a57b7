// SPDX-License-Identifier: Apache-2.0
/// Reads the table in a zip archive, with minizip and Expat. A build without them compiles no_workbook.cpp instead.
#pragma once

#include "input/text/text_in_memory.hpp"

#include <memory>

namespace stakemine::config {

class Sheet;

/// If text.path() is an xlsx workbook, returns the sheet that the request asks for. If it is another zip archive,
/// appends its only file to `text`, and returns null. \throws UserError for any other archive.
[[nodiscard]] std::shared_ptr<const Sheet> unpack_zip(const TextRequest& request, TextInMemory& text);

}  // namespace stakemine::config
