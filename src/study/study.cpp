// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/study.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/protocol/round_history.hpp"
#include "stakemine/study/journal.hpp"

#include "core/interruption.hpp"
#include "core/memory_limit.hpp"
#include "core/out_of_memory.hpp"
#include "core/platform/platform.hpp"
#include "core/quoted_cells.hpp"
#include "engine/thread_limits.hpp"
#include "experiment/run/simulate_as_is.hpp"
#include "experiment/summary/chance_faults.hpp"
#include "experiment/summary/key_figures.hpp"
#include "experiment/summary/result_warnings.hpp"
#include "study/batch/batch.hpp"
#include "study/batch/lack_of_memory.hpp"
#include "study/batch/study_ranks.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/run_length.hpp"
#include "study/own_work_trials.hpp"
#include "study/process_meter.hpp"
#include "study/runs/common_figures.hpp"
#include "study/runs/random_draws.hpp"
#include "study/runs/search_trials.hpp"
#include "tasks/loaded_data.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <iterator>
#include <new>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

using SteadyClock = std::chrono::steady_clock;

// An exception of a user's own work ends the run with a text in its summary, so its type must be noted earlier.
void watch_memory_of_work(experiment::ExperimentConfig& config, bool& has_run_out) {
  if (tasks::own_work_of(config.task) == nullptr) return;
  tasks::OwnWorkTask::Options task = *tasks::own_work_of(config.task);
  task.notice_fault = [&has_run_out, notice = task.notice_fault](const std::exception& fault) {
    has_run_out = is_lack_of_memory(fault);
    if (notice) notice(fault);
  };
  config.task = tasks::OwnWorkTask::choose(std::move(task));
}

class StudyLoop {
 public:
  StudyLoop(const Study& study, const std::vector<CellEstimate>& estimates, Journal& journal,
            const StudyOptions& options, tasks::LoadedData& data, const SearchStep& step = {})
      : study_(study),
        estimates_(estimates),
        journal_(journal),
        options_(options),
        workers_(batch_threads(options.threads)),
        memory_bytes_(limit_or_usable_bytes(options.memory_limit_bytes)),
        data_(data),
        step_(step) {
    STAKEMINE_ASSERT(estimates.size() == study.cell_count());
  }

  bool run() {
    const std::vector<std::uint64_t> pending = pending_trials();
    warm_up(pending);
    const RunBatch batch{.count = pending.size(),
                         .needs = [&](std::size_t place) { return needs_of(pending[place]); },
                         .run =
                             [&](const RunGrant& grant, Archive& result) {
                               std::optional<TrialRecord> record = run_trial(pending[grant.index], grant);
                               if (!record) throw Interrupted{};
                               serialize_record(*record, result);
                             },
                         .store = [&](std::size_t place, Archive& result) { store(pending[place], result); }};
    const bool is_complete = run_batch(batch, {threads_of_batch(), memory_bytes_, options_.stop});
    journal_.sync();
    return is_complete;
  }

 private:
  [[nodiscard]] unsigned threads_of_batch() const {
    const bool shares_wall_clock = options_.order == StudyOptions::Order::concurrent &&
                                   std::ranges::any_of(estimates_, &CellEstimate::uses_wall_clock);
    return shares_wall_clock ? engine::most_runs_on_wall_clock(workers_) : workers_;
  }

  std::vector<std::uint64_t> pending_trials() {
    const std::vector<bool> finished = journal_.finished(study_.trial_count());
    std::vector<std::uint64_t> pending;
    for (std::uint64_t trial = 0; trial < finished.size(); ++trial) {
      if (!contains(options_.part, study_, trial)) continue;
      work_s_ += seconds_of(trial);
      if (finished[trial]) {
        done_s_ += seconds_of(trial);
      } else {
        pending.push_back(trial);
      }
    }
    return pending;
  }

