// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/stress/stress.hpp"

#include "engine/workers.hpp"
#include "experiment/config/defaults.hpp"
#include "stress/checked_history.hpp"
#include "stress/delivery_record.hpp"
#include "stress/early_ends.hpp"
#include "stress/network_trials.hpp"
#include "stress/own/member_check.hpp"
#include "stress/own/work_checks.hpp"
#include "stress/own/work_guard.hpp"
#include "stress/random_faults.hpp"
#include "stress/simulate_trial.hpp"
#include "stress/time_limit.hpp"
#include "stress/usage.hpp"
#include "stress/watchdog.hpp"
#include "stress/without_simulated_time.hpp"

#include <algorithm>
#include <chrono>
#include <mutex>
#include <string>
#include <utility>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

// Counts the messages of rounds, and measures their durations, which do not include loading the data.
class RoundClock final : public protocol::RoundObserver {
 public:
  void round_finished(const protocol::RoundRecord& round) override {
    const double duration_s = round["duration_s"].value_or(0);
    latencies_.record(0, duration_from_seconds(duration_s).count());
    const std::scoped_lock lock{mutex_};
    total_s_ += duration_s;
    deepest_queue_ = std::max(deepest_queue_.value_or(0), round.waits.deepest_queue);
    messages_ += static_cast<std::uint64_t>(round["messages"].value_or(0));
  }
  [[nodiscard]] std::uint64_t messages() const { return messages_; }
  [[nodiscard]] std::optional<std::uint64_t> deepest_queue() const { return deepest_queue_; }
  // Another thread may call this during a run.
  [[nodiscard]] StressProgress progress(std::uint64_t all_messages, double elapsed_s) const {
    const std::scoped_lock lock{mutex_};
    return {all_messages, elapsed_s, messages_, total_s_};
  }
  void report(StressCell& cell) const {
    cell.timed_messages = messages_;
    cell.timed_s = total_s_;
    if (total_s_ > 0) cell.messages_a_second = static_cast<double>(messages_) / total_s_;
    const Histogram measured = latencies_.sum();
    cell.latencies = measured.count();
    const double interval_s = total_s_ / static_cast<double>(std::max<std::uint64_t>(1, measured.count()));
    const Histogram corrected = measured.corrected(std::max<std::int64_t>(1, duration_from_seconds(interval_s).count()));
    for (std::size_t i = 0; i < kQuantiles.size(); ++i) {
      cell.latency_s[i] = 1e-9 * static_cast<double>(measured.quantile_ns(kQuantiles[i]));
      cell.corrected_s[i] = std::max(cell.latency_s[i], 1e-9 * static_cast<double>(corrected.quantile_ns(kQuantiles[i])));
    }
    cell.longest_wait_s = 1e-9 * static_cast<double>(latencies_.longest_ns());
  }

 private:
  LatencyRecorder latencies_{1};
  mutable std::mutex mutex_;  // keeps total_s_ in step with messages_
  double total_s_ = 0;
  std::optional<std::uint64_t> deepest_queue_;
  std::atomic<std::uint64_t> messages_{0};
};

// Enough rounds for all combinations of faults. The run under the wall clock may have many more.
constexpr std::uint64_t kMostFaultyRounds = 100;

// The updates of an asynchronous round may have been assigned in earlier ones, and secure aggregation has several
// phases. A checker sends several copies in one response, and a leader that has failed ignores responses. If
// goodbyes end assignments, their messages are no events of the engine, just like those of `dispatch`.
bool has_one_exchange_per_round(const experiment::ExperimentConfig& config) {
  const auto votes = config.consensus ? config.consensus.make()->vote_options() : std::nullopt;
  if (config.protocol.verification || (votes && votes->leader)) return false;
  const auto leaves = [](const network::ChurnConfig& churn) { return churn.effect == network::WhenDown::leave; };
  if (experiment::notices_leave(config) && std::ranges::any_of(config.faults.churn, leaves)) return false;
  return !config.protocol.is_asynchronous() && !config.protocol.dispatch && !config.protocol.accumulate &&
         !(config.privacy && config.privacy->secure_aggregation);
}

// Runs the first rounds in virtual time, with the faults of the config, and tests them against the laws of a round.
void check_first_rounds(experiment::ExperimentConfig config, experiment::SimulateOptions options, Verdicts& verdicts) {
  const std::uint64_t fitting = std::max<std::uint64_t>(1, CheckedHistory::kMostRows / 10 / config.miner_count());
  config.rounds = std::min({config.rounds, kMostFaultyRounds, fitting});
  config.runtime.clock = experiment::Clock::simulated;
  CheckedHistory history;
  history.follow(config, options, verdicts);
  history.check(config, simulate_trial(config, options), verdicts);
}

