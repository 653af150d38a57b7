// SPDX-License-Identifier: Apache-2.0
#include "study/runs/common_figures.hpp"

#include "experiment/summary/equal_miners.hpp"
#include "experiment/summary/key_figures.hpp"

namespace stakemine::study {
namespace {

// Reads a value of a journal as an enumerator. A value that is missing gives `usual`, as does one beyond `last`.
template <class Enum>
Enum stored_enumerator(std::optional<double> code, Enum last, Enum usual) {
  const bool is_valid = code && *code >= 0 && *code <= static_cast<int>(last);
  if (!is_valid) return usual;
  return static_cast<Enum>(static_cast<int>(*code));
}

}  // namespace

void store_common_figures(const experiment::RunResult& result, Figures& figures) {
  const experiment::Summary& summary = result.summary;
  const experiment::Judgement judgement = experiment::judge(summary);
  store_figure(figures, common_figure::kOutcome, static_cast<double>(judgement.outcome));
  store_figure(figures, common_figure::kMeasure, static_cast<double>(judgement.measure));
  store_figure(figures, common_figure::kQuality, judgement.value);
  if (summary.test_rows) store_figure(figures, common_figure::kGuessAccuracy, summary.test_rows->most_frequent_class);

  const RunWork work = work_of(summary);
  store_figure(figures, common_figure::kLostShare, work.lost_share);
  store_figure(figures, common_figure::kAssigned, work.assigned);
  store_figure(figures, common_figure::kUseful, work.useful);
  store_figure(figures, common_figure::kUsefulFlop, work.useful_flop);
  store_figure(figures, common_figure::kUsefulFlopRate, work.useful_flop_rate);
  store_figure(figures, common_figure::kRounds, work.rounds);

  const bool is_cut_off = !summary.stop_when && !experiment::has_all_rounds(summary);
  if (is_cut_off) store_figure(figures, common_figure::kDueRounds, static_cast<double>(summary.rounds_configured));
  if (is_decided_by_start(result)) store_figure(figures, common_figure::kDecidedByStart, 1);
  if (experiment::shares_a_link(summary)) store_figure(figures, common_figure::kSharesLink, 1);
}

bool has_flag(const TrialRecord& record, std::string_view name) {
  return record.figure(name) == 1.0;
}

StoredJudgement judgement_of(const TrialRecord& record) {
  using experiment::Measure;
  using experiment::Outcome;
  return {.outcome = stored_enumerator(record.figure(common_figure::kOutcome), Outcome::overloaded, Outcome::completed),
          .measure = stored_enumerator(record.figure(common_figure::kMeasure), Measure::rmse, Measure::time),
          .value = record.figure(common_figure::kQuality),
          .guess_accuracy = record.figure(common_figure::kGuessAccuracy),
          .lost_share = record.figure(common_figure::kLostShare)};
}

std::optional<RunWork> work_of(const TrialRecord& record) {
  const std::optional<double> assigned = record.figure(common_figure::kAssigned);
  if (!assigned) return std::nullopt;
  return RunWork{.useful = record.figure(common_figure::kUseful).value_or(0),
                 .assigned = *assigned,
                 .rounds = record.figure(common_figure::kRounds).value_or(0),
                 .lost_share = record.figure(common_figure::kLostShare).value_or(0),
                 .is_decided_by_start = has_flag(record, common_figure::kDecidedByStart),
                 .useful_flop = record.figure(common_figure::kUsefulFlop).value_or(0),
                 .useful_flop_rate = record.figure(common_figure::kUsefulFlopRate).value_or(0),
                 .lost_work_share = named_value(record.key_figures, "lost_work_share").value_or(0),
                 .missed_ratings = named_value(record.key_figures, experiment::kMissedRatingsPath).value_or(0)};
}

RunFacts facts_of(const TrialRecord& record) {
  RunFacts facts = facts_in(record.figures);
  const std::optional<double> round_s = named_value(record.key_figures, "round_s");
  if (round_s) facts.time_s = *round_s * record.figure(common_figure::kRounds).value_or(1);
  return facts;
}

}  // namespace stakemine::study
