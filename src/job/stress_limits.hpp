// SPDX-License-Identifier: Apache-2.0
/// The option `--fail-if` of `stakemine stress`: limits on what it measures, such as "p99 > 1 ms".
#pragma once

#include "stakemine/config/condition.hpp"
#include "stakemine/stress/stress.hpp"

#include <span>
#include <string>

namespace stakemine::report {

/// A figure must not be above (or below) a value.
class StressLimit {
 public:
  /// Parses a config::Condition. Figures are p50, p90, p99, p99.9, p99.99 and longest (latencies, with
  /// values such as "1 ms"), rate (messages per second) and memory (such as "2 GB"). \throws UserError that names the
  /// option.
  explicit StressLimit(std::string text);

  struct Verdict {
    bool fails = false;
    std::string line;  ///< the condition and the value
  };
  /// Judges by the worst repetition of a test. A figure that was not measured fails, and so does an upper limit on a
  /// figure of which only a lower bound is known. \param tests at least one.
  [[nodiscard]] Verdict judge(std::span<const stress::StressCell> tests) const;

 private:
  std::string text_;
  config::Condition condition_;
};

}  // namespace stakemine::report