// Runs the network with random faults in virtual time. The results must agree with the delivered messages and must not
// depend on the number of threads.
void check_under_faults(experiment::ExperimentConfig config, double longest_round_s, std::uint64_t seed,
                        const experiment::SimulateOptions& options, Verdicts& verdicts) {
  config.rounds = std::min(config.rounds, kMostFaultyRounds);
  config.runtime.clock = experiment::Clock::simulated;
  const unsigned threads = std::max(2U, engine::worker_count(config.runtime.threads));
  config = with_random_faults(std::move(config), longest_round_s, seed);
  DeliveryRecord deliveries;
  experiment::SimulateOptions recorded = options;
  recorded.events = &deliveries;
  CheckedHistory history;
  history.follow(config, recorded, verdicts);
  config.runtime.threads = 1;
  const TrialEnding on_one = try_trial(config, recorded);
  config.runtime.threads = threads;
  const TrialEnding on_many = try_trial(config, options);
  const experiment::RunResult &alone = on_one.result, &together = on_many.result;
  if (alone.summary.interrupted || together.summary.interrupted) return;
  // Random faults may delay the first round until all miners are gone. That is no fault of the engine.
  if (!on_one.error.empty() || !on_many.error.empty()) {
    verdicts.expect(Invariant::equals_virtual, on_one.error == on_many.error, [&] {
      return fmt::format(R"(with the faults of seed {}, {} threads end with "{}", one thread ends with "{}")", seed,
                         threads, on_many.error, on_one.error);
    });
    return;
  }
  history.check(config, alone, verdicts);
  if (has_one_exchange_per_round(config)) deliveries.compare_with(alone, verdicts);
  verdicts.expect(Invariant::stake_conserved, alone.summary.money.ledger.conserved(),
                  [] { return std::string{"the sums of the ledger do not agree in a run with faults"}; });
  verdicts.expect(Invariant::equals_virtual, alone.summary.digest == together.summary.digest, [&] {
    return fmt::format("with the faults of seed {}, {} threads give the digest {}, one thread gives {}", seed, threads,
                       together.summary.digest, alone.summary.digest);
  });
}

// A run in virtual time can break an invariant, but does not show that one holds on threads.
void add_violations(const Verdicts& simulated, Verdicts& verdicts) {
  for (const Outcome& outcome : simulated.outcomes())
    for (const std::string& example : outcome.examples) verdicts.broken(outcome.invariant, "in virtual time: " + example);
}

// Rounds that give up their work can be short, so a broken network could seem faster than a sound one.
bool loses_most_shards(const experiment::ExperimentConfig& config, const experiment::RunResult& run) {
  double shards = 0, lost = 0;
  for (const protocol::RoundRecord& round : run.rounds) {
    shards += round["shards"].value_or(0);
    lost += round["lost_shards"].value_or(0);
  }
  // An asynchronous round counts only the shards that have arrived.
  return lost > (config.protocol.is_asynchronous() ? shards : shards - lost);
}

