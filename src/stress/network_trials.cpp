// SPDX-License-Identifier: Apache-2.0
#include "stress/network_trials.hpp"

#include "stakemine/core/error.hpp"

#include "experiment/run/wall_run.hpp"
#include "stress/delivery_check.hpp"
#include "stress/random_faults.hpp"
#include "stress/result_checks.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include <fmt/core.h>

namespace stakemine::stress {

NetworkTrials::NetworkTrials(experiment::ExperimentConfig config, const StressOptions& options, Verdicts& verdicts)
    : config_(std::move(config)),
      options_(options),
      verdicts_(verdicts),
      timing_decides_(experiment::timing_decides(config_)),
      can_batch_(!timing_decides_ && config_.runtime.delay_scale == 0) {
  experiment::ExperimentConfig alone = config_;
  alone.runtime.clock = experiment::Clock::simulated;
  alone.runtime.threads = 1;
  simulated_ = experiment::simulate(alone, {.stop = options.stop,
                                            .data = &data_,
                                            .storage = protocol::UpdateStorage::stored,
                                            .recording = timing_decides_ ? nullptr : &expected_});
  config_.runtime.clock = experiment::Clock::wall;
  for (const protocol::RoundRecord& round : simulated_.rounds)
    longest_round_s_ = std::max(longest_round_s_, round["duration_s"].value_or(0));
  // At this pace, the simulated times are about as long as the real work. Deadlines then fall into computations.
  constexpr double kMessage_s = 5e-6, kRound_s = 2e-4, kShortest_s = 1e-6;
  const experiment::Summary& summary = simulated_.summary;
  const double work_s = summary.wall_time_s + kMessage_s * static_cast<double>(summary.messages) +
                        kRound_s * static_cast<double>(summary.rounds);
  usual_pace_ = work_s / std::max(summary.virtual_time_s, kShortest_s);
}

RunVariation NetworkTrials::variation(std::uint64_t run) const {
  constexpr std::array kPaces{1.0, 0.3, 3.0, 0.1, 0.6};
  constexpr double kSmallest = 1e-6, kLargest = 1;
  const std::uint64_t kind = run % kinds(), turn = run / kinds();
  RunVariation chosen{.is_batched = can_batch_ && kind == kinds() - 1};
  if (options_.chaos && kind == 0) chosen.fault_seed = options_.chaos->seed + turn;
  if (!chosen.is_batched && turn % 2 == 1) chosen.pause_seed = turn;
  if (config_.runtime.delay_scale == 0 && (timing_decides_ || chosen.fault_seed))
    chosen.pace = std::clamp(usual_pace_ * kPaces.at(turn % kPaces.size()), kSmallest, kLargest);
  return chosen;
}

bool NetworkTrials::is_measured(const RunVariation& variation) const {
  return variation.is_batched == can_batch_ && !variation.fault_seed && !variation.pause_seed;
}

// A few nodes of each round pause for up to a round. More would keep all threads of the pool asleep.
NodePauses NetworkTrials::pauses_of(const RunVariation& variation) const {
  constexpr double kLargestChance = 0.1, kShortest_s = 1e-3, kLongest_s = 0.02;
  if (!variation.pause_seed) return {};
  const double pace = std::max(variation.pace, config_.runtime.delay_scale);
  return {.seed = *variation.pause_seed,
          .chance = std::min(kLargestChance, 1 / static_cast<double>(config_.miner_count())),
          .longest_s = std::clamp(pace * longest_round_s_, kShortest_s, kLongest_s)};
}

experiment::ExperimentConfig NetworkTrials::prepare(const RunVariation& variation) {
  recording_.has_timing = !variation.is_batched;
  recording_.pace = variation.pace;
  return variation.fault_seed ? with_random_faults(config_, longest_round_s_, *variation.fault_seed) : config_;
}

NetworkTrials::Ending NetworkTrials::play(const experiment::ExperimentConfig& config,
                                          experiment::SimulateOptions options) {
  options.data = &data_;
  options.recording = &recording_;
  try {
    return {.result = experiment::simulate(config, options)};
  } catch (const RunError& error) {
    return {.error = error.what()};
  }
}

std::optional<NetworkTrials::Ending> NetworkTrials::play_again(experiment::ExperimentConfig config,
                                                               const experiment::SimulateOptions& options) {
  config.runtime.threads = 1;
  recording_.rewind();
  const DeliveryCheck deliveries{config, recording_, verdicts_};
  try {
    Ending again = play(config, options);
    verdicts_.checked(Invariant::equals_replay, again.result.summary.rounds);
    return again;
  } catch (const protocol::ReplayDiffers& difference) {
    verdicts_.broken(Invariant::equals_replay, difference.what());
    return std::nullopt;
  }
}

void NetworkTrials::compare_with_simulation() {
  recording_.rewind();
  try {
    for (const protocol::Recording::Entry& entry : expected_.entries) recording_.witness(entry);
    verdicts_.checked(Invariant::equals_virtual, simulated_.summary.rounds);
  } catch (const protocol::ReplayDiffers& difference) {
    verdicts_.broken(Invariant::equals_virtual, difference.what());
  }
}

void NetworkTrials::check_books(const experiment::ExperimentConfig& config, const Ending& ending,
                                CheckedHistory& history) {
  if (!ending.error.empty()) return;
  history.check(config, ending.result, verdicts_, experiment::real_time_factor(config, recording_.pace));
  verdicts_.expect(Invariant::stake_conserved, ending.result.summary.money.ledger.conserved(),
                   [] { return std::string{"the sums of the ledger under the wall clock do not agree"}; });
}

void NetworkTrials::run(const RunVariation& variation, experiment::SimulateOptions options, double longest_s,
                        StressCell& cell) {
  const experiment::ExperimentConfig config = prepare(variation);
  CheckedHistory history;
  recording_.clear();
  if (!variation.is_batched) {
    options.history = &history;
    recording_.has_enough = [&history, miners = config.miner_count(),
                             end = std::chrono::steady_clock::now() + duration_from_seconds(longest_s)] {
      return history.is_nearly_full(miners) || std::chrono::steady_clock::now() > end;
    };
  }
  const NodeWatch watch{recording_, pauses_of(variation), verdicts_};
  const Ending real = play(config, options);
  recording_.has_enough = nullptr;
  if (options.stop.stop_requested()) return;
  const protocol::ProvokedEvents provoked = recording_.provoked;
  std::string own_error = real.error;  // that one thread does not get
  if (variation.is_batched) {
    compare_with_simulation();
    if (verdicts_.clean()) compare_networks(real.result, simulated_, verdicts_);
  } else {
    if (const auto again = play_again(config, {.stop = options.stop}); again && again->error == real.error)
      own_error.clear();
    if (options.stop.stop_requested()) return;
    check_books(config, real, history);
    const bool has_cause =
        !real.error.empty() && !real.error.ends_with(experiment::explain_standstill({}, config.runtime.clock));
    if (!recording_.has_ended && !has_cause) own_error = "the run has stopped with nothing left to do";
  }
  verdicts_.expect(Invariant::quiescent, own_error.empty(), [&] { return own_error; });
  if (verdicts_.clean()) verdicts_.checked(Invariant::not_duplicated, provoked.duplicates);
  if (!verdicts_.clean()) cell.failed_run = {recording_text(variation, recording_), history.records()};

  NetworkCoverage& coverage = cell.coverage ? *cell.coverage : cell.coverage.emplace();
  ++coverage.runs;
  coverage.rounds += real.result.summary.rounds;
  coverage.late += provoked.late;
  coverage.duplicates += provoked.duplicates;
  coverage.overlapping += provoked.overlapping;
  if (variation.pace == 0) return;
  coverage.least_pace = coverage.most_pace > 0 ? std::min(coverage.least_pace, variation.pace) : variation.pace;
  coverage.most_pace = std::max(coverage.most_pace, variation.pace);
}

void NetworkTrials::replay(std::string_view text, const experiment::SimulateOptions& options, StressCell& cell) {
  const RunVariation recorded = read_recording(text, recording_);
  if (recorded.is_batched) return compare_with_simulation();
  const experiment::ExperimentConfig config = prepare(recorded);
  CheckedHistory history;
  const std::optional<Ending> again = play_again(config, {.stop = options.stop, .history = &history});
  if (!again || options.stop.stop_requested()) return;
  check_books(config, *again, history);
  cell.messages = again->result.summary.messages;
  verdicts_.expect(Invariant::quiescent, recording_.has_ended,
                   [] { return std::string{"the recording ends before the run does"}; });
}

bool NetworkTrials::is_alive() {
  const std::uint64_t events = recording_.events;
  return std::exchange(events_seen_, events) != events || recording_.is_waiting;
}

}  // namespace stakemine::stress
