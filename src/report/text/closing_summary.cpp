// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/closing_summary.hpp"

#include "stakemine/report/wording.hpp"

#include "core/printable.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/run_topics.hpp"
#include "report/text/labelled_lines.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::RunResult;
using experiment::Summary;

constexpr std::size_t kLabelWidth = 13;
constexpr std::size_t kLineWidth = 100;

// Whether the text begins with a unit, and the text before it ends with a number.
bool is_number_with_unit(std::string_view before, std::string_view after) {
  constexpr std::array<std::string_view, 20> kUnits{"%",  "ns",    "µs",     "ms",     "s",      "min",   "h",
                                                    "d",  "B",     "kB",     "MB",     "GB",     "TB",    "PB",
                                                    "EB", "bytes", "kbit/s", "Mbit/s", "Gbit/s", "points"};
  const std::string_view word = after.substr(0, after.find_first_of(" ,.;:)]`'"));
  return !before.empty() && before.back() >= '0' && before.back() <= '9' && std::ranges::count(kUnits, word) > 0;
}

// Whether the space is within a duration such as "6 min 27 s".
bool is_within_duration(std::string_view before, std::string_view after) {
  const std::size_t number = after.find(' ');
  if (number == std::string_view::npos) return false;
  return (before.ends_with(" min") || before.ends_with(" h") || before.ends_with(" d")) &&
         is_number_with_unit(after.substr(0, number), after.substr(number + 1));
}

// The first space at which a line may end. An option stays with its value, so that it can be copied, a number with its
// unit and its margin, and a short name in backticks whole.
std::size_t first_break(std::string_view text) {
  constexpr std::size_t kLongestName = 50;
  std::size_t end = text.find(' ');
  for (; end != std::string_view::npos; end = text.find(' ', end + 1)) {
    const std::string_view before = text.substr(0, end), after = text.substr(end + 1);
    const bool is_in_name = text.starts_with('`') && text.find('`', 1) > end && text.find('`', 1) <= kLongestName;
    const bool is_joined = before.ends_with("--set") || before.ends_with(" ±") || before.ends_with("(±") ||
                           after.starts_with("± ") || is_number_with_unit(before, after) || is_within_duration(before, after);
    if (!is_in_name && !is_joined) break;
  }
  return end;
}

// Builds lines of the form "  label    text". Long text is wrapped between words and indented to the column of the
// text.
class Lines {
 public:
  explicit Lines(std::size_t width = kLineWidth + 3) : width_(width) {}

  void add(std::string_view label, const std::string& words) {
    text_ += fmt::format("  {:<{}}", label, kLabelWidth);
    add_wrapped(words, kLabelWidth + 2);
  }
  void paragraph(const std::string& words, std::size_t indent = 0) {
    text_.append(indent, ' ');
    add_wrapped(words, indent);
  }
  void title(std::string_view text) {
    text_ += printable(text);
    text_ += '\n';
  }

  [[nodiscard]] std::string take() { return std::move(text_); }

 private:
  void add_wrapped(const std::string& words, std::size_t indent) {
    const std::string safe = printable(words);
    std::string_view text = safe;
    std::size_t column = indent;
    while (!text.empty()) {
      const std::size_t end = first_break(text);
      const std::string_view word = text.substr(0, end);
      if (column > indent && column + word.size() >= width_) {
        text_ += '\n';
        text_.append(indent, ' ');
        column = indent;
      } else if (column > indent) {
        text_ += ' ';
        ++column;
      }
      text_ += word;
      column += word.size();
      text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    }
    text_ += '\n';
  }

  std::size_t width_;  // a line has at most so many bytes
  std::string text_;
};

}  // namespace

std::string dead_end(const Summary& summary) {
  if (summary.failure.empty()) return {};
  return fmt::format("ended after {} of {} rounds: {}", format_count(summary.rounds),
                     format_count(summary.rounds_configured), summary.failure);
}

std::string terminal_text(const Answer& answer) {
  Lines lines;
  lines.paragraph(answer.text);
  if (!answer.basis.empty()) {
    lines.title("");
    lines.paragraph(answer.basis);
  }
  return lines.take() + '\n';
}

std::string wrapped_text(const std::string& text) {
  Lines lines;
  lines.paragraph(text);
  return lines.take();
}

std::string narrow_lines(const std::string& text, std::size_t indent) {
  Lines lines{kLineWidth};
  if (!text.empty()) lines.paragraph(text, indent);
  return lines.take();
}

std::string closing_summary(const RunResult& result, const std::filesystem::path& run_directory, Verbosity verbosity) {
  const Summary& summary = result.summary;
  const Findings findings = findings_of(result);
  // Findings depend on config and seed alone, so they do not have the real time.
  const std::string real_time =
      fmt::format("; took {} on {}", format_duration(summary.wall_time_s), plural(summary.threads, "thread"));
  Lines lines;
  if (!summary.description.empty()) lines.paragraph(summary.description);
  std::string_view last_topic;
  for (const auto& [topic, rank, clause] : findings.all()) {
    if (rank != FindingRank::line && (rank != FindingRank::detail || verbosity == Verbosity::brief)) continue;
    lines.add(topic == last_topic ? std::string{} : topic, clause.text + (topic == kRoundsTopic ? real_time : ""));
    last_topic = topic;
  }
  lines.add("digest", fmt::format("{}, seed {}", summary.digest, summary.seed));
  if (!run_directory.empty()) lines.add("report", (run_directory / "report.html").string());
  return terminal_text(findings.answer()) + lines.take();
}

std::string closing_summary(const RunResult& result, const std::filesystem::path& run_directory) {
  return closing_summary(result, run_directory, Verbosity::verbose);
}

}  // namespace stakemine::report
