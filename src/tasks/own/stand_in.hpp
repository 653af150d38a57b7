// SPDX-License-Identifier: Apache-2.0
/// Lets a run take the time of a user's own work without computing it.
#pragma once

#include "tasks/own/started_work.hpp"
#include "tasks/own/work_metrics.hpp"

#include <mutex>

namespace stakemine::tasks {

/// The sizes and the metrics of the rounds in which no shard is missing. Many runs may share it. Thread-safe.
class WorkOutline {
 public:
  enum class Source : std::uint8_t {
    costs,      ///< the sizes of "costs", or else 0; there are no metrics
    computing,  ///< each round is computed once, when a run first reaches it
  };
  struct RoundOutline {
    std::vector<ResultSize> result_sizes{};
    double state_bytes = 0;             ///< after the round
    std::vector<WorkMetric> metrics{};  ///< after the round
  };

  WorkOutline(OwnWorkTask::Options task, std::uint64_t seed, Source source);

  /// Starts the work, once. \throws as start_work()
  [[nodiscard]] const StartedWork& work(const std::string& file);
  /// Requires work(). \param number 0 has only the first state. \throws WorkFault
  [[nodiscard]] RoundOutline round(Round number);

 private:
  void compute_next_round();

  OwnWorkTask::Options task_;
  std::uint64_t seed_;
  Source source_;
  std::mutex mutex_;  // guards the members below
  std::optional<StartedWork> work_;
  std::vector<RoundOutline> rounds_;
};

/// A work whose results are nothing but their ranges, and which has the outline's sizes and metrics.
[[nodiscard]] StartedWork stand_in_for(const std::shared_ptr<WorkOutline>& outline, const std::string& file);

/// The task "own", whose runs follow the outline.
[[nodiscard]] config::Choice<Task> following(const config::Choice<Task>& task, std::shared_ptr<WorkOutline> outline);

}  // namespace stakemine::tasks
