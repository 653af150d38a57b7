// SPDX-License-Identifier: Apache-2.0
/// Writes files with a check of every write, so that a file is either complete or an error is reported.
#pragma once

#include "stakemine/core/audience.hpp"

#include <filesystem>
#include <memory>
#include <ostream>
#include <string>

namespace stakemine::report {

/// An output stream for a new file, with a buffer of 256 kB. When a write fails, it throws RunError, which names the
/// file and the reason (no space, a quota, an I/O error), instead of only setting the stream's error bit. Not
/// thread-safe.
class OutputFile final : public std::ostream {
 public:
  /// \throws RunError if the file exists or cannot be created.
  explicit OutputFile(const std::filesystem::path& path, const Audience& audience = {});
  /// Closes the file. Without an earlier call of finish() the file may be incomplete.
  ~OutputFile() override;
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  /// Flushes the buffer, syncs the file to the disk and closes it. Call it once, at the end. \throws RunError
  void finish();
  /// The hash of the data written so far, as hash_file() computes it. Requires a flush or finish() before.
  [[nodiscard]] std::string hash() const;

 private:
  class Buffer;
  std::unique_ptr<Buffer> buffer_;
};

/// Makes file creations, renames and removals in a folder durable (fsync). \throws RunError
void sync_directory(const std::filesystem::path& directory);

}  // namespace stakemine::report
