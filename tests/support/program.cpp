// SPDX-License-Identifier: Apache-2.0
#include "support/program.hpp"

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

extern char** environ;

namespace stakemine::test {

std::vector<std::string> Outcome::error_lines() const {
  std::vector<std::string> lines;
  std::istringstream in{err};
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

// Its standard files.
struct RunningProgram::Files {
  ScratchFolder folder;
  std::string in, out, err;
};

RunningProgram::RunningProgram(const std::vector<std::string>& arguments, const std::string& input,
                               const std::string& program)
    : files_(std::make_unique<Files>()) {
  files_->in = files_->folder.write("in", input);
  files_->out = (files_->folder / "out").string();
  files_->err = (files_->folder / "err").string();
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, files_->in.c_str(), O_RDONLY, 0);
  posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, files_->out.c_str(), O_WRONLY | O_CREAT, 0600);
  posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, files_->err.c_str(), O_WRONLY | O_CREAT, 0600);
  std::vector<std::string> words{program};
  words.insert(words.end(), arguments.begin(), arguments.end());
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  // These tests search for phrases, so the lines must break alike in every terminal. The first of two equal names counts.
  std::string columns = "COLUMNS=100";
  std::vector<char*> variables{columns.data()};
  for (char** variable = environ; *variable != nullptr; ++variable) variables.push_back(*variable);
  variables.push_back(nullptr);
  if (posix_spawn(&process_, program.c_str(), &actions, nullptr, argv.data(), variables.data()) != 0) {
    ADD_FAILURE() << "could not start " << program;
    process_ = 0;
  }
  posix_spawn_file_actions_destroy(&actions);
}

RunningProgram::~RunningProgram() {
  if (process_ == 0) return;
  send(SIGKILL);
  waitpid(process_, nullptr, 0);
}

std::optional<RunningProgram::Holdings> RunningProgram::holdings() const {
  const std::filesystem::path proc = "/proc/" + std::to_string(process_);
  Holdings found;
  std::ifstream status{proc / "status"};
  for (std::string word; status >> word;)
    if (word == "VmRSS:") status >> found.resident_kb;
  std::error_code error;
  for (std::filesystem::directory_iterator entry{proc / "fd", error}, end; !error && entry != end;
       entry.increment(error))
    ++found.open_files;
  if (error || found.resident_kb == 0) return std::nullopt;
  return found;
}

void RunningProgram::send(int signal) const {
  if (process_ != 0) kill(process_, signal);
}

bool RunningProgram::ends_within(std::chrono::milliseconds limit) const {
  if (process_ == 0) return true;
  const int descriptor = static_cast<int>(syscall(SYS_pidfd_open, process_, 0));
  pollfd end{descriptor, POLLIN, 0};
  const bool has_ended = poll(&end, 1, static_cast<int>(limit.count())) > 0;
  close(descriptor);
  return has_ended;
}

Outcome RunningProgram::wait() {
  Outcome outcome;
  if (process_ == 0) return outcome;
  int status = 0;
  rusage usage{};
  wait4(process_, &status, 0, &usage);
  process_ = 0;
  outcome.peak_memory_kb = usage.ru_maxrss;
  outcome.status = WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
  outcome.out = read_file(files_->out);
  outcome.err = read_file(files_->err);
  return outcome;
}

Outcome run_program(const std::vector<std::string>& arguments, const std::string& input) {
  return RunningProgram{arguments, input}.wait();
}

Outcome run_until(const Step& step, int signal, const std::vector<std::string>& arguments) {
  // The address sanitizer must accept a library that is loaded before it and replaces operator new.
  std::vector<std::string> words{
      "LD_PRELOAD=" STAKEMINE_FAULTY_DISK,       "ASAN_OPTIONS=verify_asan_link_order=0:alloc_dealloc_mismatch=0",
      "FAULTY_DISK=" + step.path.string(),       "FAULTY_CALL=" + step.call,
      "FAULTY_SIGNAL=" + std::to_string(signal), STAKEMINE_PROGRAM};
  words.insert(words.end(), arguments.begin(), arguments.end());
  return RunningProgram{words, "", "/usr/bin/env"}.wait();
}

Outcome run_at_most(int limit_ms, const std::vector<std::string>& arguments) {
  RunningProgram program{arguments};
  if (limit_ms > 0 && !program.ends_within(std::chrono::milliseconds{limit_ms})) program.send(SIGKILL);
  return program.wait();
}

std::string read_file(const std::filesystem::path& path) {
  std::ifstream in{path, std::ios::binary};
  EXPECT_TRUE(in) << path;
  std::ostringstream text;
  text << in.rdbuf();
  return std::move(text).str();
}

ScratchFolder::ScratchFolder() {
  std::string pattern = (std::filesystem::temp_directory_path() / "stakemine_test_XXXXXX").string();
  EXPECT_NE(mkdtemp(pattern.data()), nullptr);
  path_ = std::filesystem::canonical(pattern);  // support/faulty_disk.cpp compares paths as text
}

ScratchFolder::~ScratchFolder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

std::string ScratchFolder::write(const std::string& name, const std::string& content) const {
  std::ofstream{path_ / name, std::ios::binary} << content;
  return (path_ / name).string();
}

}  // namespace stakemine::test
