// SPDX-License-Identifier: Apache-2.0
/// Prints the lines of the readers of files, so that a terminal does not show a warning twice.
#pragma once

#include <string>
#include <string_view>

namespace stakemine::tools {

/// Whether standard output and standard error go to the same terminal, pipe or file.
[[nodiscard]] bool has_one_output();

/// Prints a line of core/input_notes.hpp to standard error, unless a WarningsOnce keeps it back.
void print_input_line(const std::string& line);

/// A result has the warnings about its inputs. If standard output and standard error are one terminal or file, these
/// warnings wait for the result while this object lives. Its end prints those that no result has shown.
class WarningsOnce {
 public:
  WarningsOnce();
  ~WarningsOnce();
  WarningsOnce(const WarningsOnce&) = delete;
  WarningsOnce& operator=(const WarningsOnce&) = delete;

  /// Forgets the waiting warnings that this text shows.
  static void see_result(std::string_view text);
  /// Prints the waiting warnings if the result takes long, so that the user can stop the work.
  static void print_if_late();
};

}  // namespace stakemine::tools
