// SPDX-License-Identifier: Apache-2.0
/// Reads the run directories in the hub's folder. They may come from other people: nothing outside is ever opened.
#pragma once

#include "stakemine/input/json_writer.hpp"

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::tools::hub {

/// An open file of a run directory.
class RunFile {
 public:
  /// Opens a regular file directly in the folder ROOT/RUN. Follows no symbolic link below ROOT. Returns nothing if
  /// there is no such file.
  [[nodiscard]] static std::optional<RunFile> open(const std::filesystem::path& root, const std::string& run,
                                                   const std::string& name);
  /// Opens a page that has no folder, ROOT/NAME.html, in the same way.
  [[nodiscard]] static std::optional<RunFile> open_page(const std::filesystem::path& root, const std::string& name);
  RunFile(RunFile&& other) noexcept;
  RunFile& operator=(RunFile&&) = delete;
  ~RunFile();

  /// A path that opens the same file as long as this object exists.
  [[nodiscard]] std::string path() const;
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  [[nodiscard]] std::int64_t modified_ns() const { return modified_ns_; }
  /// \throws RunError if it cannot be read.
  [[nodiscard]] std::string text() const;

 private:
  RunFile(int number, std::uint64_t bytes, std::int64_t modified_ns);
  /// Closes `folder`.
  [[nodiscard]] static std::optional<RunFile> open_in(int folder, const std::string& name);

  int number_;
  std::uint64_t bytes_;
  std::int64_t modified_ns_;
};

/// A run that the hub itself started, for the table.
struct StartedRun {
  std::string id, state, started, description;
  std::uint64_t round = 0, rounds = 0, seed = 0, miners = 0;
};

/// The table of all runs. Remembers what it has read; a run is read again when its summary changes. Thread-safe.
class RunTable {
 public:
  /// Reads all runs, so that the first page does not wait for that.
  explicit RunTable(std::filesystem::path root) : root_(std::move(root)) { refresh(); }

  /// Writes the response to GET /api/runs. \param started runs without a complete run directory.
  void write(config::JsonWriter& json, const std::vector<StartedRun>& started);

 private:
  struct Row;
  void refresh();
  [[nodiscard]] std::shared_ptr<const Row> read(const std::string& id, const std::shared_ptr<const Row>& known);

  std::filesystem::path root_;
  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<const Row>> rows_;
};

/// A curve of a run in at most `points` intervals, each with its last x and the range of y.
struct Curve {
  std::vector<double> x, low, high;
};
/// Reads two columns of rounds.csv. Rounds without one of the values are left out. \throws UserError if the file has no
/// such column.
[[nodiscard]] Curve read_curve(const RunFile& rounds, const std::string& x, const std::string& y, std::size_t points);

}  // namespace stakemine::tools::hub
