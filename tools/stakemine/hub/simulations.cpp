// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/simulations.hpp"

#include "stakemine/config/document.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/run_job.hpp"
#include "stakemine/report/whatif.hpp"

#include "input/json/json.hpp"
#include "report/store/json_members.hpp"

#include <algorithm>
#include <chrono>
#include <sstream>
#include <thread>
#include <utility>

#include <fmt/core.h>

namespace stakemine::tools::hub {
namespace {

using SteadyClock = std::chrono::steady_clock;
constexpr std::size_t kMostRunning = 16;
constexpr std::chrono::milliseconds kMessageInterval{110};  // no second has more than ten messages of a run

experiment::ExperimentConfig read(const config::Value& document, std::uint32_t threads) {
  experiment::ExperimentConfig config = experiment::read_config_value(document, "config", ".");
  if (threads > 0) config.runtime.threads = threads;
  return config;
}

}  // namespace

// A run that the hub keeps, with its thread.
class Simulations::Run final : public experiment::ProgressObserver {
 public:
  Run(std::string id, experiment::ExperimentConfig config, const std::filesystem::path& root, const Tell& tell)
      : config_(std::move(config)), tell_(tell) {
    report::RunJobOptions options;
    options.out = root / id;
    options.command_line = {"stakemine", "run", (root / id / "config.json").string()};
    options.progress = this;
    job_.emplace(config_, std::move(options));
    state_.id = std::move(id);
    state_.state = "running";
    state_.started = report::current_time_utc();
    state_.rounds = config_.rounds;
    state_.description = config_.description_text;
    state_.seed = config_.seed;
    state_.miners = config_.miner_count();
    say();
    thread_ = std::jthread([this](const std::stop_token& stop) { work(stop); });
  }

  void stop() { thread_.request_stop(); }
  [[nodiscard]] StartedRun state() const {
    const std::scoped_lock lock{mutex_};
    return state_;
  }

  void round_finished(const protocol::RoundRecord& record) override {
    if (is_comparing_) return;
    const auto now = SteadyClock::now();
    {
      const std::scoped_lock lock{mutex_};
      state_.round = record.round;
      time_s_ = record["virtual_time_s"];
      if (const auto accuracy = record["test_accuracy"]) accuracy_ = accuracy;
    }
    if (now - told_ < kMessageInterval) return;
    told_ = now;
    say();
  }
  void comparison_begins(const std::string&, std::uint64_t, std::uint64_t) override { is_comparing_ = true; }

 private:
  void work(const std::stop_token& stop) {
    std::string state = "failed", error;
    try {
      const experiment::Summary summary = job_->run(stop).result.summary;
      error = report::dead_end(summary);
      if (error.empty()) state = summary.interrupted ? "interrupted" : "done";
    } catch (const std::exception& failure) {
      error = failure.what();
    }
    job_.reset();  // unlocks the run directory, so that another process can resume the run
    {
      const std::scoped_lock lock{mutex_};
      state_.state = std::move(state);
      error_ = std::move(error);
    }
    std::this_thread::sleep_until(told_ + kMessageInterval);
    say();
  }

  void say() {
    std::ostringstream text;
    config::JsonTextWriter json{text, config::Layout::compact};
    report::JsonMembers members{json};
    const std::scoped_lock lock{mutex_};
    json.begin_object();
    members.text("run", state_.id);
    members.text("state", state_.state);
    members.count("round", state_.round);
    members.count("rounds", state_.rounds);
    members.number("virtual_time_s", time_s_);
    members.number("test_accuracy", accuracy_);
    if (!error_.empty()) members.text("error", error_);
    json.end_object();
    tell_(state_.id, std::move(text).str());
  }

  experiment::ExperimentConfig config_;
  const Tell& tell_;
  mutable std::mutex mutex_;
  StartedRun state_;
  std::optional<double> time_s_, accuracy_;
  std::string error_;
  bool is_comparing_ = false;
  SteadyClock::time_point told_ = SteadyClock::now();
  std::optional<report::RunJob> job_;
  std::jthread thread_;
};

Simulations::Simulations(std::filesystem::path root, std::uint32_t threads, Tell tell)
    : root_(std::move(root)), threads_(threads), tell_(std::move(tell)) {}

Simulations::~Simulations() {
  for (const auto& [id, run] : runs_) run->stop();
}

std::string Simulations::answer(const config::Value& config, double target, double within_s,
                                const std::stop_token& stop) const {
  const auto began = SteadyClock::now();
  experiment::ExperimentConfig network = read(config, threads_);
  network.report = {.attack_baselines = false, .fault_baselines = false, .privacy_costs = false, .split_pairs = 0};
  report::RunJobOptions options;
  options.time_limit_s = within_s;
  options.target_accuracy = target;
  report::RunJob job{network, std::move(options)};
  const report::RunJobResult done = job.run(stop);
  constexpr std::size_t kPoints = 800;
  std::ostringstream text;
  config::JsonTextWriter json{text, config::Layout::compact};
  json.begin_object();
  report::write_answer(json, report::answer_target(done.result, kPoints));
  report::JsonMembers{json}.number("took_s", std::chrono::duration<double>(SteadyClock::now() - began).count());
  json.end_object();
  return std::move(text).str();
}

std::string Simulations::start(const config::Value& config) {
  const experiment::ExperimentConfig network = read(config, threads_);
  const std::scoped_lock lock{mutex_};
  if (std::ranges::count_if(runs_, [](const auto& run) { return run.second->state().state == "running"; }) >=
      static_cast<std::ptrdiff_t>(kMostRunning))
    throw UserError(fmt::format("{} runs are in progress; wait for one or stop one", kMostRunning));
  std::filesystem::create_directories(root_);
  for (std::uint64_t number = 1;; ++number) {
    const std::string id = fmt::format("hub-{}", number);
    if (runs_.contains(id) || path_exists(root_ / id) || path_exists(root_ / (id + ".checkpoints"))) continue;
    try {
      runs_.emplace(id, std::make_unique<Run>(id, network, root_, tell_));
      return id;
    } catch (const InUseError&) {  // another process took this name at the same time
      continue;
    }
  }
}

bool Simulations::stop(const std::string& id) {
  const std::scoped_lock lock{mutex_};
  const auto run = runs_.find(id);
  if (run == runs_.end() || run->second->state().state != "running") return false;
  run->second->stop();
  return true;
}

std::vector<StartedRun> Simulations::started() const {
  const std::scoped_lock lock{mutex_};
  std::vector<StartedRun> all;
  for (const auto& [id, run] : runs_) {
    StartedRun state = run->state();
    if (!path_exists(root_ / id / "summary.json")) all.push_back(std::move(state));
  }
  std::ranges::stable_sort(all, std::greater{}, &StartedRun::started);
  return all;
}

bool Simulations::has_interrupted() const {
  const std::scoped_lock lock{mutex_};
  return std::ranges::any_of(runs_, [](const auto& run) {
    const std::string state = run.second->state().state;
    return state == "running" || state == "interrupted";
  });
}

}  // namespace stakemine::tools::hub
