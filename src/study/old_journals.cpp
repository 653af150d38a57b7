// SPDX-License-Identifier: Apache-2.0
#include "study/old_journals.hpp"

#include "stakemine/study/sweep.hpp"

#include "study/runs/run_view.hpp"
#include "study/runs/scale_record.hpp"

#include <array>
#include <cmath>
#include <functional>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

// Takes the numbers of a list from both ends, and stores them by name. A number that the list lacks is absent.
class OldList {
 public:
  OldList(std::span<const std::optional<double>> values, Figures& figures) : rest_(values), figures_(figures) {}

  [[nodiscard]] std::size_t size() const { return rest_.size(); }
  [[nodiscard]] std::optional<double> first() const { return rest_.empty() ? std::nullopt : rest_.front(); }
  [[nodiscard]] std::optional<double> last() const { return rest_.empty() ? std::nullopt : rest_.back(); }

  void store(std::string name, std::optional<double> value) { store_figure(figures_, std::move(name), value); }
  void name_first(std::string name) {
    store(std::move(name), first());
    if (!rest_.empty()) rest_ = rest_.subspan(1);
  }
  std::optional<double> take_last() {
    const std::optional<double> value = last();
    if (!rest_.empty()) rest_ = rest_.first(rest_.size() - 1);
    return value;
  }
  void name_last(std::string name) { store(std::move(name), take_last()); }
  // Takes a number that counts some of the remaining ones, or indexes a table. It is at most `limit`.
  std::size_t take_count(std::size_t limit) {
    const double count = take_last().value_or(0);
    return count >= 0 && count <= static_cast<double>(limit) ? static_cast<std::size_t>(count) : 0;
  }

 private:
  std::span<const std::optional<double>> rest_;
  Figures& figures_;
};

// Names a learning curve at the end: round, value, …, the number of these pairs, the index of the column, and a marker.
void name_old_curve(OldList& list) {
  constexpr double kMarker = -0x1.6375727665p+40;
  constexpr std::array kColumns{"test_accuracy", "test_rmse", "test_loss", "train_loss"};
  if (list.last() != kMarker) return;
  list.take_last();
  const char* const column = kColumns.at(list.take_count(kColumns.size() - 1));
  for (std::size_t points = list.take_count(list.size() / 2); points > 0; --points) {
    const std::optional<double> value = list.take_last();
    const double round = list.take_last().value_or(0);
    list.store(fmt::format("{}{}/{:.0f}", kCurvePoints, column, round), value);
  }
}

// Names the work at the end, which journals have since 0.6.0: the lost share of each metric's region, the useful flop
// and their rate (since 0.7.0), five further members of RunWork, the number of the regions' values, and a marker.
// \param paths of the metrics.
void name_old_work(OldList& list, std::span<const std::string> paths) {
  constexpr double kMarkerWithFlop = -0x1.776f726cp+40;
  constexpr double kMarkerWithoutFlop = -0x1.776f726bp+40;
  const bool has_flop = list.last() == kMarkerWithFlop;
  if (!has_flop && list.last() != kMarkerWithoutFlop) return;
  list.take_last();
  const std::size_t regions = list.take_count(paths.size());
  // Only the lowest bit is this flag. Version 0.7.0 stored further flags above it.
  list.store(common_figure::kDecidedByStart, std::fmod(list.take_last().value_or(0), 2));
  for (const char* name :
       {common_figure::kLostShare, common_figure::kRounds, common_figure::kAssigned, common_figure::kUseful})
    list.name_last(name);
  if (has_flop) {
    list.name_last(common_figure::kUsefulFlopRate);
    list.name_last(common_figure::kUsefulFlop);
  }
  for (std::size_t metric = regions; metric-- > 0;) list.name_last(name_of_regional_loss(paths[metric]));
}

std::vector<std::string> stored_names_of(std::span<const MetricConfig> metrics) {
  std::vector<std::string> names;
  for (const MetricConfig& metric : metrics) names.push_back(stored_name(metric));
  return names;
}

