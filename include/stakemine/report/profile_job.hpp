// SPDX-License-Identifier: Apache-2.0
/// Measures what a user's own work costs, for /task/costs: the command `profile`.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace stakemine::report {

struct ProfileOptions {
  /// The file of costs; empty: none is written. An earlier costs.json stays as costs.old-1.json.
  std::filesystem::path out{};
  std::function<void(const std::string& line)> progress{};  ///< called many times on the caller's thread; may be empty
};

struct Profile {
  std::string costs;  ///< the text of the file
  std::string text;   ///< for a terminal: the answer, the warnings and a table
  std::vector<std::string> warnings;
};

/// Computes the config's work on the calling thread, in up to 16 passes over its shards, or 31 if these are quick. From
/// then on, the process keeps up to 256 MiB of freed memory for reuse. \throws UserError if the config has no such
/// work, RunError if that throws an exception, and Interrupted (core/interruption.hpp).
[[nodiscard]] Profile profile(const experiment::ExperimentConfig& config, const ProfileOptions& options = {});

}  // namespace stakemine::report
