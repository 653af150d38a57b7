// SPDX-License-Identifier: Apache-2.0
/// Progress on standard error that also moves while the work reports nothing.
#pragma once

#include "stakemine/early_warnings.hpp"

#include "engine/ticker.hpp"
#include "report/text/progress.hpp"

#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>

#include <unistd.h>

namespace stakemine::tools {

/// A report::Progress that the work and a timer share. Thread-safe.
class StatusLine {
 public:
  /// \param rounds of a run; 0 for other work.
  StatusLine(report::ProgressStyle style, std::uint64_t rounds)
      : style_(style), progress_(STDERR_FILENO, style, rounds) {}

  /// Calls use(progress).
  template <class Use>
  void update(const Use& use) {
    const std::scoped_lock lock{mutex_};
    use(progress_);
  }

  /// While it lives, the line of a terminal moves by itself. Afterwards it is gone.
  class Timer {
   public:
    explicit Timer(StatusLine& line) : line_(line) {
      if (line.style_.form != report::ProgressStyle::Form::bar) return;
      ticker_.emplace(std::chrono::milliseconds{250}, [&line] {
        WarningsOnce::print_if_late();
        line.update([](report::Progress& progress) { progress.tick(); });
      });
    }
    Timer(const Timer&) = delete;
    Timer& operator=(const Timer&) = delete;
    ~Timer() {
      ticker_.reset();
      line_.update([](report::Progress& progress) { progress.finish(); });
    }

   private:
    StatusLine& line_;
    std::optional<engine::Ticker> ticker_;
  };

 private:
  report::ProgressStyle style_;
  std::mutex mutex_;
  report::Progress progress_;
};

}  // namespace stakemine::tools