// The list has the metrics, the judgement (since 0.3.0), the lost share, the subjects, the work, and a curve.
void name_old_sweep_run(OldList list, std::span<const MetricConfig> metrics) {
  const std::vector<std::string> names = stored_names_of(metrics);
  name_old_curve(list);
  name_old_work(list, names);
  // Without a judgement, a first metric that is NaN shows that the run has diverged.
  const bool has_diverged = list.size() <= names.size() && std::isnan(list.first().value_or(0));
  if (has_diverged) list.store(common_figure::kOutcome, static_cast<double>(experiment::Outcome::diverged));
  for (const std::string& name : names) list.name_first(name);
  for (const char* name : {common_figure::kOutcome, common_figure::kMeasure, common_figure::kQuality,
                           common_figure::kGuessAccuracy, common_figure::kLostShare})
    list.name_first(name);
  for (const MetricConfig& metric : metrics) list.name_first(name_of_subject(metric));
}

// The list has the measures of scale.csv, and since 0.3.0 the figures of the search. Later releases appended theirs.
void name_old_scale_run(OldList list) {
  for (const std::string_view name : kScaleMeasures) list.name_first(std::string{name});
  for (const char* name : {common_figure::kOutcome, "virtual_time_s", probe_figure::kWork, probe_figure::kDecisions,
                           common_figure::kLostShare})
    list.name_first(name);
  list.name_first("/round_s");  // It repeats the first measure.
  for (const char* name :
       {probe_figure::kCost, common_figure::kMeasure, common_figure::kQuality, common_figure::kDecidedByStart,
        probe_figure::kCommittedShare, probe_figure::kUsefulRate, probe_figure::kPayMoved, probe_figure::kUntimed,
        common_figure::kRounds, common_figure::kUseful, common_figure::kUsefulFlop, "time_to_target_s",
        "rounds_to_target", probe_figure::kTargetFigure, common_figure::kSharesLink})
    list.name_first(name);
  for (const char* name : kProbeWaitColumns) list.name_first(name);
  for (const char* name : {"parallel_efficiency", "step_time_s", "wait_retry_s", "coordinator/utilisation",
                           probe_figure::kIdleGroup, probe_figure::kRoundTrip, "wait_fetch_s", "wait_exchange_s"})
    list.name_first(name);
}

// Up to 0.6.0, the work of a run of `scale` included what was not committed. Only these records lack their rounds.
void keep_only_committed_work(TrialRecord& record) {
  if (record.figure(common_figure::kRounds)) return;
  const double committed_share = record.figure(probe_figure::kCommittedShare).value_or(1);
  for (experiment::KeyFigure& figure : record.figures)
    if (figure.path == probe_figure::kWork) figure.value *= committed_share;
}

// Lets a function name the list of each record. These figures come first, as in a new record.
void name_old_lists(StoredTrials& stored, const std::function<void(OldList)>& name_list) {
  const auto lists = std::exchange(stored.unnamed_figures, {});
  for (TrialRecord& record : stored.records) {
    const auto list = lists.find(record.trial);
    if (list == lists.end()) continue;
    Figures named;
    name_list(OldList{list->second, named});
    record.figures.insert(record.figures.begin(), named.begin(), named.end());
  }
}

}  // namespace

void name_old_figures(StoredTrials& stored, const Study& study) {
  if (const auto* const sweep = dynamic_cast<const Sweep*>(&study)) {
    name_old_lists(stored, [sweep](OldList list) { name_old_sweep_run(list, sweep->sweep_config().metrics); });
    return;
  }
  name_old_lists(stored, name_old_scale_run);
  for (TrialRecord& record : stored.records) keep_only_committed_work(record);
}

// The list has the metrics, the work, and the outcome.
void name_old_figures_of_plan(StoredTrials& stored, std::span<const MetricConfig> metrics) {
  const std::vector<std::string> names = stored_names_of(metrics);
  name_old_lists(stored, [&names](OldList list) {
    list.name_last(common_figure::kOutcome);
    name_old_work(list, names);
    for (const std::string& name : names) list.name_first(name);
  });
}

// The list has the first figure, the outcome, the lost share, the other figures, how the run has ended, and the work.
void name_old_figures_of_field(StoredTrials& stored, std::span<const std::string> figures) {
  std::erase_if(stored.records,
                [](const TrialRecord& record) { return record.digest.empty() && record.failure.empty(); });
  name_old_lists(stored, [figures](OldList list) {
    name_old_work(list, figures);
    list.name_first(figures.front());
    list.name_first(common_figure::kOutcome);
    list.store("lost_share", list.first());
    list.name_first(common_figure::kLostShare);
    for (const std::string& name : figures.subspan(1)) list.name_first(name);
  });
}

}  // namespace stakemine::study
