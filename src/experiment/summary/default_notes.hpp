// SPDX-License-Identifier: Apache-2.0
/// Lists the inputs of a run that its user may overlook: defaults, and fields without an effect.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include <string>
#include <vector>

namespace stakemine::experiment {

struct Network;

/// As RunResult::inputs. Each default that decides the result also has a note of its own. \param result with its waits.
[[nodiscard]] std::vector<RunNote> input_notes_of(const Network& network, const RunResult& result);
/// Lists the fields that the user wrote, and that change nothing under this clock. It may be empty.
[[nodiscard]] std::string inputs_without_effect(const ExperimentConfig& config, Clock clock);

}  // namespace stakemine::experiment
