// SPDX-License-Identifier: Apache-2.0
/// The part of an identity (core/versions.hpp) that stands for the user's Python code. Checkpoints and journals have
/// it, so that a change of the code is noticed even if the process was killed before it wrote a manifest.
#pragma once

#include "stakemine/core/content_hash.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace stakemine {

inline constexpr std::string_view kPythonCodePart = "Python code";
inline constexpr std::string_view kOtherPythonCode = "your Python code has changed";

/// Appends the part, unless there is no code. \param lines as in a manifest's `python_code`.
void add_python_code(std::vector<NamedHash>& identity, const std::vector<std::string>& lines);

/// Whether both identities have the part, and it differs. The part may stand for code that was only present, so the
/// command line may continue what Python has begun.
[[nodiscard]] bool has_other_python_code(const std::vector<NamedHash>& before, const std::vector<NamedHash>& now);

}  // namespace stakemine
