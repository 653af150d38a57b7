// SPDX-License-Identifier: Apache-2.0
/// The one way from the program to the terminal.
#pragma once

#include <cstdio>
#include <filesystem>
#include <functional>
#include <iosfwd>
#include <string_view>

namespace stakemine::tools {

/// From here on, all that is printed to `stdout`, `stderr`, `std::cout` and `std::cerr` passes a ControlFilter
/// (core/printable.hpp). Call it once, before anything is printed and before any thread starts.
/// If the reader of a pipe has ended, further output is dropped, and the command ends with its own status.
void filter_standard_streams();
/// From here on, results fit the variable COLUMNS, or else the terminal of standard output, or else 80 columns.
void fit_results_to_terminal();

/// Prints one line to standard error, in place of a status line. A line break within it becomes `?`.
void print_note(std::string_view line);
/// Prints a result (report/text/result_text.hpp). A terminal shows its title and verdicts in bold, and marks its
/// warnings, unless NO_COLOR is set.
void print_result(std::string_view text, std::FILE* stream = stdout);

/// Prints the last line of a command, which names the page in its folder.
void print_report_line(const std::filesystem::path& folder, std::FILE* stream = stderr);
/// The same for a command whose only output is a page. Scripts read its path, so only a terminal gets the label.
void print_page(const std::filesystem::path& page);

/// From here on, print_note() prints nothing. This is for a rank whose notes the first rank prints too.
void drop_notes();

/// While it lives, print_note() keeps its lines back. They are printed at its end. There is one at a time.
class HeldNotes {
 public:
  HeldNotes();
  ~HeldNotes();
  HeldNotes(const HeldNotes&) = delete;
  HeldNotes& operator=(const HeldNotes&) = delete;
};

/// Prints the JSON text that `write` makes to standard output. Its strings keep their values, because the control
/// characters and direction marks that JSON allows in them become escapes.
void print_json(const std::function<void(std::ostream&)>& write);

/// Standard output for a table that must keep the user's texts as they are. It is filtered only if it is a terminal.
[[nodiscard]] std::ostream& data_output();

/// The `errno` of the last write to standard output that failed, or 0.
[[nodiscard]] int output_error();

}  // namespace stakemine::tools
