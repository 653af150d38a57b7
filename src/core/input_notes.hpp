// SPDX-License-Identifier: Apache-2.0
/// Reports the assumptions and doubts of the readers of files. Files are read in many places and on any thread, so
/// the lines go to the listeners of the whole process, like those of a log. No result depends on them.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace stakemine {

/// Says what a reader assumed, as `note: FILE: what`.
void note_input(std::string_view file, std::string_view what);
/// Says that the file may not be read as it was meant, or that values were replaced, as `warning: FILE: what`.
/// Unlike a note, a warning is stored with the result.
void warn_of_input(std::string_view file, std::string_view what);

/// While it lives, it receives each different line once. Lines arrive on any thread, but one at a time.
class InputListener {
 public:
  /// \param receive must not throw, and must not read files.
  explicit InputListener(std::function<void(const std::string& line)> receive);
  ~InputListener();
  InputListener(const InputListener&) = delete;
  InputListener& operator=(const InputListener&) = delete;

  /// Passes a line to all listeners.
  static void tell_all(const std::string& line);

 private:
  std::function<void(const std::string&)> receive_;
  std::set<std::string> received_;
};

}  // namespace stakemine
