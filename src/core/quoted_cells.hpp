// SPDX-License-Identifier: Apache-2.0
/// Keeps the cells of learning data out of stored results and pages.
#pragma once

#include <string>

namespace stakemine {

/// Rewords each message in the text that quotes a cell of a feature, and leaves the rest as it is. The terminal gets
/// the original message. Names of columns, classes and miners stay.
///
/// It knows the messages by their wording, because they also come from stored folders and from the "warnings" of a
/// config. A new message that quotes a cell needs a row in quoted_cells.cpp.
[[nodiscard]] std::string without_quoted_cells(std::string text);

}  // namespace stakemine
