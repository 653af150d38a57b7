// SPDX-License-Identifier: Apache-2.0
/// Draws a result (answer/finding.hpp) for a terminal.
#pragma once

#include "stakemine/report/closing_summary.hpp"

#include "report/answer/finding.hpp"
#include "report/text/text_width.hpp"

#include <span>
#include <string>

namespace stakemine::report {

/// Returns the title and the parts in their order. Only the title, verdicts and warnings begin at the left edge.
[[nodiscard]] std::string result_text(const Findings& findings, Verbosity verbosity = Verbosity::brief);
[[nodiscard]] std::string result_text(const std::string& title, std::span<const ResultPart> parts, Verbosity verbosity,
                                      std::size_t width);
/// Puts the name of a config before the title of a drawn result, and wraps the title again.
[[nodiscard]] std::string with_config_name(const std::string& name, const std::string& text);
/// Returns one table with its caption and its commands.
[[nodiscard]] std::string table_text(const ResultPart& table, std::size_t width = terminal_width());
[[nodiscard]] std::string table_text(ResultTable table);

}  // namespace stakemine::report