  // The first run of a process is slower than later ones. Its cost must not distort the first measurement.
  void warm_up(const std::vector<std::uint64_t>& pending) const {
    constexpr double kCheapS = 0.05;
    if (options_.order == StudyOptions::Order::concurrent || pending.empty()) return;
    // The estimate does not know what a user's own work costs.
    if (simulated_work_of(study_.config(study_.trial(pending.front()).cell)) != nullptr) return;
    if (seconds_of(pending.front()) < kCheapS) (void)run_trial(pending.front(), {.threads = workers_, .is_alone = true});
  }

  double seconds_of(std::uint64_t trial) const { return estimates_[study_.trial(trial).cell].seconds; }

  RunNeeds needs_of(std::uint64_t trial) const {
    const std::uint64_t cell = study_.trial(trial).cell;
    RunNeeds needs{.memory_bytes = estimates_[cell].memory_bytes};
    if (!step_.numbers.empty()) needs.number = step_.numbers[trial];
    if (options_.order == StudyOptions::Order::concurrent) return needs;
    if (options_.order == StudyOptions::Order::first_seeds_alone && study_.trial(trial).repetition > 0 && workers_ > 1) {
      needs.priority = study_.cell_count() - cell;  // The last cell is the largest.
      return needs;
    }
    needs.isolation = RunNeeds::Isolation::process;
    if (ranks_of_study().count() == 1) return needs;
    // Other ranks would distort the rounds of the wall clock, and take the cores of further threads.
    const auto runtime = study_.config(cell).runtime;
    if (runtime.clock == experiment::Clock::wall || runtime.threads > workers_)
      needs.isolation = RunNeeds::Isolation::machine;
    return needs;
  }

  static std::uint32_t threads_of(const experiment::ExperimentConfig& config, const RunGrant& grant) {
    const std::uint32_t wanted = config.runtime.threads == 0 ? grant.threads : config.runtime.threads;
    if (grant.is_alone) return wanted;
    // On the wall clock, the size of the batch must not change a result.
    return config.runtime.clock == experiment::Clock::wall ? 1 : std::min(wanted, grant.threads);
  }

  std::vector<Round> wanted_rounds() const {
    if (options_.keeps_rounds) return {protocol::RoundHistory::kEveryRound};
    return study_.wanted_rounds();
  }

  // Returns nullopt if the trial was interrupted.
  std::optional<TrialRecord> run_trial(std::uint64_t index, const RunGrant& grant) const {
    const Trial trial = study_.trial(index);
    TrialRecord record;
    // A measured trial loads its own data.
    const bool is_measured = options_.order != StudyOptions::Order::concurrent && grant.is_alone;
    const bool records_failures = options_.failures == StudyOptions::Failures::record;
    const auto began = SteadyClock::now();
    bool work_lacks_memory = false;
    const auto note_failure = [&](const std::exception& error, std::string line) {
      record.failure = without_quoted_cells(std::move(line));
      if (work_lacks_memory || is_lack_of_memory(error)) record.figures = {{kLacksMemoryFact, 1}};
    };
    try {
      experiment::ExperimentConfig config = study_.config(trial.cell);
      config.seed = trial.seed;
      if (options_.asks_only_times) skip_measured_work(config);
      watch_memory_of_work(config, work_lacks_memory);
      if (!config.runtime.memory_limit_bytes) config.runtime.memory_limit_bytes = memory_bytes_;
      config.runtime.threads = threads_of(config, grant);
      // A new thread for its coordinator would take a third of a tiny run. A user's code must get one, though.
      std::optional<engine::DedicatedThread> for_run;
      if (!has_users_code(config)) for_run.emplace();
      std::optional<ProcessMeter> meter;
      if (grant.is_alone) meter.emplace();
      network::FaultStrikes strikes = experiment::no_strikes(config);
      const experiment::RunResult result =
          experiment::simulate_as_is(config, {.stop = options_.stop,
                                              .wanted_rounds = wanted_rounds(),
                                              .target_accuracy = options_.target_accuracy,
                                              .inputs = options_.inputs,
                                              .data = is_measured ? nullptr : &data_,
                                              .strikes = &strikes});
      record.cost.wall_s = std::chrono::duration<double>(SteadyClock::now() - began).count();
      if (meter) {
        record.cost.cpu_s = meter->cpu_s();
        record.cost.peak_memory_bytes = platform::peak_memory_bytes();
      }
      if (result.summary.interrupted) return std::nullopt;
      const experiment::Summary& summary = result.summary;
      if (records_failures && !summary.failure.empty())
        throw RunError(fmt::format("ended after round {}: {}", summary.rounds, summary.failure));
      record.digest = result.summary.digest;
      record.figures = study_.measure(trial, config, result);
      store_common_figures(result, record.figures);
      record.key_figures = experiment::key_figures_of(summary);
      record.notes = experiment::notes_of(result);
      std::ranges::move(facts_to_store(trial, config, result, strikes), std::back_inserter(record.figures));
      // A target describes one episode, and only a user's own figures need all rounds.
      if (trial.repetition == 0 && !options_.target_accuracy && !options_.keeps_rounds)
        store_lengths(config, result, record.figures);
    } catch (const UserError& error) {
      if (!records_failures) throw;
      note_failure(error, error.lines().front());
    } catch (const RunError& error) {
      if (!records_failures) throw;
      note_failure(error, error.what());
    } catch (const std::bad_alloc& error) {
      if (!records_failures) throw;
      note_failure(error, "out of memory");
    }
    return record;
  }

