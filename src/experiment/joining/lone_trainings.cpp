// SPDX-License-Identifier: Apache-2.0
#include "experiment/joining/lone_trainings.hpp"

#include "stakemine/protocol/model_workload.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include "core/interruption.hpp"
#include "engine/workers.hpp"
#include "experiment/joining/joining_rows.hpp"
#include "experiment/joining/pooled_training.hpp"
#include "experiment/run/checkpoints.hpp"
#include "experiment/run/run_stop.hpp"
#include "learning/training/sequential_training.hpp"
#include "protocol/as_model_workload.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cmath>
#include <memory>
#include <numeric>
#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr const char* kLoneCheckpoints = "compare";
// The trainings pause between slices of real time, which begin short and grow to this length.
constexpr Duration kLongestSlice = std::chrono::milliseconds{250};

// The rounds of a network with one miner.
class LoneTraining {
 public:
  LoneTraining(tasks::LearningTask task, const ExperimentConfig& config)
      : task_(std::move(task)),
        workload_(task_.build({.file = config.file, .seed = config.seed, .stakes = {}})),
        model_(protocol::as_model_workload(*workload_)),
        update_(workload_->update_size()),
        first_(workload_->parameters().begin(), workload_->parameters().end()) {
    plan_.add(0, workload_->shards_of_miners().front(), 1);
  }

  [[nodiscard]] Round rounds() const { return rounds_; }
  [[nodiscard]] const tasks::LearningTask& task() const { return task_; }
  [[nodiscard]] std::span<const double> parameters() const { return workload_->parameters(); }
  [[nodiscard]] std::span<const double> first_parameters() const { return first_; }

  void run_round() {
    interruption_point();
    model_->begin_round(++rounds_, plan_);
    model_->compute(0, plan_.shards.front(), update_);
    // A coordinator rejects an update that is not finite.
    if (!std::ranges::all_of(update_, [](double number) { return std::isfinite(number); })) return;
    model_->combine_buffers({.round = rounds_, .plan = &plan_, .rejected = {}});
    model_->apply(update_);
  }

  void serialize(Archive& archive) {
    archive(rounds_);
    workload_->serialize(archive);
  }

 private:
  tasks::LearningTask task_;
  std::unique_ptr<protocol::Workload> workload_;
  protocol::ModelWorkload* model_;  // the same object
  protocol::WorkPlan plan_;
  std::vector<double> update_;
  std::vector<double> first_;
  Round rounds_ = 0;
};

// Job 0 trains on all rows, and job i + 1 on those of miner i. Each worker finishes a job before it begins the next
// one, so that only a few models are in memory. No result depends on which worker does a job, or when.
class LoneJobs {
 public:
  LoneJobs(const LoneRequest& request, std::size_t workers)
      : request_(request),
        unplaced_(request.task.on_rows(request.task.data(), {})),
        test_rows_(test_rows_by_miner(request.task.partition())),
        workers_(workers) {
    models_.alone.resize(test_rows_.size());
  }

  [[nodiscard]] bool are_done() const {
    return next_job_ > test_rows_.size() &&
           std::ranges::none_of(active_, [](const Active& active) { return active.training != nullptr; });
  }
  [[nodiscard]] LoneModels take() { return std::move(models_); }

  /// The finished part of the work, in rounds of all jobs.
  [[nodiscard]] Round rounds_done() const {
    const auto& held = request_.task.partition().held;
    const auto all = static_cast<double>(request_.task.data()->train_count);
    const auto rounds = static_cast<double>(request_.rounds);
    const std::size_t next = next_job_;
    double work = next == 0 ? 0 : rounds * (all + (next > held.size() ? all : held[next - 1].begin));
    for (const Active& active : active_)
      if (active.training != nullptr)
        work -= static_cast<double>(request_.rounds - active.training->rounds()) *
                static_cast<double>(active.training->task().data()->train_count);
    return static_cast<Round>(std::max(0.0, work) / (2 * all));
  }

  /// Each worker does at least one round, and ends the one in which the time runs out.
  void work_for(Duration slice, const BlockRunner& runner) {
    const auto end = std::chrono::steady_clock::now() + slice;
    active_.resize(std::max(active_.size(), workers_));
    run_blocks(runner, active_.size(), [&](std::size_t worker) {
      Active& active = active_[worker];
      for (bool has_time = true; has_time; has_time = std::chrono::steady_clock::now() < end) {
        if (active.training == nullptr && (worker >= workers_ || !begin_next(active))) return;
        active.training->run_round();
        if (active.training->rounds() == request_.rounds) finish(active);
      }
    });
  }

  void serialize(Archive& archive) {
    std::uint64_t next = next_job_;
    std::vector<std::uint64_t> jobs;
    std::erase_if(active_, [](const Active& active) { return active.training == nullptr; });
    for (const Active& active : active_) jobs.push_back(active.job);
    archive(next, jobs, models_.alone, models_.pooled);
    if (archive.reads()) {
      if (models_.alone.size() != test_rows_.size() ||
          !std::ranges::all_of(jobs, [&](auto job) { return exists(job); }))
        throw UserError("it has other miners");
      next_job_ = next;
      for (const std::uint64_t job : jobs) active_.push_back(begin(job));
    }
    for (const Active& active : active_) archive(*active.training);
  }

 private:
  struct Active {
    std::size_t job = 0;
    std::unique_ptr<LoneTraining> training{};  ///< null: the worker is idle
  };

