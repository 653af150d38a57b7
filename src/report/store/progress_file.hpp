// SPDX-License-Identifier: Apache-2.0
/// Tells other programs, such as the hub, how far a run has come.
#pragma once

#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/input/value.hpp"
#include "stakemine/protocol/round_record.hpp"

#include <chrono>
#include <filesystem>

namespace stakemine::report {

/// A JSON object in the partial folder of a run. The run locks the file (flock), so a file without a lock is that of a
/// killed run. The file is empty until it is locked. A run does not depend on it, and goes on if it cannot be written.
class ProgressFile final : public protocol::RoundObserver {
 public:
  /// \param facts an object, to which the member "round" is added.
  ProgressFile(const std::filesystem::path& folder, config::Value facts);
  /// Removes the file.
  ~ProgressFile() override;
  ProgressFile(const ProgressFile&) = delete;
  ProgressFile& operator=(const ProgressFile&) = delete;

  void round_finished(const protocol::RoundRecord& record) override;

 private:
  void write(std::uint64_t round);

  FileDescriptor file_;
  config::Value facts_;
  std::chrono::steady_clock::time_point next_write_;
};

}  // namespace stakemine::report
