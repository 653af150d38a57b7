// SPDX-License-Identifier: Apache-2.0
#include "stakemine/early_warnings.hpp"

#include "stakemine/terminal.hpp"

#include "core/input_warnings.hpp"
#include "input/text/cell_text.hpp"

#include <chrono>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include <sys/stat.h>
#include <unistd.h>

namespace stakemine::tools {
namespace {

struct WaitingWarnings {
  std::mutex mutex;
  std::optional<std::chrono::steady_clock::time_point> since;  // absent: no warning waits
  std::vector<std::string> lines;

  void print() {
    since.reset();
    for (const std::string& line : std::exchange(lines, {})) print_note(line);
  }
};

WaitingWarnings& waiting_warnings() {
  static WaitingWarnings waiting;
  return waiting;
}

constexpr std::string_view kWarningMark = "warning: ";

}  // namespace

bool has_one_output() {
  struct ::stat output {
  }, errors{};
  return ::fstat(STDOUT_FILENO, &output) == 0 && ::fstat(STDERR_FILENO, &errors) == 0 &&
         output.st_dev == errors.st_dev && output.st_ino == errors.st_ino;
}

void print_input_line(const std::string& line) {
  WaitingWarnings& waiting = waiting_warnings();
  const std::scoped_lock lock{waiting.mutex};
  if (waiting.since && line.starts_with(kWarningMark) && InputWarnings::current() != nullptr) {
    waiting.lines.push_back(line);
  } else {
    print_note(line);
  }
}

WarningsOnce::WarningsOnce() {
  const std::scoped_lock lock{waiting_warnings().mutex};
  if (has_one_output()) waiting_warnings().since = std::chrono::steady_clock::now();
}

WarningsOnce::~WarningsOnce() {
  const std::scoped_lock lock{waiting_warnings().mutex};
  waiting_warnings().print();
}

// A result may wrap its lines, and it names files without their folders.
void WarningsOnce::see_result(std::string_view text) {
  const std::string letters = config::name_key(text);
  const std::scoped_lock lock{waiting_warnings().mutex};
  std::erase_if(waiting_warnings().lines, [&](const std::string& line) {
    return letters.find(config::name_key(line.substr(line.find(": ", kWarningMark.size())))) != std::string::npos;
  });
}

void WarningsOnce::print_if_late() {
  constexpr std::chrono::seconds kLongestWait{5};
  WaitingWarnings& waiting = waiting_warnings();
  const std::scoped_lock lock{waiting.mutex};
  if (waiting.since && std::chrono::steady_clock::now() - *waiting.since > kLongestWait) waiting.print();
}

}  // namespace stakemine::tools
