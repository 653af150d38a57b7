// SPDX-License-Identifier: Apache-2.0
#include "stakemine/terminal.hpp"

#include "stakemine/early_warnings.hpp"

#include "core/printable.hpp"
#include "report/text/progress.hpp"
#include "report/text/table.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <new>
#include <optional>
#include <sstream>
#include <streambuf>
#include <string>
#include <thread>
#include <utility>

#include <fmt/core.h>
#include <sys/ioctl.h>
#include <unistd.h>

namespace stakemine::tools {
namespace {

bool write_unfiltered(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(descriptor, text.data(), text.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

// If mpirun 5 has read only a part of a line, it joins that part to the next text of either stream. So results are
// written in whole lines, and only when it has read all earlier messages.
void let_mpirun_read_errors() {
  constexpr int kMaxWaits = 2000;
  static const bool kIsRank = std::getenv("OMPI_COMM_WORLD_RANK") != nullptr && ::isatty(STDOUT_FILENO) == 1;
  static int waits = 0;  // They are limited for the whole process, in case nobody reads.
  for (int unread = 0; kIsRank && waits < kMaxWaits; ++waits) {
    if (::ioctl(STDERR_FILENO, FIONREAD, &unread) != 0 || unread == 0) return;
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
}

// A standard stream of C, and the buffer of the same stream in C++. The lock of the C stream guards the filter.
class FilteredStream final : public std::streambuf {
 public:
  // \param buffering as in setvbuf(3).
  FilteredStream(int descriptor, int buffering)
      : descriptor_(descriptor),
        file_(::fopencookie(this, "w", {.read = nullptr, .write = write_text, .seek = nullptr, .close = nullptr})) {
    if (file_ == nullptr) throw std::bad_alloc{};
    file_->_fileno = descriptor;  // Libraries such as MPI ask fileno(3) where their own messages go.
    (void)std::setvbuf(file_, nullptr, buffering, BUFSIZ);
  }

  [[nodiscard]] std::FILE* file() const { return file_; }
  [[nodiscard]] int error() const { return error_; }
  void stop_filtering() {
    (void)std::fflush(file_);
    is_filtering_ = false;
  }

 protected:
  int_type overflow(int_type character) override {
    if (traits_type::eq_int_type(character, traits_type::eof())) return traits_type::not_eof(character);
    return std::fputc(character, file_);
  }
  std::streamsize xsputn(const char* text, std::streamsize count) override {
    return static_cast<std::streamsize>(std::fwrite(text, 1, static_cast<std::size_t>(count), file_));
  }
  int sync() override { return std::fflush(file_); }

 private:
  // Returns 0 after an error, as fopencookie(3) demands.
  static ssize_t write_text(void* stream, const char* text, std::size_t size) {
    auto& self = *static_cast<FilteredStream*>(stream);
    if (self.pass_on({text, size}) || errno == EPIPE) return static_cast<ssize_t>(size);
    self.error_ = errno;
    return 0;
  }

  bool pass_on(std::string_view text) {
    if (descriptor_ == STDOUT_FILENO) let_mpirun_read_errors();
    if (!is_filtering_) return write_unfiltered(descriptor_, text);
    for (std::array<char, BUFSIZ + 1> safe{}; !text.empty();) {
      const std::string_view piece = text.substr(0, BUFSIZ);
      if (!write_unfiltered(descriptor_, {safe.data(), filter_.apply(piece, safe)})) return false;
      text.remove_prefix(piece.size());
    }
    return true;
  }

  int descriptor_;
  std::FILE* file_;
  ControlFilter filter_;
  bool is_filtering_ = true;
  int error_ = 0;
};

// The streams are never destroyed, because they are flushed after the destructors of static objects have run.
FilteredStream& filtered_output() {
  static auto* const stream = new FilteredStream{STDOUT_FILENO, ::isatty(STDOUT_FILENO) == 1 ? _IOLBF : _IOFBF};
  return *stream;
}

FilteredStream& filtered_errors() {
  static auto* const stream = new FilteredStream{STDERR_FILENO, _IONBF};
  return *stream;
}

std::optional<std::string>& held_notes() {
  static std::optional<std::string> lines;
  return lines;
}

bool& drops_notes() {
  static bool drops = false;
  return drops;
}

}  // namespace

// The C library of GNU lets a program assign to its standard streams.
void filter_standard_streams() {
  stdout = filtered_output().file();
  stderr = filtered_errors().file();
  std::cout.rdbuf(&filtered_output());
  std::cerr.rdbuf(&filtered_errors());
  std::clog.rdbuf(&filtered_errors());
}

void fit_results_to_terminal() {
  constexpr long kNarrowest = 40, kWidest = 1000;
  const char* const variable = std::getenv("COLUMNS");
  long columns = variable == nullptr ? 0 : std::strtol(variable, nullptr, 10);
  if (winsize size{}; columns <= 0 && ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0) columns = size.ws_col;
  if (columns > 0) report::terminal_width() = static_cast<std::size_t>(std::clamp(columns, kNarrowest, kWidest));
}

void print_report_line(const std::filesystem::path& folder, std::FILE* stream) {
  (void)std::fflush(stdout);
  (void)std::fputs(report::path_line("report", (folder / "report.html").string()).c_str(), stream);
}

void print_page(const std::filesystem::path& page) {
  std::cout << (::isatty(STDOUT_FILENO) == 1 ? report::path_line("report", page.string())
                                             : printable(page.string()) + '\n');
}

void print_result(std::string_view text, std::FILE* stream) {
  WarningsOnce::see_result(text);
  const int descriptor = ::fileno(stream);
  // mpirun gives its ranks a terminal as standard output, even if its own goes to a file.
  const bool has_colour = report::ProgressStyle::detect(descriptor).color && ::isatty(STDERR_FILENO) == 1;
  const auto set_style = [&](const char* escape) {
    if (!has_colour) return;
    (void)std::fflush(stream);
    (void)write_unfiltered(descriptor, escape);
  };
  while (!text.empty()) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    constexpr std::string_view kWarning = "warning:";
    const bool is_warning = line.starts_with(kWarning);
    std::size_t styled = is_warning ? kWarning.size() : line.size() - 1;
    if (line.front() == ' ') styled = 0;
    if (styled > 0) set_style(is_warning ? "\x1b[1;33m" : "\x1b[1m");
    (void)std::fwrite(line.data(), 1, styled, stream);
    if (styled > 0) set_style("\x1b[0m");
    (void)std::fwrite(line.data() + styled, 1, line.size() - styled, stream);
    text.remove_prefix(line.size());
  }
  (void)std::fflush(stream);
}

void drop_notes() {
  drops_notes() = true;
}

void print_note(std::string_view line) {
  if (drops_notes()) return;
  if (held_notes()) {
    *held_notes() += printable(line) + '\n';
    return;
  }
  const bool may_have_status_line =
      report::ProgressStyle::detect(STDERR_FILENO).form == report::ProgressStyle::Form::bar;
  if (may_have_status_line) (void)write_unfiltered(STDERR_FILENO, "\r\x1b[K");
  (void)std::fputs((printable(line) + '\n').c_str(), stderr);
}

HeldNotes::HeldNotes() {
  held_notes().emplace();
}

HeldNotes::~HeldNotes() {
  (void)std::fputs(held_notes()->c_str(), stderr);
  held_notes().reset();
}

void print_json(const std::function<void(std::ostream&)>& write) {
  std::ostringstream out;
  write(out);
  const std::string text = std::move(out).str();
  std::string escaped;
  DirectionFilter directions;
  for (const char character : text) {
    const auto byte = static_cast<unsigned char>(character);
    if (directions.apply(character) != character) {  // the last of the three bytes of U+20xx
      const unsigned middle = static_cast<unsigned char>(escaped.back());
      escaped.replace(escaped.size() - 2, 2, fmt::format("\\u20{:02x}", (middle & 3U) << 6U | (byte & 0x3FU)));
      continue;
    }
    const bool is_high_control = byte >= 0x80 && byte <= 0x9F && escaped.ends_with('\xC2');
    if (is_high_control) escaped.pop_back();
    escaped += is_high_control || byte == 0x7F ? fmt::format("\\u{:04x}", byte) : std::string{character};
  }
  std::cout << escaped;
}

std::ostream& data_output() {
  if (::isatty(STDOUT_FILENO) != 1) filtered_output().stop_filtering();
  return std::cout;
}

int output_error() {
  return filtered_output().error();
}

}  // namespace stakemine::tools
