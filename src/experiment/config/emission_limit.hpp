// SPDX-License-Identifier: Apache-2.0
/// Adds up the emissions of a config before it runs.
#pragma once

#include <cstdint>
#include <string>

namespace stakemine::experiment {

struct ExperimentConfig;

/// Says why /incentives/emission_per_epoch is too large for so many rounds; empty if the ledger can hold the sum.
[[nodiscard]] std::string excess_of_emissions(const ExperimentConfig& config, std::uint64_t rounds);

}  // namespace stakemine::experiment
