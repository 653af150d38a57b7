// SPDX-License-Identifier: Apache-2.0
/// The warnings about a config, with their kinds.
#pragma once

#include "experiment/summary/warning_kinds.hpp"

#include <cstdint>

namespace stakemine::experiment {

struct ExperimentConfig;

/// config_warnings() returns the texts of these.
[[nodiscard]] Warnings config_notes(const ExperimentConfig& config, std::uint64_t rounds);

}  // namespace stakemine::experiment
