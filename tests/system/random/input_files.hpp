// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>

namespace stakemine::test {

/// Writes the data files that random configs name (drawing_rules.cpp) into `folder`, which is made. They are always the
/// same.
void write_input_files(const std::filesystem::path& folder);

}  // namespace stakemine::test
