// SPDX-License-Identifier: Apache-2.0
/// The table of all runs in the hub's folder, and in the folders below it.
#pragma once

#include "stakemine/hub/run_row.hpp"
#include "stakemine/input/json_writer.hpp"

#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::tools::hub {

using RunRows = std::vector<std::shared_ptr<const RunRow>>;

/// What only this hub knows of the runs that it has started.
struct OwnRuns {
  std::vector<std::string> running;
  std::vector<config::Value> failed;  ///< the rows of those that have failed without a folder
};

/// Remembers what it has read; a run is read again when its summary changes. Thread-safe.
class RunTable {
 public:
  /// Reads all runs, so that the first page does not wait for that.
  explicit RunTable(std::filesystem::path root) : root_(std::move(root)) { refresh({}); }

  /// Looks into the folder again, and writes the response to GET /api/runs.
  void write(config::JsonWriter& json, const OwnRuns& own);
  /// The runs that were found last. Running ones come first, and the others follow from the newest to the oldest.
  [[nodiscard]] RunRows rows() const;

 private:
  void refresh(const OwnRuns& own);

  std::filesystem::path root_;
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<const RunRow>> stored_;  ///< by id
  RunRows rows_;
  config::Value::Array studies_;
  config::Value::Array left_out_;
};

}  // namespace stakemine::tools::hub
