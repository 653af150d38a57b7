// SPDX-License-Identifier: Apache-2.0
#include "stakemine/engine/workers.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/stress/stress.hpp"

#include "stress/checked_history.hpp"
#include "stress/delivery_record.hpp"
#include "stress/random_faults.hpp"
#include "stress/result_checks.hpp"
#include "stress/usage.hpp"
#include "stress/watchdog.hpp"
#include "stress/without_simulated_time.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

using SteadyClock = std::chrono::steady_clock;

// Measures the durations of rounds. The watchdog uses their number as progress.
class RoundClock final : public protocol::RoundObserver {
 public:
  void round_finished(const protocol::RoundRecord&) override {
    const auto now = SteadyClock::now();
    latencies_.record(0, Duration{now - last_}.count());
    last_ = now;
  }
  void begin_run() { last_ = SteadyClock::now(); }
  [[nodiscard]] const LatencyRecorder& latencies() const { return latencies_; }

 private:
  LatencyRecorder latencies_{1};
  SteadyClock::time_point last_ = SteadyClock::now();
};

// Enough rounds for all combinations of faults. The run under the wall clock may have many more.
constexpr std::uint64_t kMostFaultyRounds = 100;

// The updates of an asynchronous round may have been assigned in earlier ones, and secure aggregation has several
// phases.
bool has_one_exchange_per_round(const experiment::ExperimentConfig& config) {
  return !config.protocol.is_asynchronous() && !(config.privacy && config.privacy->secure_aggregation);
}

// Runs the first rounds in virtual time, with the faults of the config, and tests them against the laws of a round.
void check_first_rounds(experiment::ExperimentConfig config, experiment::SimulateOptions options, Verdicts& verdicts) {
  const std::uint64_t fitting = std::max<std::uint64_t>(1, CheckedHistory::kMostRows / 10 / config.miner_count());
  config.rounds = std::min({config.rounds, kMostFaultyRounds, fitting});
  config.runtime.clock = experiment::Clock::simulated;
  CheckedHistory history;
  options.history = &history;
  history.check(config, experiment::simulate(config, options), verdicts);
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
  recorded.history = &history;
  config.runtime.threads = 1;
  const experiment::RunResult alone = experiment::simulate(config, recorded);
  config.runtime.threads = threads;
  const experiment::RunResult together = experiment::simulate(config, options);
  if (alone.summary.interrupted || together.summary.interrupted) return;
  history.check(config, alone, verdicts);
  if (has_one_exchange_per_round(config)) deliveries.compare_with(alone, verdicts);
  verdicts.expect(Invariant::stake_conserved, alone.summary.money.ledger.conserved(),
                  [] { return std::string{"the sums of the ledger do not agree in a run with faults"}; });
  verdicts.expect(Invariant::equals_virtual, alone.summary.digest == together.summary.digest, [&] {
    return fmt::format("with the faults of seed {}, {} threads give the digest {}, one thread gives {}", seed, threads,
                       together.summary.digest, alone.summary.digest);
  });
}

}  // namespace

StressCell run_network(const NetworkStress& network, const StressOptions& options) {
  experiment::ExperimentConfig whole = network.config;
  whole.report.attack_baselines = false;
  whole.report.fault_baselines = false;
  whole.report.privacy_costs = false;
  whole.stop_when.reset();  // Runs under both clocks must have the same rounds.
  experiment::ExperimentConfig config = without_simulated_time(whole);
  config.runtime.clock = experiment::Clock::simulated;
  const experiment::RunResult simulated = experiment::simulate(config, {.stop = options.stop});
  config.runtime.clock = experiment::Clock::wall;

  Verdicts verdicts;
  check_first_rounds(whole, {.stop = options.stop}, verdicts);
  RoundClock clock, faulty_rounds;
  double longest_round_s = 0;
  for (const protocol::RoundRecord& round : simulated.rounds)
    longest_round_s = std::max(longest_round_s, round["duration_s"].value_or(0));
  StressCell cell;
  cell.nodes = config.miner_count();
  cell.left_out = left_out_of(network.config);
  const UsageMeter meter;
  const Watchdog watchdog{options, verdicts,
                          [&] { return clock.latencies().count() + faulty_rounds.latencies().count(); }};
  const auto began = SteadyClock::now();
  std::uint64_t repetitions = 0;
  const double until_s = network.duration_s.value_or(network.messages ? 1e9 : kUsualDurationS);
  do {
    clock.begin_run();
    const experiment::RunResult real =
        experiment::simulate(config, {.stop = watchdog.stop(), .observers = {&clock}, .chaos = options.chaos});
    cell.threads = real.summary.threads;
    cell.messages += real.summary.messages;
    cell.elapsed_s = std::chrono::duration<double>(SteadyClock::now() - began).count();
    if (watchdog.stop().stop_requested() || simulated.summary.interrupted) {
      cell.interrupted = !watchdog.stuck();
      break;
    }
    verdicts.checked(Invariant::quiescent);
    compare_networks(real, simulated, verdicts);
    if (options.chaos)
      check_under_faults(whole, longest_round_s, options.chaos->seed + repetitions++,
                         {.stop = watchdog.stop(), .observers = {&faulty_rounds}}, verdicts);
  } while (cell.elapsed_s < until_s && cell.messages < network.messages.value_or(~std::uint64_t{0}));
  meter.report(cell);
  cell.messages_a_second = static_cast<double>(cell.messages) / cell.elapsed_s;
  const Histogram measured = clock.latencies().sum();
  cell.latencies = measured.count();
  const double interval_s = cell.elapsed_s / static_cast<double>(std::max<std::uint64_t>(1, measured.count()));
  const Histogram corrected = measured.corrected(std::max<std::int64_t>(1, duration_from_seconds(interval_s).count()));
  for (std::size_t i = 0; i < kQuantiles.size(); ++i) {
    cell.latency_s[i] = 1e-9 * static_cast<double>(measured.quantile_ns(kQuantiles[i]));
    cell.corrected_s[i] = 1e-9 * static_cast<double>(corrected.quantile_ns(kQuantiles[i]));
  }
  cell.longest_wait_s = 1e-9 * static_cast<double>(clock.latencies().longest_ns());
  cell.outcomes = verdicts.outcomes();
  return cell;
}

}  // namespace stakemine::stress
