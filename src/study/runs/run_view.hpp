// SPDX-License-Identifier: Apache-2.0
/// Decodes the records of a journal. Each kind of study has stored its values in another order, and these orders stay.
/// Only this file and scale_record.hpp know them.
#pragma once

#include "stakemine/study/plan.hpp"

#include "experiment/figures/figures.hpp"
#include "study/runs/run_facts.hpp"
#include "study/runs/run_work.hpp"

#include <memory>

namespace stakemine::study {

using StoredValues = std::vector<std::optional<double>>;

inline constexpr const char* kStopFigure = "stop_when/reached";

/// A figure that a study stores for each run.
struct StoredMetric {
  std::string path;
  experiment::FigureTraits traits;
};

/// Holds the parts of experiment::Judgement that a journal stores. A plan stores only the outcome and the lost share.
struct StoredJudgement {
  experiment::Outcome outcome = experiment::Outcome::completed;
  experiment::Measure measure = experiment::Measure::time;
  std::optional<double> value{};           ///< of this measure
  std::optional<double> guess_accuracy{};  ///< of always predicting the most frequent class
  std::optional<double> lost_share{};      ///< stands in for the useful work that older journals lack
  /// [metrics] or empty: for a metric that chooses an element of a list by its index, a hash of that element's name.
  StoredValues subjects{};
};

/// A stored run, in the same form for all studies.
struct RunView {
  std::uint64_t seed = 0;
  std::string failure{};  ///< empty if the run has a result
  std::shared_ptr<const std::vector<StoredMetric>> metrics{};
  StoredValues values{};  ///< [metrics]
  StoredJudgement judgement{};
  std::optional<RunWork> work{};  ///< absent for a failed run, and before 0.6.0
  RunFacts facts{};
  // These three are those of the TrialRecord.
  std::vector<experiment::KeyFigure> key_figures{};
  std::vector<experiment::KeyFigure> figures{};
  std::vector<experiment::RunNote> notes{};
  std::uint64_t row = 0;  ///< in the study's table, from 0
  // Only a plan of one field stores these two.
  bool has_stop = false;         ///< whether the config has "stop_when"
  double rounds_if_cut_off = 0;  ///< the configured rounds, if the run ended sooner without a failure or "stop_when"

  /// Absent if the study or the run lacks it.
  [[nodiscard]] std::optional<double> figure(std::string_view path) const;
  [[nodiscard]] bool is_decided_by_start() const { return work && work->is_decided_by_start; }
};

/// Knows the metrics of a study and the order of the values in its records, and decodes a record into a RunView.
class RecordLayout {
 public:
  /// The comments list the values of a record. The ending is from append_ending(), and the work from append_work().
  enum class Kind : std::uint8_t {
    sweep,   ///< the metrics, the judgement, the work
    sizing,  ///< the metrics, the work, the outcome
    plan,    ///< the first metric, the outcome, the lost share, the other metrics, the ending, the work
    scale,   ///< see scale_record.hpp
  };
  using TraitsOf = experiment::FigureTraits (*)(std::string_view path);

  RecordLayout() = default;
  /// \param paths of the study's metrics. For a plan, the layout adds kStopFigure and "lost_share" behind them.
  RecordLayout(Kind kind, std::vector<std::string> paths, TraitsOf traits = experiment::traits_of);

  [[nodiscard]] const std::vector<StoredMetric>& metrics() const { return *metrics_; }
  /// The index of the first metric with this path; the number of metrics if there is none.
  [[nodiscard]] std::size_t index_of(std::string_view path) const;
  [[nodiscard]] RunView view(const TrialRecord& record, std::uint64_t seed = 0) const;

 private:
  Kind kind_ = Kind::sweep;
  std::shared_ptr<const std::vector<StoredMetric>> metrics_;
};

[[nodiscard]] RunFacts facts_of(const TrialRecord& record);

/// Appends the RunWork of a run. \param figures the paths in summary.json of what the study measures.
void append_work(const experiment::RunResult& result, std::span<const std::string> figures, StoredValues& values);
/// Appends how the run of a plan has ended: whether it has missed its "stop_when", RunView::rounds_if_cut_off, and
/// RunView::has_stop. A run that stops early may be short and cheap without reaching its aim.
void append_ending(const experiment::Summary& run, StoredValues& values);
/// Inserts the outcome where this Kind stores it, and for Kind::plan the lost share too. \param kind plan or sizing.
[[nodiscard]] StoredValues with_outcome(RecordLayout::Kind kind, const experiment::Summary& run, StoredValues values);

}  // namespace stakemine::study
