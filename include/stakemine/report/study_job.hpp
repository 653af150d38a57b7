// SPDX-License-Identifier: Apache-2.0
/// Declares the options and results that the jobs of all studies share. The command line and other languages start a
/// job in the same way. Its constructor checks the input and writes nothing; run() locks the folder, runs the study
/// and writes its files. A job neither prints nor handles signals.
#pragma once

#include "stakemine/report/study_directory.hpp"

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::report {

struct StudyProgress {
  std::string what;             ///< such as "run 3 of 40"; may be empty
  std::optional<double> share;  ///< of the current part of the work, in [0, 1]; absent if its amount is not known
  bool begins_part = false;     ///< `share` is then what an earlier process has finished
  bool tries_designs = false;   ///< the runs of this part have other sizes or settings than the user has written
};

/// The functions may be empty. They are called on any thread, but one at a time.
struct StudyJobOptions {
  /// The study's folder. Empty: a new one below `runs`, named after the config. nullopt: no files are written.
  std::optional<std::filesystem::path> out;
  StudyStart start = StudyStart::fresh;
  std::vector<std::string> command_line = {};  ///< for the manifest
  /// Receives warnings for the user, one line each.
  std::function<void(const std::string& line)> notify = {};
  /// Receives results as soon as they are known, as whole lines for a terminal.
  std::function<void(const std::string& text)> found = {};
  std::function<void(const StudyProgress& progress)> progress = {};
  std::vector<std::string> python_code = {};  ///< for the manifest
};

struct StudyJobResult {
  std::filesystem::path directory;    ///< empty if no folder was written
  FileTexts files;                    ///< the tables and the page, if they are in no folder
  bool is_complete = false;           ///< false if the job was stopped; StudyStart::resume continues it
  std::vector<std::string> problems;  ///< one line for each kind of failure, such as "2 runs failed: see failures.csv"
};

}  // namespace stakemine::report
