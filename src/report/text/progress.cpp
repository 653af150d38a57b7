// SPDX-License-Identifier: Apache-2.0
#include "report/text/progress.hpp"

#include "core/printable.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <string_view>
#include <utility>

#include <fmt/core.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

namespace stakemine::report {
namespace {

constexpr std::chrono::milliseconds kBetweenUpdates{100}, kBetweenLines{1000}, kBetweenNotes{5000};
constexpr std::chrono::milliseconds kLongestSilence{1000};
constexpr std::uint32_t kNarrowestBar = 8, kWidestBar = 40;
constexpr std::string_view kToLineStart = "\r", kClearToEnd = "\x1b[K", kGreen = "\x1b[32m", kPlain = "\x1b[0m";

bool is_set(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0';
}

std::string time_left(double seconds) {
  return fmt::format(", {} left", seconds < 1 ? "under 1 s" : format_duration(seconds));
}

// Replaces the terminal's current line by as much of the text as fits.
std::string one_line(std::string_view text, std::uint32_t width) {
  return fmt::format("{}{}{}", kToLineStart, text.substr(0, width > 1 ? width - 1 : 0), kClearToEnd);
}

}  // namespace

ProgressStyle ProgressStyle::detect(int file_descriptor) {
  ProgressStyle style;
  const char* terminal = std::getenv("TERM");
  if (::isatty(file_descriptor) == 0 || terminal == nullptr || std::string_view{terminal} == "dumb") return style;
  style.form = Form::bar;
  style.color = !is_set("NO_COLOR");
  winsize size{};
  if (::ioctl(file_descriptor, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) style.width = size.ws_col;
  return style;
}

Progress::Progress(int file_descriptor, ProgressStyle style, std::uint64_t rounds, Clock clock)
    : file_descriptor_(file_descriptor),
      style_(style),
      rounds_(rounds),
      part_({.rounds = rounds}),
      clock_(std::move(clock)),
      begin_(clock_()),
      next_(style_.form == ProgressStyle::Form::lines ? begin_ + kBetweenLines : begin_) {}

void Progress::round(const experiment::RoundRecord& record) {
  if (rounds_ == 0) return;
  latest_.round = record.round;
  update(static_cast<double>(part_.rounds_before + record.round) / static_cast<double>(part_.rounds),
         [&](double elapsed_s) { return status(record, elapsed_s); });
}

void Progress::begin_comparison(const std::string& what, std::uint64_t number, std::uint64_t total) {
  part_ = {.name = fmt::format("comparison {} of {} ({})", number, total, what),
           .rounds_before = (number - 1) * rounds_,
           .rounds = total * rounds_};
  latest_.round = 0;
  if (number == 1) {
    begin_ = clock_();
    begin_at(0);
  }
  if (rounds_ > 0)
    update(static_cast<double>(part_.rounds_before) / static_cast<double>(part_.rounds),
           [&](double) { return part_.name; });
}

void Progress::step(double share, std::string_view what) {
  latest_.what = what;
  update(share, [&](double elapsed_s) {
    std::string text = fmt::format("{}, {}", format_percent(share), what);
    if (share > begin_share_ && share < 1) text += time_left(elapsed_s * (1 - share) / (share - begin_share_));
    return text;
  });
}

void Progress::note(std::string_view what) {
  if (style_.form == ProgressStyle::Form::silent) return;
  latest_.share.reset();
  latest_.what = what;
  const auto now = clock_();
  if (now < next_) return;
  const std::string text = fmt::format("{}, {} so far", printable(what),
                                       format_duration(std::chrono::duration<double>{now - begin_}.count()));
  if (style_.form == ProgressStyle::Form::lines) {
    next_ = now + kBetweenNotes;
    (void)offer(text + '\n');
    return;
  }
  next_ = now + kBetweenUpdates;
  if (offer(one_line(text, style_.width))) bar_shown_ = true;
}

// It gives no time that is left, because the work has measured nothing new.
void Progress::tick() {
  const auto now = clock_();
  if (style_.form != ProgressStyle::Form::bar || now < next_ + kLongestSilence) return;
  std::string what = latest_.what;
  if (what.empty() && rounds_ == 0) {
    what = "working on the first run";
  } else if (what.empty()) {
    const std::string round = latest_.round == 0        ? "starting, and running the first round"
                              : latest_.round < rounds_ ? fmt::format("running round {}/{}", latest_.round + 1, rounds_)
                                                        : "finishing";
    what = part_.name.empty() ? round : part_.name + ", " + round;
  }
  const std::string text =
      fmt::format("{} s so far, {}", std::chrono::floor<std::chrono::seconds>(now - begin_).count(), printable(what));
  if (offer(latest_.share ? bar(*latest_.share, text) : one_line(text, style_.width))) bar_shown_ = true;
}

void Progress::begin_at(double share) {
  begin_share_ = share;
  next_tenth_ = static_cast<std::uint64_t>(share * 10) + 1;
}

void Progress::update(double share, const std::function<std::string(double)>& text_of) {
  if (style_.form == ProgressStyle::Form::silent) return;
  latest_.share = share;
  const auto tenth = static_cast<std::uint64_t>(share * 10);
  if (style_.form == ProgressStyle::Form::lines && tenth < next_tenth_) return;
  const auto now = clock_();
  if (now < next_) return;

  const std::string text = printable(text_of(std::chrono::duration<double>{now - begin_}.count()));
  if (style_.form == ProgressStyle::Form::lines) {
    next_ = now + kBetweenLines;
    if (offer(text + '\n')) next_tenth_ = tenth + 1;
    return;
  }
  next_ = now + kBetweenUpdates;
  if (offer(bar(share, text))) bar_shown_ = true;
}

void Progress::finish() {
  if (bar_shown_ && offer(fmt::format("{}{}", kToLineStart, kClearToEnd))) bar_shown_ = false;
}

std::string Progress::status(const experiment::RoundRecord& record, double elapsed_s) const {
  std::string text = fmt::format("{}{}round {}/{}", part_.name, part_.name.empty() ? "" : ", ", record.round, rounds_);
  if (const auto auc = record["test_auc"]) {
    text += ", AUC " + format_significant(*auc);
  } else if (const auto accuracy = record["test_accuracy"]) {
    text += ", accuracy " + format_percent(*accuracy);
  } else if (const auto loss = record["train_loss"]) {
    text += ", loss " + format_significant(*loss);
  }
  const std::uint64_t finished = part_.rounds_before + record.round;
  if (finished < part_.rounds && finished > 0)
    text += time_left(elapsed_s / static_cast<double>(finished) * static_cast<double>(part_.rounds - finished));
  return text;
}

std::string Progress::bar(double share, const std::string& text) const {
  // The last column stays free, since a terminal would wrap the line there.
  const std::uint32_t taken = static_cast<std::uint32_t>(text.size()) + 4;
  const std::uint32_t room = style_.width > taken ? style_.width - taken : 0;
  if (room < kNarrowestBar) return one_line(text, style_.width);
  const std::uint32_t cells = std::min(room, kWidestBar);
  const auto filled = static_cast<std::uint32_t>(std::clamp(share, 0.0, 1.0) * cells);
  return fmt::format("{}[{}{}{}{}] {}{}", kToLineStart, style_.color ? kGreen : "", std::string(filled, '='),
                     style_.color ? kPlain : "", std::string(cells - filled, ' '), text, kClearToEnd);
}

bool Progress::offer(const std::string& text) const {
  pollfd descriptor{file_descriptor_, POLLOUT, 0};
  if (::poll(&descriptor, 1, 0) != 1 || (descriptor.revents & POLLOUT) == 0) return false;
  // A failed write is ignored: progress that cannot be shown must not stop a run.
  return ::write(file_descriptor_, text.data(), text.size()) == static_cast<ssize_t>(text.size());
}

}  // namespace stakemine::report
