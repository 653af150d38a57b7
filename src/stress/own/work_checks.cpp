// SPDX-License-Identifier: Apache-2.0
#include "stress/own/work_checks.hpp"

#include "stakemine/engine/workers.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "tasks/own/own_work_task.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>

namespace stakemine::stress {
namespace {

constexpr Round kMostCheckedRounds = 100;
// Least time for which calls overlap: in the first round, and in all others together.
constexpr double kOverlap_s = 0.3;

// Gives missing shards to a neighbour.
std::vector<protocol::MinerShards> without_gaps(std::span<const protocol::MinerShards> accepted, std::uint64_t shards) {
  std::vector<protocol::MinerShards> parts(accepted.begin(), accepted.end());
  parts.front().shards.first = 0;
  for (std::size_t index = 0; index < parts.size(); ++index)
    parts[index].shards.count =
        (index + 1 < parts.size() ? parts[index + 1].shards.first : shards) - parts[index].shards.first;
  return parts;
}

// A mistake ends the run.
void count_check(Outcome& outcome, const std::string& mistake) {
  ++outcome.checks;
  if (mistake.empty()) return;
  ++outcome.broken;
  outcome.examples.push_back(mistake);
  throw Interrupted{};
}

// One thread in virtual time gives the states and the divisions of the first rounds.
std::vector<Outcome> check_work(experiment::ExperimentConfig config, const std::stop_token& stop) {
  Outcome repeats{.invariant = Invariant::work_repeats, .examples = {}}, divides = repeats, returns = repeats;
  divides.invariant = Invariant::work_divides;
  returns.invariant = Invariant::work_returns;
  config.rounds = std::min(config.rounds, kMostCheckedRounds);
  config.runtime.clock = experiment::Clock::simulated;
  config.runtime.threads = 1;
  config.report.fault_baselines = false;
  config.report.split_pairs = 0;
  tasks::OwnWorkTask::Options task = *tasks::own_work_of(config.task);
  RacePlace where = RacePlace::child_process;
  task.inspect = [&](Round number, const tasks::ShardCode& code, std::span<const protocol::MinerShards> accepted) {
    const std::vector<protocol::MinerShards> parts = without_gaps(accepted, code.shards());
    // The unused work also shows races in what only its first call does.
    const DividedRound round{.number = number, .code = number == 1 ? task.code.get() : &code, .parts = parts};
    count_check(repeats, find_race(round, kOverlap_s / static_cast<double>(number == 1 ? 1 : config.rounds), where));
    count_check(divides, find_dependence_on_division({.number = number, .code = &code, .parts = parts}));
  };
  task.notice_fault = [&](const std::string& fault) { returns.examples = {"The run ended, because " + fault}; };
  config.task = tasks::OwnWorkTask::choose(task);
  try {
    returns.checks = experiment::simulate(config, {.stop = stop}).summary.rounds;
  } catch (const RunError&) {
    if (returns.examples.empty()) throw;
  }
  returns.broken = returns.examples.size();
  returns.checks += returns.broken;
  return {repeats, divides, returns};
}

}  // namespace

StressCell check_work_and_network(const NetworkStress& network, const StressOptions& options) {
  if (tasks::own_work_of(network.config.task) == nullptr) return run_network(network, options);
  const std::vector<Outcome> of_work = check_work(network.config, options.stop);
  StressCell cell;
  if (std::ranges::all_of(of_work, [](const Outcome& outcome) { return outcome.broken == 0; })) {
    cell = run_network(network, options);
  } else {
    cell.nodes = network.config.miner_count();
    cell.threads = engine::worker_count(network.config.runtime.threads);
    cell.outcomes = Verdicts{}.outcomes();
  }
  cell.outcomes.insert(cell.outcomes.end(), of_work.begin(), of_work.end());
  return cell;
}

}  // namespace stakemine::stress
