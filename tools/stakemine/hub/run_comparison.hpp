// SPDX-License-Identifier: Apache-2.0
/// Compares stored runs, with the code of `stakemine diff` and `stakemine report`.
#pragma once

#include "stakemine/hub/http.hpp"

#include <filesystem>

namespace stakemine::tools::hub {

/// The response to GET /api/curves. \throws BadRequest
[[nodiscard]] Response curves_of_runs(const std::filesystem::path& root, const Target& target);
/// The response to GET /api/compare. \throws BadRequest, or UserError if a run is damaged.
[[nodiscard]] Response comparison_of_runs(const std::filesystem::path& root, const Target& target);

}  // namespace stakemine::tools::hub
