// SPDX-License-Identifier: Apache-2.0
/// Laws that the files of every run obey, whatever its config.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace stakemine::test {

/// A line for each law that the folder of a run breaks: no number is NaN, no time is negative, no share is above
/// 100 %, the speed-up is at most the useful work over the time, and pay adds up to what was emitted.
[[nodiscard]] std::vector<std::string> broken_laws(const std::filesystem::path& run);

}  // namespace stakemine::test
