// SPDX-License-Identifier: Apache-2.0
/// The folder, the manifest and the journal of a study while its job runs.
#pragma once

#include "stakemine/config/input_files.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_job.hpp"
#include "stakemine/study/journal.hpp"

#include "core/write_error.hpp"
#include "report/store/replacing.hpp"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// Describes a study to the code that chooses and checks its folder.
struct StudyDestination {
  FolderKind kind;
  std::string name;                      ///< of a new folder below `runs`, without its number
  std::vector<config::NamedFile> files;  ///< what its configs name; StudyStart::replace must not remove them
  /// May change the locked folder before its journal is opened. It gets the hashes of the study and its inputs.
  std::function<void(const StudyDirectory&, const std::vector<NamedHash>& identity)> prepare{};
};

/// With several ranks, only the first has a folder. The others get a copy of its journal in memory.
class StudySession {
 public:
  /// Locks the folder, and creates or continues the journal. \param options must outlive the session. \param identity
  /// hashes of the study; those of `inputs` and of the build are added. \throws UserError if the folder cannot be used,
  /// or if its journal belongs to another study.
  StudySession(const StudyJobOptions& options, const StudyDestination& destination, std::vector<NamedHash> identity,
               const config::InputFiles& inputs);

  [[nodiscard]] const StudyDirectory& directory() const { return directory_; }
  [[nodiscard]] Manifest& manifest() { return manifest_; }
  [[nodiscard]] study::Journal& journal() { return journal_; }

  /// Tells the user of damaged lines in the journal. \throws UserError if it has a trial that the study does not have.
  void check_journal(const study::Study& study) const;
  /// Tells the user of damaged lines, for a search whose trials are not known in advance.
  void check_journal_of_search() const;
  /// Collective: the first rank's folder, into which all ranks write the runs that they keep. \throws UserError if this
  /// rank does not see it.
  [[nodiscard]] std::filesystem::path shared_folder() const;
  /// Syncs the journal and notes the time in the manifest. Call it before the files are written.
  /// If `stop` was requested, the manifest gets no time of the end, so readers of the folder call it unfinished.
  void end_work(const std::stop_token& stop = {});
  /// Fills `directory` and `files` of the result. Call it after the files are written.
  void hand_over(StudyJobResult& result);

 private:
  const StudyJobOptions* options_;
  Manifest manifest_;
  std::vector<NamedHash> identity_;
  StudyDirectory directory_;
  study::Journal journal_;
};

/// Replaces the journal in a locked folder in one step. \throws RunError if the disk fails.
void replace_journal(const StudyDirectory& directory, study::StoredTrials trials);

/// \throws WriteError with advice, if the study has a folder.
void advise_resuming_study(const StudyJobOptions& options, const WriteError& error);

/// Passes progress to the caller of a job, if it has asked for it.
void show_progress(const StudyJobOptions& options, const StudyProgress& progress);

/// Adds a line to the result's problems if any of the records is a failure. \param hint follows the number.
void note_failures(const std::vector<study::TrialRecord>& records, std::string_view hint, StudyJobResult& result);

/// Calls a function after each trial.
class TrialCallback final : public study::TrialObserver {
 public:
  using Function = std::function<void(const study::TrialRecord& record, double share)>;

  explicit TrialCallback(Function function) : function_(std::move(function)) {}
  void trial_finished(const study::TrialRecord& record, double share) override { function_(record, share); }

 private:
  Function function_;
};

/// Shows the progress "run 3 of 40". \param options must outlive the result. \param ended by an earlier process.
[[nodiscard]] TrialCallback run_counter(const StudyJobOptions& options, std::uint64_t total, std::uint64_t ended);

}  // namespace stakemine::report
