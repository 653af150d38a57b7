// SPDX-License-Identifier: Apache-2.0
/// Lists the inputs of a run that its user may overlook.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include "core/input_warnings.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

/// Returns `known`, and then the other warnings of the readers, as Summary::warnings has them.
[[nodiscard]] std::vector<std::string> with_input_warnings(std::vector<std::string> known, const InputWarnings& found,
                                                           const ExperimentConfig& config);
/// The warnings of a config, and those that reading it again with edits has added.
[[nodiscard]] std::vector<std::string> input_warnings_after(const std::vector<config::Override>& edits,
                                                            const ExperimentConfig& config,
                                                            const ExperimentConfig& edited);
/// As RunResult::inputs.
[[nodiscard]] std::vector<RunNote> input_notes_of(const ExperimentConfig& config);
/// Whether a note with this topic is about the inputs. All others are warnings.
[[nodiscard]] bool is_input_topic(std::string_view topic);
/// Lists the fields that the user wrote, and that change nothing under this clock. It may be empty.
[[nodiscard]] std::string inputs_without_effect(const ExperimentConfig& config, Clock clock);

}  // namespace stakemine::experiment
