// SPDX-License-Identifier: Apache-2.0
/// Releases before 0.16.0 guessed the encoding of a file. A config that they have stored gets their guess.
#pragma once

#include <optional>
#include <string>

namespace stakemine::experiment {

/// Returns the encoding in which those releases read the file, if it must be stated today. Returns nothing for a file
/// that cannot be read, or only once.
[[nodiscard]] std::optional<std::string> old_encoding_of(const std::string& path);

}  // namespace stakemine::experiment
