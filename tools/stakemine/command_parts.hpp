// SPDX-License-Identifier: Apache-2.0
/// Functions that several subcommands use.
#pragma once

#include "stakemine/commands.hpp"
#include "stakemine/config/document.hpp"
#include "stakemine/config/input_files.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/report/study_job.hpp"
#include "stakemine/status_line.hpp"

#include "engine/signals.hpp"

#include <cstdint>
#include <cstdio>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::tools {

/// The folder of the configs that come with this program (config/shipped_configs.hpp).
[[nodiscard]] std::string shipped_folder();

[[nodiscard]] std::vector<config::Override> parse_overrides(const std::vector<std::string>& sets,
                                                            std::optional<std::uint64_t> seed = {},
                                                            std::optional<std::uint64_t> rounds = {});

/// Reads a config with the options --set, --seed and --rounds.
[[nodiscard]] experiment::ExperimentConfig read_network(const std::string& file, const std::vector<std::string>& sets,
                                                        std::optional<std::uint64_t> seed,
                                                        std::optional<std::uint64_t> rounds = {});

/// Parses a whole number from 0 to `most` in decimal notation, such as 10 or 1e6. \throws UserError that names the
/// option.
[[nodiscard]] std::uint64_t parse_count(std::string_view text, std::string_view option, std::uint64_t most);

/// Parses a list such as "10,100,1e6" of whole numbers from `least` to `most`. Removes duplicates and keeps the order.
/// \throws UserError that names the option.
[[nodiscard]] std::vector<std::uint64_t> parse_counts(std::string_view text, std::string_view option,
                                                      std::uint64_t least, std::uint64_t most);

/// Prints the error that ends a command. Allocates no memory for std::bad_alloc.
void print_error(const std::exception& error);
/// From now on, a lack of memory or threads ends the program with one line, even where no exception can be caught.
void explain_termination_at_limits();
[[nodiscard]] int exit_status_of(const std::exception& error);

/// Parses seconds or a duration with a unit, such as "2 min". \throws UserError that names the option.
[[nodiscard]] double parse_seconds(const std::string& text, std::string_view option, double least_s);

/// Parses a test accuracy, such as 0.93 or 93%. \throws UserError
[[nodiscard]] double parse_target(const std::string& text);

/// The stream that gets the result of a study in words.
[[nodiscard]] inline std::FILE* stream_of_results(const StudyArguments& arguments) {
  return arguments.json ? stderr : stdout;
}
/// Prints the JSON of a sweep or of `scale`, if the arguments ask for it.
void print_study_json(const StudyArguments& arguments, const report::StudyJobResult& result);

/// Connects the job of a study (report/study_job.hpp) with the terminal: its options, its messages and Ctrl-C.
class StudyTerminal {
 public:
  /// \throws UserError if the arguments contradict each other.
  explicit StudyTerminal(const StudyArguments& arguments);
  StudyTerminal(const StudyTerminal&) = delete;
  StudyTerminal& operator=(const StudyTerminal&) = delete;

  /// The job must not outlive this object.
  [[nodiscard]] const report::StudyJobOptions& options() const { return options_; }
  /// Runs the job until it ends or the user presses Ctrl-C, and returns its result.
  template <class Job>
  [[nodiscard]] auto run(Job& job) {
    if (!handler_ && !stop_) handler_.emplace(interrupt_);
    const StatusLine::Timer timer{status_};
    return job.run(stop_.value_or(interrupt_.get_token()));
  }

 private:
  void show(const report::StudyProgress& progress);

  report::ProgressStyle style_;
  StatusLine status_;
  report::StudyJobOptions options_;
  std::optional<std::stop_token> stop_;
  std::stop_source interrupt_;
  std::optional<engine::InterruptHandler> handler_;
};

/// Prints the last lines of a study: the paths of this table and of the page.
void print_files_of_study(const std::filesystem::path& folder, const char* table);

/// Prints the problems of a study, and how to continue it if it was interrupted. \return the exit status.
[[nodiscard]] int end_study(const report::StudyJobResult& result);
/// The same with another line for an interrupted study.
[[nodiscard]] int end_study(const report::StudyJobResult& result, const std::string& if_interrupted);

/// The options that continue the work in a folder, for the user to paste.
[[nodiscard]] std::string resume_options(const std::filesystem::path& directory);
/// The message for an interrupted study, which says how to continue it.
[[nodiscard]] std::string resume_hint(const std::filesystem::path& directory);

}  // namespace stakemine::tools
