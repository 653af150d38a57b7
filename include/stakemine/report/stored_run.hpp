// SPDX-License-Identifier: Apache-2.0
/// Reads a run directory, to render its page again or to compare runs.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/input/value.hpp"
#include "stakemine/report/manifest.hpp"

#include <filesystem>
#include <string>

namespace stakemine::report {

struct StoredRun {
  std::filesystem::path directory;
  std::string config_text;  ///< the unchanged text of config.json
  config::Value config, summary;
  experiment::RunResult result;  ///< without the final model and the contents of results.csv
  Manifest manifest;
};

/// Whether a folder is the directory of a run, not of a study or something else.
[[nodiscard]] bool is_run_directory(const std::filesystem::path& directory);

/// \throws UserError if a file is missing or was not written by stakemine.
[[nodiscard]] StoredRun read_run_directory(const std::filesystem::path& directory);

/// Reads the manifest.json of a run or a study. \throws UserError for the same reasons.
[[nodiscard]] Manifest read_manifest(const std::filesystem::path& file);

}  // namespace stakemine::report
