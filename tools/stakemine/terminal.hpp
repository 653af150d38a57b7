// SPDX-License-Identifier: Apache-2.0
/// The one way from the program to the terminal.
#pragma once

#include <cstdio>
#include <functional>
#include <iosfwd>
#include <string_view>

namespace stakemine::tools {

/// From here on, all that is printed to `stdout`, `stderr`, `std::cout` and `std::cerr` passes a ControlFilter
/// (core/printable.hpp). Call it once, before anything is printed and before any thread starts.
void filter_standard_streams();

/// Prints one line to standard error, in place of a status line. A line break within it becomes `?`.
void print_note(std::string_view line);
/// Prints a result (report/text/result_text.hpp). A terminal shows its title and verdicts in bold, and marks its
/// warnings, unless NO_COLOR is set.
void print_result(std::string_view text, std::FILE* stream = stdout);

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
