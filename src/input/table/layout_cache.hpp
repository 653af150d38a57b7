// SPDX-License-Identifier: Apache-2.0
/// Remembers the layouts of the last few tables, because every run of a study examines its files again.
#pragma once

#include "input/table/table_layout.hpp"

#include <string>

namespace stakemine::config {

/// Such a function must depend only on its arguments. \param head the beginning of the file's text.
using LayoutFinder = TableLayout (*)(const std::string& path, std::string head, const TableRequest& request);

/// Returns what `find` returns, with the same notes and warnings. The text is a part of the key, so a changed file is
/// examined again. Thread-safe.
[[nodiscard]] TableLayout cached_layout(const std::string& path, std::string head, const TableRequest& request,
                                        LayoutFinder find);

}  // namespace stakemine::config
