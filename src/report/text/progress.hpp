// SPDX-License-Identifier: Apache-2.0
/// Shows the progress of a run: a bar on a terminal; elsewhere a line after each tenth of the work, but at most one
/// line per second.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace stakemine::report {

struct ProgressStyle {
  enum class Form { bar, lines, silent };
  Form form = Form::lines;
  bool color = false;
  std::uint32_t width = 80;  ///< columns

  /// Chooses the style for a file descriptor: a bar on a terminal that can move its cursor (TERM is not "dumb"), in
  /// colour unless NO_COLOR is set (no-color.org), as wide as the terminal; lines otherwise.
  [[nodiscard]] static ProgressStyle detect(int file_descriptor);
};

/// Writes progress to a file descriptor at most ten times per second. It never delays a run: an update is dropped if it
/// comes too early or if the reader of the file descriptor is too slow. A call that writes nothing costs one clock
/// reading. Not thread-safe.
class Progress {
 public:
  using Clock = std::function<std::chrono::steady_clock::time_point()>;

  /// \param rounds number of rounds of the run. \param clock replaceable for tests.
  Progress(int file_descriptor, ProgressStyle style, std::uint64_t rounds,
           Clock clock = std::chrono::steady_clock::now);

  void round(const experiment::RoundRecord& record);
  /// The next rounds are those of run `number` of `total` for comparison. The first one starts the bar again.
  void begin_comparison(const std::string& what, std::uint64_t number, std::uint64_t total);
  /// Shows progress that is not counted in rounds. \param share finished part of the work, in [0, 1]. \param what a
  /// short description of the last step.
  void step(double share, std::string_view what);
  /// Shows work whose amount is not known: one line that changes on a terminal, elsewhere a line every five seconds.
  void note(std::string_view what);
  /// Call it several times a second. If a terminal has shown nothing new for a second, this says what is going on, and
  /// for how long the work has lasted.
  void tick();
  /// Sets the share that was finished before this process began, if it resumes earlier work.
  void begin_at(double share);

  /// Removes the bar, so that later output begins on an empty line.
  void finish();

 private:
  /// Shows `text(elapsed_s)` if an update is due.
  void update(double share, const std::function<std::string(double elapsed_s)>& text);
  [[nodiscard]] std::string status(const experiment::RoundRecord& record, double elapsed_s) const;
  [[nodiscard]] std::string bar(double share, const std::string& text) const;
  /// Writes `text` if that does not block. \return whether it was written.
  [[nodiscard]] bool offer(const std::string& text) const;

  int file_descriptor_;
  ProgressStyle style_;
  std::uint64_t rounds_;  ///< of each run
  struct Part {
    std::string name = {};                        ///< of the current run; empty for the main one
    std::uint64_t rounds_before = 0, rounds = 0;  ///< of earlier runs, and of all together
  } part_;
  Clock clock_;
  std::chrono::steady_clock::time_point begin_;
  std::chrono::steady_clock::time_point next_;
  std::uint64_t next_tenth_ = 1;
  double begin_share_ = 0;
  bool bar_shown_ = false;
  /// The last report of the work, even if it was dropped.
  struct Latest {
    std::optional<double> share{};
    std::uint64_t round = 0;
    std::string what{};
  } latest_;
};

}  // namespace stakemine::report
