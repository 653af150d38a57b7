// SPDX-License-Identifier: Apache-2.0
/// Compares two stored runs, studies or stress tests: `stakemine diff`.
#pragma once

#include "stakemine/report/difference.hpp"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <iosfwd>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::report {

struct DiffOptions {
  std::filesystem::path left, right;
  bool finds_event = true;  ///< repeat both runs up to the first round that differs, to find the first event
  /// Receives messages about files that were changed, one line each; may be empty.
  std::function<void(const std::string& line)> notify{};
};

struct FolderDiff {
  bool differs = false;  ///< in a result, or in a field that can change results
  std::vector<ConfigDifference> configs{};
  std::vector<MetricDifference> metrics{};     ///< of runs
  std::optional<std::uint64_t> first_round{};  ///< of runs: the first whose digests differ
  std::string first_event{};                   ///< of runs; empty if none was found
  std::vector<std::string> tables{};           ///< of studies: the names of the files that differ
};

/// Writes the differences to `out` as it finds them, at most 100 of each kind, and returns all. \throws UserError if a
/// folder has no result, or if one is a run and the other a study; Interrupted if `stop` ends the search for the event.
FolderDiff diff(const DiffOptions& options, std::ostream& out, const std::stop_token& stop = {});

}  // namespace stakemine::report
