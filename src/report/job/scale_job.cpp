// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/scale_job.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/report/wording.hpp"

#include "report/job/study_session.hpp"
#include "report/store/summary_pointer.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

template <class Count>
std::vector<Count> distinct_counts(const std::vector<Count>& counts, std::string_view name, std::uint64_t least,
                                   std::uint64_t most) {
  if (counts.empty()) throw UserError(fmt::format("{}: is empty; expected at least one number", name));
  std::vector<Count> distinct;
  for (const Count count : counts) {
    if (count < least || count > most)
      throw UserError(
          fmt::format("{}: {} is not legal; expected whole numbers from {} to {}", name, count, least, most));
    if (std::ranges::find(distinct, count) == distinct.end()) distinct.push_back(count);
  }
  return distinct;
}

study::ScaleOptions checked_options(study::ScaleOptions scale, const experiment::ExperimentConfig& config) {
  if (scale.repetitions == std::uint64_t{0}) throw UserError("--repetitions: 0 is not legal; expected at least 1");
  scale.nodes = distinct_counts(scale.nodes, "nodes", 1, kMaximumMiners);
  scale.threads = scale.threads.empty() ? std::vector{config.runtime.threads}
                                        : distinct_counts(scale.threads, "threads", 0, ScaleJob::kMostThreads);
  if (!scale.cost)
    scale.cost = [](const experiment::Summary& summary) {
      return find_number(summary_document(summary), "cost/total").value;
    };
  return scale;
}

// Passes on the line of a cell when its last trial is finished.
class ScaleTable final : public study::TrialObserver {
 public:
  ScaleTable(const study::ScaleStudy& study, const StudyJobOptions& options, std::vector<study::TrialRecord> finished)
      : study_(&study), options_(&options), records_(std::move(finished)) {
    std::erase_if(records_, [](const study::TrialRecord& record) { return study::is_search_trial(record.trial); });
    if (options.found) options.found(scale_table_head());
    pass_on_finished_cells();
    show_progress(options, {.what = next_trial(), .share = 0, .begins_part = true});
  }

  void trial_finished(const study::TrialRecord& record, double share) override {
    // A trial that had failed has a record already.
    std::erase_if(records_, [&](const study::TrialRecord& known) { return known.trial == record.trial; });
    records_.insert(std::ranges::upper_bound(records_, record.trial, {}, &study::TrialRecord::trial), record);
    pass_on_finished_cells();
    show_progress(*options_, {.what = next_trial(), .share = share});
  }

 private:
  void pass_on_finished_cells() {
    if (!options_->found) return;
    std::vector<std::uint64_t> left(study_->cell_count());
    for (std::uint64_t index = 0; index < study_->trial_count(); ++index) ++left[study_->trial(index).cell];
    for (const study::TrialRecord& record : records_) --left[study_->trial(record.trial).cell];
    std::optional<ScaleReport> report;
    for (std::uint64_t cell = 0; cell < study_->grid_cells(); ++cell) {
      if (left[cell] > 0 || !passed_on_.insert(cell).second) continue;
      if (!report) report = make_scale_report(*study_, records_);
      options_->found(scale_table_line(*report, cell));
    }
  }

  // Describes the first trial without a record.
  [[nodiscard]] std::string next_trial() const {
    std::uint64_t next = 0;
    while (next < records_.size() && records_[next].trial == next) ++next;
    if (next == study_->trial_count()) return "the search for limits follows";
    const study::Trial trial = study_->trial(next);
    const study::ScaleStudy::Cell cell = study_->cell(trial.cell);
    return fmt::format("now {}{}, seed {} of {}", plural(cell.nodes, "node"),
                       cell.without ? fmt::format(" without {}", study::name_of(*cell.without)) : "",
                       trial.repetition + 1, study_->repetitions(cell.nodes));
  }

  const study::ScaleStudy* study_;
  const StudyJobOptions* options_;
  std::vector<study::TrialRecord> records_;
  std::set<std::uint64_t> passed_on_;
};

}  // namespace

ScaleJob::ScaleJob(const experiment::ExperimentConfig& config, study::ScaleOptions scale, StudyJobOptions options)
    : options_(std::move(options)),
      study_(config, checked_options(std::move(scale), config)),
      inputs_(config.files),
      estimates_(study::check_cells(study_)) {}

ScaleJobResult ScaleJob::run(std::stop_token stop) try {
  const experiment::ExperimentConfig& config = study_.base();
  StudySession session{options_,
                       {FolderKind::scale, std::filesystem::path{config.file}.stem().string() + "-scale", config.files},
                       study_.identity(),
                       inputs_};
  session.check_journal(study_);
  session.manifest().seed = config.seed;
  const std::string resolved = experiment::resolved_text(config);
  begin_scale_files(session.directory(), study_, resolved, session.manifest());

  ScaleTable table{study_, options_, session.journal().records()};
  study::StudyOptions trials;
  trials.order = study::StudyOptions::Order::one_at_a_time;
  trials.stop = std::move(stop);
  trials.observer = &table;
  trials.asks_only_times = study_.threads().size() == 1;  // Threads are compared by their real work.
  trials.inputs = &inputs_;
  if (study::run_study(study_, estimates_, session.journal(), trials)) {
    show_progress(options_, {.what = "", .share = 0, .begins_part = true});
    std::uint64_t runs = 0;
    study::search_limits(study_, session.journal(), trials, [&](double share, std::uint64_t nodes) {
      show_progress(options_, {.what = fmt::format("searching the limit of {}, run {}", plural(nodes, "node"), ++runs),
                               .share = share});
    });
  }
  session.end_work();

  ScaleJobResult result;
  result.report = make_scale_report(study_, session.journal().records());
  write_scale_files(session.directory(), study_, result.report, resolved, session.manifest());
  session.hand_over(result);
  result.is_complete = result.report.is_complete;
  for (const std::uint64_t nodes : result.report.diverged)
    result.problems.push_back(fmt::format("{}: the digest depends on the number of threads, which is {}",
                                          plural(nodes, "node"), result.report.cause_of_divergence));
  note_failures(result.report.simulator.records, ": see failures.csv", result);
  return result;
} catch (const RunError& error) {
  advise_resuming_study(options_, error);
  throw;
}

}  // namespace stakemine::report
