// SPDX-License-Identifier: Apache-2.0
/// Runs the stakemine program like a user: with arguments, and with its status and both outputs as the result.
#pragma once

#include <chrono>
#include <csignal>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::test {

struct Outcome {
  int status = -1;
  std::string out, err;
  long peak_memory_kb = 0;  ///< largest resident memory of the process

  [[nodiscard]] std::vector<std::string> error_lines() const;
};

/// \param input standard input of the program.
[[nodiscard]] Outcome run_program(const std::vector<std::string>& arguments, const std::string& input = "");

/// A step of the program's work. Unlike a time, it is the same on a fast and on a slow machine.
struct Step {
  std::string call;            ///< for example "write:3", the third write (support/faulty_disk.cpp)
  std::filesystem::path path;  ///< only calls for files whose path begins with this are counted
};

/// Runs the program and sends it the signal just before the step. The step then waits half a second for the handler.
[[nodiscard]] Outcome run_until(const Step& step, int signal, const std::vector<std::string>& arguments);

/// Runs the program and kills it after `limit_ms`; 0 means no limit. The test must also pass if the program ends
/// earlier.
[[nodiscard]] Outcome run_at_most(int limit_ms, const std::vector<std::string>& arguments);

/// A running program.
class RunningProgram {
 public:
  /// \param program is the path of another build, for a comparison.
  explicit RunningProgram(const std::vector<std::string>& arguments, const std::string& input = "",
                          const std::string& program = STAKEMINE_PROGRAM);
  ~RunningProgram();
  RunningProgram(const RunningProgram&) = delete;
  RunningProgram& operator=(const RunningProgram&) = delete;

  /// Its current memory and number of open files (from /proc); nullopt after its end.
  struct Holdings {
    long resident_kb = 0;
    long open_files = 0;
  };
  [[nodiscard]] std::optional<Holdings> holdings() const;
  void send(int signal) const;
  /// Waits for its end, but no longer than `limit`. Returns whether it has ended.
  [[nodiscard]] bool ends_within(std::chrono::milliseconds limit) const;
  /// Waits for the end of the program. Call it once.
  [[nodiscard]] Outcome wait();

 private:
  struct Files;
  std::unique_ptr<Files> files_;
  int process_ = 0;  ///< 0: none
};

[[nodiscard]] std::string read_file(const std::filesystem::path& path);

/// A new empty folder for a test, which is removed at the end.
class ScratchFolder {
 public:
  ScratchFolder();
  ~ScratchFolder();
  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;

  [[nodiscard]] std::filesystem::path operator/(const std::string& name) const { return path_ / name; }
  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  /// Writes a file into it and returns its path.
  std::string write(const std::string& name, const std::string& content) const;

 private:
  std::filesystem::path path_;
};

}  // namespace stakemine::test
