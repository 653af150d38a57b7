// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"

#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/input/units.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/terminal.hpp"

#include "core/platform/platform.hpp"
#include "core/shell_command.hpp"
#include "engine/thread_limits.hpp"
#include "input/table/csv.hpp"
#include "report/results/study_json.hpp"
#include "report/text/table.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <optional>
#include <utility>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::tools {
namespace {

// Digits are read exactly, since a double has only 53 bits.
std::optional<std::uint64_t> whole_number(std::string_view text) {
  std::uint64_t digits = 0;
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), digits);
  if (error == std::errc{} && stop == text.data() + text.size()) return digits;
  double number = 0;
  if (!config::parse_number(text, number) || !(number >= 0 && number < 0x1p53) || number != std::floor(number))
    return std::nullopt;
  return static_cast<std::uint64_t>(number);
}

bool is_lack_of_threads(const std::exception& error) {
  return engine::is_failed_start_of_worker(error) || dynamic_cast<const engine::OutOfThreads*>(&error) != nullptr;
}

// Prints only once, because a worker of oneTBB may fail too while the program ends. The lock keeps the later thread
// from ending the process before the first has printed.
void print_lack_of_threads() {
  static std::atomic_flag is_printed;
  ::flockfile(stderr);
  if (!is_printed.test_and_set()) std::fprintf(stderr, "stakemine: %s\n", engine::OutOfThreads::kLine);
  ::funlockfile(stderr);
}

}  // namespace

int exit_status_of(const std::exception& error) {
  return dynamic_cast<const UserError*>(&error) != nullptr ? kBadInput : kFailed;
}

void print_error(const std::exception& error) {
  if (const auto* const mistake = dynamic_cast<const UserError*>(&error)) {
    for (const std::string& line : mistake->lines()) print_note(line);
    return;
  }
  if (dynamic_cast<const std::bad_alloc*>(&error) != nullptr) {
    std::fputs("stakemine: out of memory\n", stderr);
  } else if (is_lack_of_threads(error)) {
    print_lack_of_threads();
  } else {
    print_note(std::string{"stakemine: "} + error.what());
  }
}

// std::filesystem allocates in functions that must not throw, and oneTBB starts threads in such functions. Ending there
// is as safe for stored results as a kill.
void explain_termination_at_limits() {
  static const std::terminate_handler usual = std::set_terminate([] {
    const bool lacks_memory = errno == ENOMEM;
    const auto end_with = [](const std::exception& error) {
      ::flockfile(stderr);  // Several threads may fail at once, and only the first shall print.
      print_error(error);
      std::fflush(stderr);
      std::_Exit(kFailed);
    };
    try {
      if (std::current_exception()) throw;
    } catch (const std::exception& error) {
      if (is_lack_of_threads(error)) end_with(error);
    } catch (...) {
    }
    if (lacks_memory) end_with(std::bad_alloc{});
    usual();
  });
}

std::string shipped_folder() {
  return config::shipped_folder(platform::program_file());
}

std::vector<config::Override> parse_overrides(const std::vector<std::string>& sets, std::optional<std::uint64_t> seed,
                                              std::optional<std::uint64_t> rounds) {
  std::vector<config::Override> overrides;
  for (const std::string& text : sets) overrides.push_back(config::Override::parse(text));
  if (seed) overrides.push_back({{"seed"}, *seed});
  if (rounds) overrides.push_back({{"rounds"}, *rounds});
  return overrides;
}

experiment::ExperimentConfig read_network(const std::string& file, const std::vector<std::string>& sets,
                                          std::optional<std::uint64_t> seed, std::optional<std::uint64_t> rounds) {
  return experiment::read_config(file, parse_overrides(sets, seed, rounds));
}

std::uint64_t parse_count(std::string_view text, std::string_view option, std::uint64_t most) {
  const std::optional<std::uint64_t> number = whole_number(text);
  if (!number || *number > most)
    throw UserError(fmt::format("{}: \"{}\" is not legal; expected a whole number from 0 to {}", option, text, most));
  return *number;
}

