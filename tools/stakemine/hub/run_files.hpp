// SPDX-License-Identifier: Apache-2.0
/// Reads the run directories in the hub's folder. They may come from other people: no link in them is followed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::tools::hub {

/// The hub parses no larger file.
inline constexpr std::uint64_t kMaxReadBytes = 16 << 20;

/// An open file of a run directory.
class RunFile {
 public:
  /// Opens a regular file directly in the folder ROOT/RUN. Follows no symbolic link below ROOT, and enters no hidden
  /// folder. Returns nothing if there is no such file. \param run one or more names, with slashes between them.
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
  /// Whether another process holds a lock on it. A file system without locks cannot tell, and says yes.
  [[nodiscard]] bool may_be_locked() const;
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

/// A curve of a run in at most `points` intervals, each with its last x and the range of y.
struct Curve {
  std::vector<double> x, low, high;
};
/// Reads two columns of rounds.csv. Rounds without one of the values are left out. \throws UserError if the file has no
/// such column.
[[nodiscard]] Curve read_curve(const RunFile& rounds, const std::string& x, const std::string& y, std::size_t points);

}  // namespace stakemine::tools::hub