  void store(std::uint64_t trial, Archive& result) {
    TrialRecord record;
    serialize_record(record, result);
    record.trial = trial;
    journal_.append(record);
    done_s_ += seconds_of(record.trial);
    if (options_.observer != nullptr)
      options_.observer->trial_finished(record, std::min(1.0, work_s_ > 0 ? done_s_ / work_s_ : 1.0));
  }

  const Study& study_;
  const std::vector<CellEstimate>& estimates_;
  Journal& journal_;
  const StudyOptions& options_;
  unsigned workers_;
  double memory_bytes_;
  tasks::LoadedData& data_;
  SearchStep step_;
  double work_s_ = 0, done_s_ = 0;
};

}  // namespace

void store_figure(Figures& figures, std::string name, std::optional<double> value) {
  if (value) figures.push_back({std::move(name), *value});
}

std::optional<double> TrialRecord::figure(std::string_view name) const {
  return named_value(figures, name);
}

Part Part::parse(std::string_view text) {
  constexpr std::uint64_t kMostParts = 100'000;
  const auto read = [](std::string_view digits, std::uint64_t& value) {
    const auto [stop, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    return error == std::errc{} && stop == digits.data() + digits.size() && value > 0;
  };
  const std::size_t slash = text.find('/');
  Part part;
  if (slash == std::string_view::npos || !read(text.substr(0, slash), part.number) ||
      !read(text.substr(slash + 1), part.of) || part.number > part.of || part.of > kMostParts)
    throw UserError(
        fmt::format("--part: \"{}\" is not legal; expected a part and the number of parts, such as 3/16", text));
  return part;
}

bool contains(const Part& part, const Study& study, std::uint64_t trial) {
  return part.contains(study.cell_count() >= part.of ? study.trial(trial).cell : trial);
}

bool run_study(const Study& study, const std::vector<CellEstimate>& estimates, Journal& journal,
               const StudyOptions& options) {
  tasks::LoadedData data;
  return StudyLoop{study, estimates, journal, options, data}.run();
}

bool run_search_step(const Study& runs, const std::vector<CellEstimate>& estimates, const StudyOptions& options,
                     tasks::LoadedData& data, const SearchStep& step) {
  Journal unstored = Journal::in_memory();
  return StudyLoop{runs, estimates, unstored, options, data, step}.run();
}

}  // namespace stakemine::study
