// SPDX-License-Identifier: Apache-2.0
/// Lets a cache repeat the notes and warnings that a reader has given while it made the cached value, and lets a
/// search hide its own notes.
#pragma once

#include <functional>
#include <vector>

namespace stakemine {

/// Each function gives one note or warning again.
using InputTranscript = std::vector<std::function<void()>>;

/// Calls `read`, and returns what note_input() and warn_of_input() have said meanwhile on this thread.
[[nodiscard]] InputTranscript transcribe_input(const std::function<void()>& read);

/// While it lives, the listeners get no notes from this thread. It suits configs that the user has not written.
class MutedInputNotes {
 public:
  MutedInputNotes();
  MutedInputNotes(const MutedInputNotes&) = delete;
  MutedInputNotes& operator=(const MutedInputNotes&) = delete;
  ~MutedInputNotes();

 private:
  bool outer_;
};

}  // namespace stakemine
