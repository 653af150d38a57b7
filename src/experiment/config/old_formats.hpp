// SPDX-License-Identifier: Apache-2.0
/// Releases before 0.16.0 had other defaults. A config that they have stored gets the values that it ran with.
#pragma once

#include "stakemine/input/value.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace stakemine::experiment {

/// Whether the release with this version of results had the old defaults.
[[nodiscard]] bool had_old_defaults(std::uint64_t results_version);

/// Whether the manifest beside the file lists it.
[[nodiscard]] bool is_stored_file(const std::string& file);

/// Whether a release with the old defaults has stored this file. A config has no version, so its manifest decides.
[[nodiscard]] bool has_old_defaults(const std::string& file);

/// Writes the old value of each default that has changed, and removes the keys that are gone.
/// \param document a resolved config, or a user's config, as a sweep stores its base.
/// \param file of the document, in whose folder its relative paths begin.
[[nodiscard]] config::Value with_old_defaults(config::Value document, const std::string& file);

/// Parses the config of a network, and migrates it if it has the old defaults. \throws UserError
[[nodiscard]] config::Value parse_migrated_config(const std::string& file);

/// Does the same for a config that will be changed. A stored config loses the default options of its types, so that a
/// change can choose another type. \throws UserError
[[nodiscard]] config::Value parse_config_file(const std::string& file);

/// Returns today's name for a figure or column that has been renamed. Any other name stays.
[[nodiscard]] std::string renamed_figure(std::string_view name);

/// Does the same, but only while an old study is opened.
[[nodiscard]] std::string current_figure_name(std::string_view name);

/// Whether with_old_defaults() may write this field, or a section that contains it.
[[nodiscard]] bool has_new_default(std::string_view pointer);

}  // namespace stakemine::experiment
