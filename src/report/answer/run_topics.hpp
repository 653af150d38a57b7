// SPDX-License-Identifier: Apache-2.0
/// The topics of a run's findings. Each has a file run_TOPIC.cpp, and run.cpp says in which order they come.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/experiment/result.hpp"

#include "report/answer/finding.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// A run as the topics see it. They get a figure by its path in summary.json, so its number is the stored one.
class JudgedRun {
 public:
  /// \param run must outlive this.
  explicit JudgedRun(const experiment::RunResult& run);

  /// The figure, written in its unit.
  [[nodiscard]] Clause at(std::string_view path) const;
  /// The figure, written as this text.
  [[nodiscard]] Clause at(std::string_view path, std::string text) const;
  /// Such as "3 rounds".
  [[nodiscard]] Clause count(std::string_view path, std::string_view noun) const;
  /// The measure that fits the task, with its interval.
  [[nodiscard]] Clause measure() const;
  /// Such as ", with 9.7 % of the shards lost", to follow a time; empty if the loss is negligible.
  [[nodiscard]] Clause loss() const;

  [[nodiscard]] bool has_model() const { return judgement.measure != experiment::Measure::time; }
  /// Whether the config is about who is paid, more than about its model or its time.
  [[nodiscard]] bool is_about_pay() const;
  [[nodiscard]] bool is_about_time() const { return !has_model() && !is_about_pay(); }
  /// The causes of waiting that are worth naming, the longest first.
  [[nodiscard]] std::vector<const experiment::WaitCause*> main_causes() const;
  /// Whether one round is much slower than the others.
  [[nodiscard]] bool has_slow_round() const;
  /// The number of updates that form a round of the asynchronous mode; 0 in the other mode.
  [[nodiscard]] std::uint64_t buffer() const;

  const experiment::RunResult& result;
  const experiment::Summary& summary;
  const experiment::Judgement judgement;

 private:
  config::Value document_;
};

void find_own_work(const JudgedRun& run, Findings& findings);
void find_outcome(const JudgedRun& run, Findings& findings);
void find_failed_votes(const JudgedRun& run, Findings& findings);
void find_pay(const JudgedRun& run, Findings& findings);
void find_unearned_pay(const JudgedRun& run, Findings& findings);
void find_model(const JudgedRun& run, Findings& findings);
void find_round_time(const JudgedRun& run, Findings& findings);
void find_leading_waits(const JudgedRun& run, Findings& findings);
void find_other_waits(const JudgedRun& run, Findings& findings);
void find_busiest_link(const JudgedRun& run, Findings& findings);
void find_privacy(const JudgedRun& run, Findings& findings);
void find_warnings(const JudgedRun& run, Findings& findings);
void find_joining(const JudgedRun& run, Findings& findings);
void find_predictions(const JudgedRun& run, Findings& findings);
void find_leakage(const JudgedRun& run, Findings& findings);
void find_attack(const JudgedRun& run, Findings& findings);
void find_checks(const JudgedRun& run, Findings& findings);
void find_leaders(const JudgedRun& run, Findings& findings);
void find_traffic(const JudgedRun& run, Findings& findings);
void find_coordinator(const JudgedRun& run, Findings& findings);
void find_cost(const JudgedRun& run, Findings& findings);
void find_work(const JudgedRun& run, Findings& findings);
void find_basis(const JudgedRun& run, Findings& findings);
void find_cards(const JudgedRun& run, Findings& findings);

/// The line of the terminal with the number of rounds.
inline constexpr std::string_view kRoundsTopic = "rounds";

}  // namespace stakemine::report
