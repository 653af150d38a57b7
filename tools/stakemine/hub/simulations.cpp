// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/simulations.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/run_job.hpp"
#include "stakemine/report/whatif.hpp"

#include "core/shell_command.hpp"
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

}  // namespace

struct RunState {
  std::string id;
  std::string state = "running";
  std::string started{};
  std::string error{};
  std::uint64_t round = 0;
  bool has_folder = false;
};

// A run that the hub keeps, with its thread.
class Simulations::Run final : public experiment::ProgressObserver {
 public:
  Run(std::string id, experiment::ExperimentConfig config, const std::filesystem::path& root, const Tell& tell)
      : config_(std::move(config)), tell_(tell) {
    report::RunJobOptions options;
    options.out = root / id;
    options.command_line = {"stakemine", "run", root / id / "config.json", "--out", root / id, "--resume"};
    options.progress = this;
    job_.emplace(config_, std::move(options));
    state_.id = std::move(id);
    state_.started = report::current_time_utc();
    say();
    thread_ = std::jthread([this](const std::stop_token& stop) { work(stop); });
  }

  void stop() { thread_.request_stop(); }
  void wait() {
    if (thread_.joinable()) thread_.join();
  }
  [[nodiscard]] const experiment::ExperimentConfig& config() const { return config_; }
  [[nodiscard]] RunState state() const {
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
    bool has_folder = false;
    try {
      const report::RunJobResult done = job_->run(stop);
      const experiment::Summary& summary = done.result.summary;
      has_folder = !done.directory.empty();
      error = report::dead_end(summary);
      if (error.empty()) state = summary.interrupted ? "interrupted" : "done";
    } catch (const std::exception& failure) {
      error = failure.what();
    }
    job_.reset();  // unlocks the run directory, so that another process can resume the run
    {
      const std::scoped_lock lock{mutex_};
      state_.state = std::move(state);
      state_.error = std::move(error);
      state_.has_folder = has_folder;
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
    members.count("rounds", config_.rounds);
    members.number("virtual_time_s", time_s_);
    members.number("test_accuracy", accuracy_);
    if (!state_.error.empty()) members.text("error", state_.error);
    json.end_object();
    tell_(state_.id, std::move(text).str());
  }

  experiment::ExperimentConfig config_;
  const Tell& tell_;
  mutable std::mutex mutex_;
  RunState state_;
  std::optional<double> time_s_, accuracy_;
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

std::string Simulations::answer(experiment::ExperimentConfig network, double target, double within_s,
                                const std::stop_token& stop) const {
  const auto began = SteadyClock::now();
  if (threads_ > 0) network.runtime.threads = threads_;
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

std::string Simulations::start(experiment::ExperimentConfig network) {
  if (threads_ > 0) network.runtime.threads = threads_;
  const std::scoped_lock lock{mutex_};
  if (std::ranges::count_if(runs_, [](const auto& run) { return run.second->state().state == "running"; }) >=
      static_cast<std::ptrdiff_t>(kMostRunning))
    throw UserError(fmt::format("{} runs are in progress; wait for one or stop one", kMostRunning));
  std::filesystem::create_directories(root_);
  for (std::uint64_t number = 1;; ++number) {
    const std::string id = fmt::format("hub-{}", number);
    if (runs_.contains(id) || path_exists(root_ / id) || path_exists(root_ / (id + ".checkpoints")) ||
        path_exists(root_ / (id + ".partial-1")))
      continue;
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

OwnRuns Simulations::own_runs() const {
  const std::scoped_lock lock{mutex_};
  OwnRuns own;
  for (const auto& [id, run] : runs_) {
    const RunState state = run->state();
    if (state.state == "running") own.running.push_back(id);
    if (state.state != "failed" || state.has_folder) continue;
    own.failed.push_back(config::Value::make_object({{"id", id},
                                                     {"state", state.state},
                                                     {"reason", state.error},
                                                     {"started", state.started},
                                                     {"description", run->config().description_text},
                                                     {"digest", nullptr}}));
  }
  return own;
}

std::vector<std::string> Simulations::finish() {
  const std::scoped_lock lock{mutex_};
  for (const auto& [id, run] : runs_) run->stop();
  std::vector<std::string> lines;
  for (const auto& [id, run] : runs_) {
    run->wait();
    const RunState state = run->state();
    if (state.state != "interrupted") continue;
    const std::filesystem::path folder = root_ / id;
    const bool can_resume =
        path_exists(folder / "config.json") && run->config().runtime.clock != experiment::Clock::wall;
    const std::string command =
        shell_command({"stakemine", "run", folder / "config.json", "--resume", "--out", folder});
    lines.push_back(fmt::format("{} was interrupted after {} of {} rounds{}", id, state.round, run->config().rounds,
                                can_resume ? ". To continue it: " + command : ", and cannot be resumed."));
  }
  return lines;
}

}  // namespace stakemine::tools::hub
