// SPDX-License-Identifier: Apache-2.0
/// Reads the journal of a sweep whose configs have parts that were written in Python, without these parts.
#pragma once

#include "stakemine/study/sweep.hpp"

#include <filesystem>
#include <optional>

namespace stakemine::report {

/// The grid and the seeds of such a sweep; nothing for any other. Its configs have only their seeds, so it serves for
/// tables, but not for an answer or a page. \param definition its sweep.json.
[[nodiscard]] std::optional<study::Sweep> grid_of_python_sweep(const std::filesystem::path& definition);

}  // namespace stakemine::report
