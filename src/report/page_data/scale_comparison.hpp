// SPDX-License-Identifier: Apache-2.0
/// Sets stored scaling studies side by side. It reads only their summary.csv, which every release has written.
#pragma once

#include "stakemine/report/manifest.hpp"

#include <filesystem>
#include <iosfwd>
#include <string>
#include <vector>

namespace stakemine::report {

[[nodiscard]] bool holds_scaling_study(const std::filesystem::path& folder);

/// A page with the curves of all studies in each chart. \throws UserError if a folder has no finished scaling study.
void render_scale_comparison(std::ostream& out, const std::vector<std::string>& folders, const Manifest& manifest);

/// Rows of a figure, a size, its mean in each study, and the change. Equal means have none. \throws UserError
[[nodiscard]] std::vector<std::vector<std::string>> curve_differences(const std::filesystem::path& left,
                                                                      const std::filesystem::path& right);

}  // namespace stakemine::report
