// SPDX-License-Identifier: Apache-2.0
/// Collects the text of history.csv during a run.
#pragma once

#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/protocol/round_record.hpp"

#include "experiment/run/checkpoints.hpp"

#include <functional>
#include <memory>
#include <ostream>
#include <string>

namespace stakemine::report {

/// The text grows in a file beside the run's checkpoints. Each checkpoint has its length and its hash, and a resumed
/// run goes on from there. Not thread-safe.
class HistoryFile final : public protocol::HistoryObserver {
 public:
  struct Layout {
    double time_factor = 1;   ///< turns the times of the records into those of rounds.csv
    bool has_setups = false;  ///< adds the column setup_s
  };
  /// \param checkpoints must outlive this. Null: the text stays in memory.
  HistoryFile(experiment::Checkpoints* checkpoints, const Layout& layout);
  /// Removes the file, unless a checkpoint may need it.
  ~HistoryFile() override;
  HistoryFile(const HistoryFile&) = delete;
  HistoryFile& operator=(const HistoryFile&) = delete;

  /// Whether the run with these checkpoints was writing a history.
  [[nodiscard]] static bool exists_beside(const experiment::Checkpoints& checkpoints);

  /// \throws RunError if the disk is full or fails.
  void assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) override;
  /// \throws UserError if the file does not have the text of the checkpoint.
  void serialize(Archive& archive) override;
  /// Writes the whole text.
  void write(std::ostream& out) const;

 private:
  void append_scaled(VirtualTime time);
  void flush();
  /// Passes on the first `bytes_` bytes of the file, in pieces. \return false if it is shorter.
  bool read(const std::function<void(std::string_view)>& take) const;

  experiment::Checkpoints* checkpoints_;
  Layout layout_;
  FileDescriptor descriptor_;
  std::string buffer_;                                                   // the text that is not in the file yet
  std::uint64_t bytes_ = 0;                                              // in the file
  std::unique_ptr<ContentHash> hash_ = std::make_unique<ContentHash>();  // of those bytes
};

}  // namespace stakemine::report
