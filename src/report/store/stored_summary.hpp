// SPDX-License-Identifier: Apache-2.0
/// Reads summary.json, timeline.json and manifest.json.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/input/value.hpp"
#include "stakemine/report/manifest.hpp"

#include <filesystem>
#include <string>
#include <string_view>

namespace stakemine::report {

/// Reads a whole stored file. \throws UserError if it cannot be read.
[[nodiscard]] std::string text_of(const std::filesystem::path& file);

/// \param file the name of the file, for error messages. Members without a key keep their default values. \throws
/// UserError if a value has a kind that stakemine does not write.
[[nodiscard]] experiment::Summary summary_from(const config::Value& document, const std::string& file);
[[nodiscard]] experiment::Timeline timeline_from(const config::Value& document, const std::string& file);
[[nodiscard]] Manifest manifest_from(const config::Value& document, const std::string& file);

/// The member of manifest.json that holds the hash of all others, so that a change of them is noticed.
inline constexpr std::string_view kManifestHash = "xxh3";
[[nodiscard]] std::string hash_of_manifest(const config::Value& document);
/// Whether that hash shows a change. \param manifest what manifest_from() has read from the document.
[[nodiscard]] bool is_changed_manifest(const config::Value& document, const Manifest& manifest);

}  // namespace stakemine::report
