// SPDX-License-Identifier: Apache-2.0
/// Stores the rounds of a long run on the disk until rounds.csv and waits.csv are written from them.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/protocol/round_record.hpp"

#include "experiment/run/checkpoints.hpp"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

namespace stakemine::experiment {

/// The file lies in the folder of the run's checkpoints. A checkpoint contains the file's length at that time, and a
/// resumed run truncates the file to it. If no checkpoint was written, the destructor removes the file. Each round has
/// a checksum and takes about 600 bytes. Not thread-safe.
class RoundSpool final : public protocol::RoundObserver {
 public:
  /// The first round creates the file. \param checkpoints must outlive this. \param run the run's name in them.
  RoundSpool(Checkpoints& checkpoints, const std::string& run)
      : checkpoints_(checkpoints), file_(checkpoints.folder() / (run + ".rounds")) {}
  ~RoundSpool() override;
  RoundSpool(const RoundSpool&) = delete;
  RoundSpool& operator=(const RoundSpool&) = delete;

  /// \throws RunError if the disk is full or fails, UserError if another process is working on this run.
  void round_finished(const protocol::RoundRecord& record) override;
  /// Writes the file's length to a checkpoint; or reads it, and removes the rounds after it. \throws UserError if the
  /// file is shorter, or if a round is damaged.
  void serialize(Archive& archive);
  /// Writes all rounds to the disk. Must be called before a checkpoint with the file's length is written.
  void sync();
  /// Calls `visit` for each round in order. \throws RunError if the file cannot be read, or if a round is damaged.
  void for_each(const std::function<void(const protocol::RoundRecord&)>& visit);

 private:
  void open();
  void flush();

  Checkpoints& checkpoints_;
  std::filesystem::path file_;
  FileDescriptor descriptor_;
  std::string buffer_;            // rounds that are not in the file yet
  std::uint64_t bytes_ = 0;       // length of the file
  bool is_checkpointed_ = false;  // whether a checkpoint may need the file
};

}  // namespace stakemine::experiment
