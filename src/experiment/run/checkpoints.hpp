// SPDX-License-Identifier: Apache-2.0
/// Checkpoints, from which a run can be resumed after its process was killed. The last two of each run are stored in a
/// folder beside the run directory. A checkpoint gets its file name after it was written completely.
///
/// A file consists of this line, the state, and a line with the checksum (XXH3) of both:
///
///     stakemine-checkpoint FORMAT IDENTITY RUN ROUND BYTES
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/audience.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/owned_folder.hpp"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace stakemine::experiment {

struct Checkpoint {
  std::uint64_t round = 0;  ///< the last finished round
  std::string state;        ///< as written by an Archive (core/archive.hpp)
};

/// Thrown if an intact checkpoint belongs to another config or run.
class ForeignCheckpoint : public UserError {
 public:
  using UserError::UserError;
};

/// Thrown if a run cannot continue from an intact checkpoint: another release computed it, or its state cannot be
/// read. The message is a clause that says why.
class OutdatedCheckpoint : public ForeignCheckpoint {
 public:
  using ForeignCheckpoint::ForeignCheckpoint;
};

/// Reads the content of a checkpoint file. \param run the expected name of the run. \throws UserError if the content is
/// damaged or not a checkpoint, ForeignCheckpoint if it belongs to another run. The messages do not name the file.
[[nodiscard]] Checkpoint parse_checkpoint(std::string_view file, std::string_view identity, std::string_view run);

/// Writes and reads the checkpoints of a run and its baselines. If a checkpoint cannot be written, the run continues
/// without further ones. Not thread-safe.
class Checkpoints {
 public:
  using Warn = std::function<void(const std::string& line)>;

  /// \param folder is created with the first checkpoint. \param identity hashes of everything that the results depend
  /// on, as one word (join_hashes). \param interval_s real time between checkpoints; it grows if they would take more
  /// than 2 % of the time. 0: after every round. \param warn receives warnings, one line each.
  /// \param audience may read the folder.
  Checkpoints(std::filesystem::path folder, std::string identity, double interval_s, Warn warn,
              const Audience& audience = {});

  /// Marks a folder with checkpoints of 0.1.0, which did not mark its folders, as stakemine's. Ignores other folders.
  static void adopt_unmarked(const std::filesystem::path& folder);
  /// Whether the folder contains checkpoints.
  [[nodiscard]] static bool exist_in(const std::filesystem::path& folder);
  /// \throws UserError if something exists at this path that stakemine did not create.
  static void check_folder(const std::filesystem::path& folder);
  /// Returns the latest checkpoint of a run, if there is one: the one in memory, or else the latest intact file. Warns
  /// about damaged files. \throws UserError if another process uses the folder, or if the checkpoint belongs to another
  /// config; OutdatedCheckpoint and NewerFormat because of the release that wrote it.
  [[nodiscard]] std::optional<Checkpoint> load_latest(std::string_view run);
  /// Reads the first lines of the files. \return a clause that says why this release cannot continue from them; empty
  /// if it can, or if there are none.
  [[nodiscard]] std::string describe_other_results() const;
  /// Locks the folder, and creates it if it does not exist (its parent must). \throws UserError if another process uses
  /// it, or if stakemine did not create it.
  void lock();
  [[nodiscard]] const std::filesystem::path& folder() const { return folder_; }
  /// Whether it is time to write a checkpoint.
  [[nodiscard]] bool is_due() const;
  void write(std::string_view run, const Checkpoint& checkpoint);
  /// Writes a checkpoint without a copy of the state in memory. \param write_state is called twice, since the file
  /// begins with the size of the state.
  void write(std::string_view run, std::uint64_t round, const std::function<void(Archive&)>& write_state);
  /// Stores the latest checkpoint of a run only in memory. It is lost if the process is killed.
  void store_in_memory(std::string_view run, Checkpoint checkpoint);
  void discard_in_memory(std::string_view run);
  /// Whether the latest checkpoint of any run is only in memory.
  [[nodiscard]] bool has_pending() const { return !in_memory_.empty(); }
  /// Writes the checkpoints that are only in memory.
  void write_pending();
  /// Removes all checkpoints and the folder. Other files in it stay, with a warning. Does nothing if another process
  /// uses the folder, or if stakemine did not create it.
  void remove();
  /// Renames the folder and leaves it to the user. Later checkpoints go to a new folder. \throws RunError if this
  /// fails.
  void move_to(const std::filesystem::path& folder);
  /// Calls remove() for a run that will not be resumed.
  static void remove_from(const std::filesystem::path& folder);

 private:
  [[nodiscard]] std::filesystem::path file(std::string_view run, int slot) const;
  /// The state of a checkpoint: its size, and a function that passes it to a sink.
  struct StateSource {
    std::uint64_t bytes = 0;
    std::function<void(const Archive::Sink&)> write;
  };
  void write(std::string_view run, std::uint64_t round, const StateSource& state);
  void write_file(const std::filesystem::path& file, std::string_view run, std::uint64_t round,
                  const StateSource& state) const;

  std::filesystem::path folder_;
  std::string identity_;
  double interval_s_;
  Warn warn_;
  Audience audience_;
  std::int64_t next_ns_;
  OwnedFolder owned_;
  bool has_failed_ = false;
  std::map<std::string, int, std::less<>> slot_;              // by run: which of its two files is written next
  std::map<std::string, Checkpoint, std::less<>> in_memory_;  // by run; later than the files
};

}  // namespace stakemine::experiment
