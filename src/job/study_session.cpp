// SPDX-License-Identifier: Apache-2.0
#include "job/study_session.hpp"

#include "config/interpreter.hpp"
#include "core/python_code.hpp"
#include "job/failed_write.hpp"
#include "job/same_ranks.hpp"
#include "report/store/output_file.hpp"
#include "report/store/stored_files.hpp"
#include "report/store/stored_summary.hpp"
#include "report/store/written_files.hpp"
#include "report/text/wording.hpp"
#include "study/batch/study_ranks.hpp"

#include <algorithm>
#include <ostream>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

StudyDirectory lock_study_folder(const StudyJobOptions& options, std::string_view name, const Audience& audience) {
  if (!options.out) return StudyDirectory::in_memory();
  if (!options.out->empty()) return {*options.out, options.start, options.notify, audience};
  while (true) {
    try {
      return {numbered_directory("runs", name, options.start), options.start, options.notify, audience};
    } catch (const InUseError&) {  // Another process took this number at the same time.
      if (options.start == StudyStart::resume) throw;
    }
  }
}

StudyDirectory checked_study_folder(const StudyJobOptions& options, const StudyDestination& destination,
                                    const Audience& audience) {
  StudyDirectory directory = lock_study_folder(options, destination.name, audience);
  if (options.out && options.start == StudyStart::replace)
    check_replacement(directory.path(), destination.kind, destination.files);
  if (options.out && options.start == StudyStart::resume) check_same_kind(directory.path(), destination.kind);
  if (options.out) audience.close_folder(directory.path());
  return directory;
}

std::vector<NamedHash> agreed_identity(std::vector<NamedHash> identity, const config::InputFiles& inputs) {
  for (NamedHash& file : inputs.hashes()) identity.push_back(std::move(file));
  if (Ranks& ranks = study::ranks_of_study(); ranks.count() > 1) check_same_ranks(ranks, identity);
  return identity;
}

bool has_runs_of_other_code(const std::filesystem::path& folder, const std::vector<NamedHash>& code) {
  if (code.empty() || !has_journal(folder)) return false;
  return has_other_python_code(study::Journal::read(folder / kJournalName).identity, code);
}

study::Journal open_journal(StudyDirectory& directory, const StudyJobOptions& options,
                            const StudyDestination& destination, std::vector<NamedHash> identity) {
  std::vector<NamedHash> code;
  add_python_code(code, config::python_code_of_job(options.python_code));
  // A study of other code is not extended, but set aside as it is.
  const bool resumes = options.out && options.start == StudyStart::resume;
  const bool starts_again = resumes && has_runs_of_other_code(directory.path(), code);
  if (destination.prepare && !starts_again) destination.prepare(directory, identity);
  identity.insert(identity.end(), code.begin(), code.end());
  return directory.open(std::move(identity));
}

}  // namespace

StudySession::StudySession(const StudyJobOptions& options, const StudyDestination& destination,
                           std::vector<NamedHash> identity, const config::InputFiles& inputs)
    : options_(&options),
      manifest_(begin_manifest(options.command_line)),
      identity_(agreed_identity(std::move(identity), inputs)),
      directory_(checked_study_folder(options, destination, inputs.audience())),
      journal_(open_journal(directory_, options, destination, identity_)) {
  if (study::ranks_of_study().count() > 1) study::copy_journal_from_first_rank(journal_);
  manifest_.python_code = config::python_code_of_job(options.python_code);
  manifest_.inputs = inputs.hashes();
  if (options.notify && !directory_.set_aside().empty()) options.notify(directory_.set_aside());
  if (options.out && destination.kind == FolderKind::plan)  // A resumed plan replaces or removes both of its runs.
    for (const std::filesystem::path& run : kept_run_folders(directory_.path(), destination.kind))
      WrittenFiles{run, options.notify}.copy_edited_files_of_run();
}

void StudySession::check_journal(const study::Study& study) const {
  const std::string damage = describe_damage(directory_.path() / kJournalName, journal_.damaged(), study,
                                             journal_.records(), "to be run again now");
  if (options_->notify && !damage.empty()) options_->notify(damage);
}

void StudySession::check_journal_of_search() const {
  if (const std::uint64_t damaged = journal_.damaged().count; damaged > 0 && options_->notify)
    options_->notify(fmt::format("{}: {} damaged; the search repeats the runs that it lacks",
                                 (directory_.path() / kJournalName).string(), plural(damaged, "line")));
}

std::filesystem::path StudySession::shared_folder() const {
  std::string folder = directory_.path().string();
  study::copy_from_first_rank(folder);
  if (!study::ranks_of_study().is_first() && !has_journal(folder))
    throw UserError(fmt::format(
        R"({}: this rank does not see the folder; name an --out that all machines share, or set "keep_runs" to "none")",
        folder));
  return folder;
}

void StudySession::end_work(const std::stop_token& stop) {
  journal_.sync();
  if (!stop.stop_requested()) manifest_.finished = current_time_utc();
}

void StudySession::hand_over(StudyJobResult& result) {
  result.directory = directory_.path();
  result.files = directory_.take_files();
}

void replace_journal(const StudyDirectory& directory, study::StoredTrials trials) {
  // If the process is killed, the next one removes a file of this name.
  const std::filesystem::path partial = std::string{kJournalName} + ".partial-0";
  directory.remove(partial);
  study::Journal journal = study::Journal::begin(directory.path() / partial, join_hashes(trials.identity));
  for (study::TrialRecord& record : trials.records) journal.append(std::move(record));
  directory.write(kJournalName, [&](std::ostream& out) { out << text_of(directory.path() / partial); });
  directory.remove(partial);
}

void advise_resuming_study(const StudyJobOptions& options, const WriteError& error) {
  if (!options.out) return;
  throw FailedWrite(error, fmt::format("to keep the saved runs, make room, and repeat the command with --resume{}",
                                       options.start == StudyStart::replace ? " and without --force" : ""));
}

void show_progress(const StudyJobOptions& options, const StudyProgress& progress) {
  if (options.progress) options.progress(progress);
}

void note_failures(const std::vector<study::TrialRecord>& records, std::string_view hint, StudyJobResult& result) {
  const auto failures = static_cast<std::uint64_t>(
      std::ranges::count_if(records, [](const study::TrialRecord& record) { return !record.failure.empty(); }));
  if (failures > 0) result.problems.push_back(fmt::format("{} failed{}", plural(failures, "run"), hint));
}

TrialCallback run_counter(const StudyJobOptions& options, std::uint64_t total, std::uint64_t ended) {
  const double before = total > 0 ? static_cast<double>(ended) / static_cast<double>(total) : 0;
  show_progress(options, {.what = "", .share = before, .begins_part = true});
  return TrialCallback{[&options, total, ended](const study::TrialRecord& /*record*/, double share) mutable {
    show_progress(options, {.what = "run " + format_count(++ended) + " of " + format_count(total), .share = share});
  }};
}

}  // namespace stakemine::report
