// SPDX-License-Identifier: Apache-2.0
/// Collects the warnings of the readers of files for the result that depends on these files.
///
/// A config keeps the warnings that arose while it was read. Each run puts the config's warnings and its own into
/// `Summary::warnings`. Listeners (`core/input_notes.hpp`) also receive each warning, so that commands without a result
/// can show it. The command `inspect` proposes a config for a user's file. A run of that config would not repeat all
/// warnings of `inspect`, so `inspect` writes the missing ones into the config's `"warnings"`.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace stakemine {

/// While it lives, it keeps what warn_of_input() says on its thread. Scopes nest, and each gets the warnings of those
/// within it. So runs that share a process get only their own warnings.
class InputWarnings {
 public:
  /// Files with their warnings. They are sorted, so that the order of threads does not show.
  using List = std::set<std::pair<std::string, std::string>>;

  /// \param outer may be null. A thread that reads for another one passes that thread's current().
  explicit InputWarnings(InputWarnings* outer = current());
  ~InputWarnings();
  InputWarnings(const InputWarnings&) = delete;
  InputWarnings& operator=(const InputWarnings&) = delete;

  /// The innermost scope of this thread; null if there is none.
  [[nodiscard]] static InputWarnings* current();
  /// Adds a warning to this scope, and to those around it. Thread-safe.
  void add(std::string_view file, std::string_view what, std::string_view kind);
  /// Call it only while no other thread reads for this scope.
  [[nodiscard]] const List& list() const { return list_; }
  /// The kind of each text in the list.
  [[nodiscard]] const std::map<std::string, std::string>& kinds() const { return kinds_; }

 private:
  InputWarnings* outer_;
  InputWarnings* before_;  // current() before this scope began
  List list_;
  std::map<std::string, std::string> kinds_;
};

/// The kind of a reader's warning, unless the reader names another (experiment/summary/warning_kinds.cpp).
inline constexpr std::string_view kInputWarning = "input";
void warn_with_kind(std::string_view file, std::string_view what, std::string_view kind);

}  // namespace stakemine
