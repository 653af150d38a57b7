// SPDX-License-Identifier: Apache-2.0
/// The text by which checkpoints and journals recognise a config.
#pragma once

#include <string>

namespace stakemine::experiment {

struct ExperimentConfig;

/// Like resolved_text(), but without the arguments that are bound in Python objects. They count as a part of the code,
/// whose changes the Python module only warns of.
[[nodiscard]] std::string text_without_bound_arguments(const ExperimentConfig& config);

/// Like that text, but files have the names that the config gives them instead of absolute paths. The text thus
/// stays the same if a project's folder is moved, or if a shipped config comes from another installation. An identity
/// must also have the hashes of the files' contents.
[[nodiscard]] std::string identity_text(const ExperimentConfig& config);

}  // namespace stakemine::experiment