void test_network(const NetworkStress& network, const StressOptions& options, Verdicts& verdicts, StressCell& cell) {
  // A simulation is followed by a run on threads, its replay and a batched run, which each take about as long.
  constexpr double kShareOfSimulation = 0.15, kSimulationsPerCheck = 2;
  experiment::ExperimentConfig whole = network.config;
  whole.report.attack_baselines = false;
  whole.report.fault_baselines = false;
  whole.report.privacy_costs = false;
  whole.report.split_pairs = 0;
  whole.stop_when.reset();  // Runs under both clocks must have the same rounds.
  Verdicts of_simulations;
  const TimeLimit limit{options.stop, network.replay.empty() ? network.duration_s : std::nullopt};
  StressOptions limited = options;
  limited.stop = limit.stop();
  constexpr Duration kTick = std::chrono::milliseconds{100};
  RoundClock measured, disturbed, others, simulated;
  const auto tick = [&](std::uint64_t count, double elapsed_s) {
    if (options.tick) options.tick(count, elapsed_s);
    if (options.progress) options.progress(measured.progress(count, elapsed_s));
  };
  std::optional<engine::Ticker> preparing;
  if (options.tick || options.progress)
    preparing.emplace(kTick, [&, waited = Duration{}]() mutable { tick(0, seconds(waited += kTick)); });
  NetworkTrials trials{without_simulated_time(whole), limited, verdicts, kShareOfSimulation * limit.left_s()};
  whole.rounds = std::max<Round>(1, trials.most_rounds());
  // On threads, such a network has another queue than its config describes.
  const bool simulates_queue =
      !cell.left_out.empty() || (whole.protocol.message_time_s > 0 && whole.runtime.delay_scale == 0);
  RoundClock first_rounds;
  if (simulates_queue)
    check_first_rounds(whole, {.stop = limited.stop, .observers = {&first_rounds}, .data = &trials.data()}, of_simulations);
  const auto fault = network.replay.empty()
                         ? find_fault_of_members(whole, {.stop = limited.stop, .data = &trials.data()})
                         : std::nullopt;
  if (fault && fault->invariant == Invariant::work_repeats) {  // Every comparison of two runs would fail.
    cell.outcomes = verdicts.outcomes();
    cell.unchecked = {"the network on threads, since your code does not repeat"};
    blame_work(cell, fault->invariant, fault->sentence);
    return;
  }
  preparing.reset();

  const auto messages = [&] { return measured.messages() + disturbed.messages() + others.messages(); };
  UsageMeter meter;
  const double simulation_s = trials.simulated().summary.wall_time_s;
  StressOptions patient = limited;  // A round may take as long as the whole simulation did.
  patient.tick = tick;
  patient.patience += duration_from_seconds(4 * simulation_s);
  const Watchdog watchdog{patient, verdicts, messages, [&, seen = std::uint64_t{0}]() mutable {
                            // A WorkGuard judges the calls of a user's code.
                            return trials.is_alive() || has_running_call(whole.task) ||
                                   std::exchange(seen, simulated.messages()) != simulated.messages();
                          }};
  if (network.replay.empty())
    check_early_ends(whole.runtime.threads, watchdog.stop(), verdicts);
  const double began_s = limit.elapsed_s();
  const double until_s = network.duration_s.value_or(began_s + (network.messages ? 1e9 : kUsualDurationS));
  if (!network.replay.empty()) trials.replay(network.replay, {.stop = watchdog.stop()}, cell);
  // On threads, all miners may be gone before the first round ends. The wanted messages would then never come.
  constexpr std::uint64_t kMaxEmptyRuns = 20;
  std::uint64_t empty_runs = 0;
  for (std::uint64_t run = 0; network.replay.empty() && verdicts.clean() && !watchdog.stop().stop_requested(); ++run) {
    const RunVariation variation = trials.variation(run);
    const std::uint64_t messages_before = messages();
    RoundClock& unmeasured = variation.fault_seed || variation.pause_seed ? disturbed : others;
    RoundClock& clock = trials.is_measured(variation) ? measured : unmeasured;
    const double longest_s = network.duration_s ? (limit.left_s() - kSimulationsPerCheck * simulation_s) / 2
                                                : until_s - began_s;
    trials.run(variation, {.stop = watchdog.stop(), .observers = {&clock}, .chaos = options.chaos},
               longest_s, cell);
    if (!watchdog.stop().stop_requested() || watchdog.stuck()) cell.messages = messages();  // Only these were checked.
    if (variation.fault_seed)
      check_under_faults(whole, trials.longest_round_s(), *variation.fault_seed,
                         {.stop = watchdog.stop(), .observers = {&simulated}, .data = &trials.data()}, of_simulations);
    empty_runs = messages() == messages_before ? empty_runs + 1 : 0;
    const bool has_enough = limit.elapsed_s() >= until_s || cell.messages >= network.messages.value_or(UINT64_MAX) ||
                            (network.messages && empty_runs >= kMaxEmptyRuns);
    if ((run + 1) % trials.kinds() == 0 && has_enough) break;
  }
  cell.elapsed_s = limit.elapsed_s() - began_s;
  // The new folder may replace the one that had the recording.
  if (!network.replay.empty() && !verdicts.clean()) cell.failed_run = FailedRun{network.replay, {}};
  cell.interrupted = options.stop.stop_requested() && !watchdog.stuck();
  if (cell.interrupted) cell.elapsed_s += began_s;
  if (network.replay.empty() && verdicts.clean()) {
    cell.unchecked = trials.unchecked();
    if (network.config.stop_when) cell.unchecked.emplace_back("`stop_when`, since all runs must have the same rounds");
    if (cell.left_out.empty() && loses_most_shards(whole, trials.simulated()))
      cell.unchecked.emplace_back("the speed of complete rounds, since the simulated ones lost most of their shards");
    cell.is_out_of_time = !cell.interrupted && trials.lacked_time();
  }
  meter.report(cell);
  measured.report(cell);
  if (cell.messages == 0) cell.messages_a_second = 0;  // So `--fail-if "rate < 1"` fails if no run was checked.
  cell.deepest_queue = std::max(measured.deepest_queue(), others.deepest_queue());  // A batched run has no queue.
  if (simulates_queue) cell.deepest_queue = first_rounds.deepest_queue();
  add_violations(of_simulations, verdicts);
  cell.outcomes = verdicts.outcomes();
  // Any other violation may also explain why two runs differ.
  if (verdicts.clean() && fault) blame_work(cell, fault->invariant, fault->sentence);
}

}  // namespace

StressCell run_network(const NetworkStress& network, const StressOptions& options) {
  StressCell cell;
  cell.nodes = network.config.miner_count();
  cell.threads = network.replay.empty() ? engine::worker_count(network.config.runtime.threads) : 1;
  cell.left_out = left_out_of(network.config);
  cell.asked_messages = network.messages;
  cell.asked_s = network.duration_s;
  Verdicts verdicts;
  try {
    test_network(network, options, verdicts, cell);
  } catch (const MemberError& mistake) {
    if (!network.replay.empty()) cell.failed_run = FailedRun{network.replay, {}};
    cell.outcomes = verdicts.outcomes();
    cell.unchecked = {"the network after the mistake in your code"};
    blame_work(cell, Invariant::work_returns,
               fmt::format("A run {} ended: {}", cell.failed_run ? "on threads" : "of the network", mistake.what()));
  }
  return cell;
}

}  // namespace stakemine::stress
