// SPDX-License-Identifier: Apache-2.0
/// Lets a cache repeat the notes and warnings that a reader has given while it made the cached value.
#pragma once

#include <functional>
#include <vector>

namespace stakemine {

/// Each function gives one note or warning again.
using InputTranscript = std::vector<std::function<void()>>;

/// Calls `read`, and returns what note_input() and warn_of_input() have said meanwhile on this thread.
[[nodiscard]] InputTranscript transcribe_input(const std::function<void()>& read);

}  // namespace stakemine
