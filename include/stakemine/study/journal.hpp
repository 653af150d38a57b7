// SPDX-License-Identifier: Apache-2.0
/// Stores the records of a study in a file, one line per trial, each with a checksum. The file only grows, so a killed
/// process loses at most the line that it was writing.
#pragma once

#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/study/study.hpp"

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::study {

/// Lines of a journal whose checksum is wrong or missing.
struct DamagedLines {
  std::uint64_t count = 0;
  std::uint64_t first = 0;  ///< line number in the file, from 1
};

/// The content of a journal without its damaged lines.
struct StoredTrials {
  std::vector<NamedHash> identity;   ///< empty in format 1, and if the first line is damaged
  std::vector<TrialRecord> records;  ///< the latest record of each trial, ascending by trial
  DamagedLines damaged;
  std::uint64_t format = 0;  ///< of the journal (core/versions.hpp); 0 if the first line is damaged
  /// By trial: the figures that a format before 12 has stored without names. study/old_journals.hpp names them.
  std::map<std::uint64_t, FigureValues> unnamed_figures{};

  /// Whether its lines can be written again, or others added to them.
  [[nodiscard]] bool has_current_format() const;
};

/// The first line is `stakemine-trials <format> <identity> <checksum>`, each other line `<trial> <digest> <wall s> <cpu
/// s> <memory> 0 <failure> <entries> <checksum>`. Each entry follows a tab: `<path>=<value>` for a key figure,
/// `<topic>/<kind>:<text>` for a note, and `@<value> <name>` for each of TrialRecord::figures. Numbers are written
/// exactly, "-" stands for an absent cost, and the checksum is XXH3. Each line is written with one system call; the file
/// is synced to the disk once a second and at the end. Not thread-safe.
/// Formats before 12 have a count and so many figures without names in place of the 0. In format 1, the identity is one
/// hash, and the first line has no checksum.
class Journal {
 public:
  /// Creates the file. \param identity the hashes of the study, its input files and the build, as one word
  /// (join_hashes). \throws RunError if the file exists or cannot be written.
  [[nodiscard]] static Journal begin(const std::filesystem::path& file, std::string_view identity);
  /// Opens an existing file to append to it. Overwrites damaged lines with `#`. \throws UserError if the file belongs
  /// to another study (the message names the difference), or if another process writes it.
  [[nodiscard]] static Journal resume(const std::filesystem::path& file, std::string_view identity);
  /// A journal without a file, for a study that is not to be resumed.
  [[nodiscard]] static Journal in_memory() { return Journal{FileDescriptor{}}; }
  /// Reads a file without locking or changing it. \throws NewerFormat if a newer release wrote it.
  [[nodiscard]] static StoredTrials read(const std::filesystem::path& file);

  /// \throws RunError if the disk is full or fails.
  void append(TrialRecord record);
  void sync();

  /// The latest record of each trial, ascending by trial.
  [[nodiscard]] std::vector<TrialRecord> records() const;
  /// The damaged lines that resume() found.
  [[nodiscard]] const DamagedLines& damaged() const { return damaged_; }
  /// [trial_count] Whether a trial has a record without a failure.
  [[nodiscard]] std::vector<bool> finished(std::uint64_t trial_count) const;

 private:
  explicit Journal(FileDescriptor file);

  FileDescriptor file_;
  std::int64_t next_sync_ns_ = 0;
  std::vector<TrialRecord> records_;  ///< in the order of the file
  DamagedLines damaged_;
};

}  // namespace stakemine::study
