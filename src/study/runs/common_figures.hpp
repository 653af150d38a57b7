// SPDX-License-Identifier: Apache-2.0
/// The figures that every study stores of a run: how it has ended, and how much useful work it has done.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/study/study.hpp"

#include "study/runs/run_facts.hpp"
#include "study/runs/run_work.hpp"

namespace stakemine::study {

/// Their names in a journal. A flag is stored only if it is set.
namespace common_figure {
inline constexpr const char* kOutcome = "/outcome";
inline constexpr const char* kMeasure = "/measure";
inline constexpr const char* kQuality = "/quality";
inline constexpr const char* kGuessAccuracy = "/guess_accuracy";
inline constexpr const char* kLostShare = "/lost_share";
inline constexpr const char* kAssigned = "/work/assigned";
inline constexpr const char* kUseful = "/work/useful";
inline constexpr const char* kUsefulFlop = "/work/flop";
inline constexpr const char* kUsefulFlopRate = "/work/flop_rate";
inline constexpr const char* kRounds = "/work/rounds";
inline constexpr const char* kDueRounds = "/due_rounds";  ///< only if the run ended sooner, and has no "stop_when"
inline constexpr const char* kDecidedByStart = "/decided_by_start";
inline constexpr const char* kSharesLink = "/shares_link";  ///< as experiment::shares_a_link()
}  // namespace common_figure

/// Holds the parts of experiment::Judgement that a journal stores.
struct StoredJudgement {
  experiment::Outcome outcome = experiment::Outcome::completed;
  experiment::Measure measure = experiment::Measure::time;
  std::optional<double> value{};           ///< of this measure
  std::optional<double> guess_accuracy{};  ///< of always predicting the most frequent class
  std::optional<double> lost_share{};      ///< stands in for the useful work that older journals lack
};

void store_common_figures(const experiment::RunResult& result, Figures& figures);

[[nodiscard]] bool has_flag(const TrialRecord& record, std::string_view name);
[[nodiscard]] StoredJudgement judgement_of(const TrialRecord& record);
/// Absent for a failed run, and before 0.6.0. It leaves RunWork::lost_in_region empty.
[[nodiscard]] std::optional<RunWork> work_of(const TrialRecord& record);
[[nodiscard]] RunFacts facts_of(const TrialRecord& record);

}  // namespace stakemine::study