std::vector<std::uint64_t> parse_counts(std::string_view text, std::string_view option, std::uint64_t least,
                                        std::uint64_t most) {
  std::vector<std::uint64_t> counts;
  while (true) {
    const std::size_t comma = text.find(',');
    const std::string_view word = text.substr(0, comma);
    const std::optional<std::uint64_t> count = whole_number(word);
    if (!count || *count < least || *count > most)
      throw UserError(fmt::format("{}: \"{}\" is not legal; expected whole numbers from {} to {}, such as 10,100,1e6",
                                  option, word, least, most));
    if (std::ranges::find(counts, *count) == counts.end()) counts.push_back(*count);
    if (comma == std::string_view::npos) return counts;
    text.remove_prefix(comma + 1);
  }
}

double parse_seconds(const std::string& text, std::string_view option, double least_s) {
  constexpr double kMost_s = 1e6;
  double number = 0;
  const auto with_unit = config::parse_quantity(text, config::Dimension::duration);
  const double duration_s = config::parse_number(text, number) ? number : with_unit.value_or(std::nan(""));
  if (!(duration_s >= least_s && duration_s <= kMost_s))
    throw UserError(fmt::format("{}: \"{}\" is not legal; expected seconds from {} to 1e6, such as 30 or \"2 min\"",
                                option, text, least_s));
  return duration_s;
}

double parse_target(const std::string& text) {
  if (double number = 0; config::parse_number(text, number)) return number;
  if (const std::optional<double> share = config::parse_quantity(text, config::Dimension::share)) return *share;
  throw UserError(
      fmt::format("--target: \"{}\" is not legal; expected a test accuracy from 0 to 1, such as 0.93 or 93%", text));
}

void print_study_json(const StudyArguments& arguments, const report::StudyJobResult& result) {
  if (arguments.json && arguments.reports)
    print_json([&](std::ostream& out) { report::write_study_json(out, result.directory); });
}

StudyTerminal::StudyTerminal(const StudyArguments& arguments)
    : style_(arguments.quiet ? report::ProgressStyle{.form = report::ProgressStyle::Form::silent}
                             : report::ProgressStyle::detect(STDERR_FILENO)),
      status_(style_, 0),
      stop_(arguments.stop) {
  if (arguments.resume && arguments.force) throw UserError("--resume and --force: expected one of the two");
  if (arguments.reports) options_.out = arguments.out;
  options_.start = arguments.resume  ? report::StudyStart::resume
                   : arguments.force ? report::StudyStart::replace
                                     : report::StudyStart::fresh;
  options_.command_line = arguments.command_line;
  options_.notify = print_note;
  if (arguments.quiet) return;
  options_.progress = [this](const report::StudyProgress& progress) { show(progress); };
  options_.found = [this, results = stream_of_results(arguments)](const std::string& text) {
    status_.update([&](report::Progress& line) {
      line.finish();
      print_result(text, results);
    });
  };
}

void StudyTerminal::show(const report::StudyProgress& progress) {
  status_.update([&](report::Progress& line) {
    if (progress.begins_part) {
      line.finish();
      line = report::Progress{STDERR_FILENO, style_, 0};
      line.begin_at(progress.share.value_or(0));
    }
    if (progress.what.empty()) return;
    if (!progress.share) {
      line.note(progress.what);
    } else {
      line.step(*progress.share, progress.what);
    }
  });
}

void print_files_of_study(const std::filesystem::path& folder, const char* table) {
  std::fputs(('\n' + report::path_line("table", (folder / table).string())).c_str(), stderr);
  print_report_line(folder);
}

int end_study(const report::StudyJobResult& result) {
  return end_study(result, result.directory.empty() ? "" : resume_hint(result.directory));
}

int end_study(const report::StudyJobResult& result, const std::string& if_interrupted) {
  for (const std::string& line : result.problems) print_note(line);
  if (result.is_complete) return result.problems.empty() ? kDone : kFailed;
  std::fputs(if_interrupted.c_str(), stderr);
  return kInterrupted;
}

std::string resume_options(const std::filesystem::path& directory) {
  return shell_command({"--resume", "--out", directory.string()});
}

std::string resume_hint(const std::filesystem::path& directory) {
  return fmt::format("Interrupted. The finished runs are saved; to continue, repeat the command with {}\n",
                     resume_options(directory));
}

}  // namespace stakemine::tools