  [[nodiscard]] bool exists(std::size_t job) const {
    return job == 0 || (job <= test_rows_.size() && !test_rows_[job - 1].empty() &&
                        request_.task.partition().held[job - 1].size() > 0);
  }

  [[nodiscard]] learning::Dataset rows_of(std::size_t job) const {
    const learning::Dataset& data = *request_.task.data();
    if (job == 0) {
      const auto placement = request_.config.task.options_as<learning::LearningTaskConfig>()->placement.make();
      std::vector<std::uint32_t> test(data.rows() - data.train_count);
      std::iota(test.begin(), test.end(), 0U);
      return copy_rows(data, pooled_order(data, *placement, request_.config.seed), test);
    }
    const learning::RowRange held = request_.task.partition().held[job - 1];
    std::vector<std::uint32_t> train(held.size());
    std::iota(train.begin(), train.end(), held.begin);
    return copy_rows(data, train, test_rows_[job - 1]);
  }

  [[nodiscard]] Active begin(std::size_t job) const {
    const auto rows = std::make_shared<const learning::Dataset>(rows_of(job));
    tasks::LearningTask task = unplaced_.on_rows(rows, held_by_one(*rows));
    if (job == 0) task = task.with_training(pooled_training(request_.config, request_.task.partition()));
    return {job, std::make_unique<LoneTraining>(std::move(task), request_.config)};
  }

  bool begin_next(Active& active) {
    for (std::size_t job = next_job_++; job <= test_rows_.size(); job = next_job_++) {
      if (!exists(job)) continue;
      active = begin(job);
      return true;
    }
    return false;
  }

  void finish(Active& active) {
    const LoneTraining& training = *active.training;
    const tasks::FinalModel model = training.task().final_model(training.parameters(), {});
    std::vector<TestedModel> tested =
        active.job == 0
            ? test_by_miner(request_.task, request_.task.final_model(training.parameters(), {}), request_.measure)
            : test_by_miner(training.task(), model, request_.measure);
    if (has_diverged(training.task(), model, training.first_parameters()))
      for (TestedModel& tested_model : tested) tested_model.has_diverged = true;
    if (active.job == 0) {
      models_.pooled = std::move(tested);
    } else {
      models_.alone[active.job - 1] = std::move(tested.front());
    }
    active.training.reset();
  }

  const LoneRequest& request_;
  tasks::LearningTask unplaced_;  // the task without its partition, which would be copied for each miner
  std::vector<std::vector<std::uint32_t>> test_rows_;  // [miners]
  std::size_t workers_;
  std::vector<Active> active_;  // more than the workers if a checkpoint was written with more threads
  std::atomic<std::size_t> next_job_{0};
  LoneModels models_;
};

unsigned lone_workers(const ExperimentConfig& config) {
  const auto training = config.task.options_as<learning::LearningTaskConfig>()->training.make();
  const auto* const sequential = dynamic_cast<const learning::SequentialTraining*>(training.get());
  return sequential != nullptr && sequential->computes_in_order() ? 1 : engine::worker_count(config.runtime.threads);
}

// Returns the number of the checkpoint, by which the later of two is known; 0 if there is none.
std::uint64_t restore_jobs(Checkpoints& checkpoints, LoneJobs& jobs) {
  const std::optional<Checkpoint> checkpoint = checkpoints.load_latest(kLoneCheckpoints);
  if (!checkpoint) return 0;
  try {
    Archive archive{checkpoint->state};
    jobs.serialize(archive);
    archive.finish();
  } catch (const UserError& error) {
    throw OutdatedCheckpoint(fmt::format("the state of \"compare\" cannot be read: {}", error.what()));
  }
  return checkpoint->round;
}

}  // namespace

LoneModels train_alone_and_pooled(const LoneRequest& request, const SimulateOptions& options) {
  const ExperimentConfig& config = request.config;
  // A run that has no checkpoints itself is never resumed.
  const bool can_resume = config.runtime.clock == Clock::simulated;
  Checkpoints* const checkpoints = can_resume ? options.checkpoints : nullptr;
  // NOLINTNEXTLINE(misc-const-correctness): a stop request changes it.
  RunStop stop{options.stop, checkpoints != nullptr ? 2 * kLongestSlice : Duration{0}};
  const Interruptible interruptible{stop.abandoned()};
  const unsigned workers = lone_workers(config);
  const BlockRunner runner = engine::block_runner(workers);
  LoneJobs jobs{request, workers};
  std::uint64_t saved = checkpoints != nullptr ? restore_jobs(*checkpoints, jobs) : 0;
  if (options.progress != nullptr) options.progress->comparison_begins("alone and pooled", 1, 1);
  for (Duration slice = kLongestSlice / 1024; !jobs.are_done(); slice = std::min(2 * slice, kLongestSlice)) {
    jobs.work_for(slice, runner);
    protocol::RoundRecord record;
    record.round = jobs.rounds_done();
    if (options.progress != nullptr && record.round > 0) options.progress->round_finished(record);
    const bool must_stop = stop.is_requested() && !jobs.are_done();
    if (checkpoints != nullptr && (must_stop || checkpoints->is_due()))
      checkpoints->write(kLoneCheckpoints, ++saved, [&](Archive& archive) { jobs.serialize(archive); });
    if (must_stop) throw Interrupted{};
  }
  return jobs.take();
}

}  // namespace stakemine::experiment
