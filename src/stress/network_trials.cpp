// SPDX-License-Identifier: Apache-2.0
#include "stress/network_trials.hpp"

#include "stakemine/core/error.hpp"

#include "experiment/run/wall_run.hpp"
#include "stress/delivery_check.hpp"
#include "stress/random_faults.hpp"
#include "stress/result_checks.hpp"
#include "stress/simulate_trial.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

// Is called once in each round, and says whether one more would take too long. The time begins with the first call,
// after the data are loaded.
class RoundBudget {
 public:
  explicit RoundBudget(double longest_s) : longest_s_(longest_s) {}

  bool is_spent() {
    const std::int64_t time_ns = now_ns();
    if (steps_++ == 0) first_ns_ = latest_ns_ = time_ns;
    const std::int64_t round_ns = time_ns - std::exchange(latest_ns_, time_ns);
    return 1e-9 * static_cast<double>(time_ns + round_ns - first_ns_) >= longest_s_;
  }
  [[nodiscard]] std::uint64_t steps() const { return steps_; }

 private:
  double longest_s_;
  std::uint64_t steps_ = 0;
  std::int64_t first_ns_ = 0, latest_ns_ = 0;
};

void add_run_to_coverage(NetworkCoverage& coverage, const RunVariation& variation, Round rounds,
                         const protocol::ProvokedEvents& provoked) {
  ++coverage.runs;
  coverage.rounds += rounds;
  coverage.late += provoked.late;
  coverage.duplicates += provoked.duplicates;
  coverage.overlapping += provoked.overlapping;
  if (variation.pace == 0) return;
  coverage.least_pace = coverage.most_pace > 0 ? std::min(coverage.least_pace, variation.pace) : variation.pace;
  coverage.most_pace = std::max(coverage.most_pace, variation.pace);
}

}  // namespace

NetworkTrials::NetworkTrials(experiment::ExperimentConfig config, const StressOptions& options, Verdicts& verdicts,
                             double longest_s)
    : config_(std::move(config)),
      options_(options),
      verdicts_(verdicts),
      timing_decides_(experiment::timing_decides(config_)),
      can_batch_(!timing_decides_ && config_.runtime.delay_scale == 0) {
  experiment::ExperimentConfig alone = config_;
  alone.runtime.clock = experiment::Clock::simulated;
  alone.runtime.threads = 1;
  const bool is_limited = longest_s < kNoTimeLimit;
  expected_.has_enough = [this, budget = RoundBudget{longest_s}]() mutable {
    if (budget.is_spent()) last_step_ = budget.steps();
    return last_step_.has_value();
  };
  simulated_ = simulate_trial(alone, {.stop = options.stop,
                                      .data = &data_,
                                      .storage = protocol::UpdateStorage::stored,
                                      .recording = timing_decides_ && !is_limited ? nullptr : &expected_});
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
  return try_trial(config, options);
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

std::function<bool()> NetworkTrials::end_of_recorded_run(const CheckedHistory& history, double longest_s) {
  constexpr std::size_t kMaxEntries = 12'000'000;  // 300 MB
  return [this, &history, budget = RoundBudget{longest_s}]() mutable {
    const bool is_late = budget.is_spent() || budget.steps() == last_step_;
    has_timed_out_ = has_timed_out_ || is_late;
    return is_cut_short_ = is_late || history.is_nearly_full(config_) || recording_.entries.size() > kMaxEntries;
  };
}

std::optional<std::string> NetworkTrials::check_by_replay(const experiment::ExperimentConfig& config,
                                                          const Ending& real, CheckedHistory& history,
                                                          const experiment::SimulateOptions& options) {
  // A long history is checked in the replay, where that takes no time from a round.
  CheckedHistory of_replay;
  experiment::SimulateOptions replay_options{.stop = options.stop};
  if (history.is_long())
    of_replay.follow(config, replay_options, verdicts_, experiment::real_time_factor(config, recording_.pace));
  const std::optional<Ending> again = play_again(config, replay_options);
  if (options.stop.stop_requested()) return std::nullopt;
  check_books(config, real, history.is_long() && again ? of_replay : history);
  has_long_history_ = has_long_history_ || history.is_long();
  most_recorded_rounds_ = std::max(most_recorded_rounds_, real.result.summary.rounds);
  has_whole_run_ = has_whole_run_ || !is_cut_short_ || real.result.summary.rounds == config.rounds;
  const bool has_cause =
      !real.error.empty() && !real.error.ends_with(experiment::explain_standstill({}, config.runtime.clock));
  if (!recording_.has_ended && !has_cause) return "the run has stopped with nothing left to do";
  return again && again->error == real.error ? "" : real.error;
}

void NetworkTrials::run(const RunVariation& variation, experiment::SimulateOptions options, double longest_s,
                        StressCell& cell) {
  const experiment::ExperimentConfig config = prepare(variation);
  CheckedHistory history;
  recording_.clear();
  is_cut_short_ = false;
  if (variation.is_batched) {
    recording_.has_enough = [this, steps = std::uint64_t{0}]() mutable { return ++steps == last_step_; };
  } else {
    options.history = &history;
    recording_.has_enough = end_of_recorded_run(history, longest_s);
  }
  const NodeWatch watch{recording_, pauses_of(variation), verdicts_};
  Ending real;
  try {
    real = play(config, options);
  } catch (const MemberError&) {
    cell.failed_run = {recording_text(variation, recording_), history.records()};
    throw;
  }
  recording_.has_enough = nullptr;
  if (options.stop.stop_requested()) return;
  const protocol::ProvokedEvents provoked = recording_.provoked;
  std::string own_error = real.error;  // that one thread does not get
  if (variation.is_batched) {
    compare_with_simulation();
    if (verdicts_.clean()) compare_networks(real.result, simulated_, verdicts_);
  } else {
    const std::optional<std::string> error = check_by_replay(config, real, history, options);
    if (!error) return;
    own_error = *error;
  }
  verdicts_.expect(Invariant::quiescent, own_error.empty(), [&] { return own_error; });
  if (verdicts_.clean()) verdicts_.checked(Invariant::not_duplicated, provoked.duplicates);
  if (!verdicts_.clean()) cell.failed_run = {recording_text(variation, recording_), history.records()};
  ++runs_;
  add_run_to_coverage(cell.coverage ? *cell.coverage : cell.coverage.emplace(), variation, real.result.summary.rounds,
                      provoked);
}

void NetworkTrials::replay(std::string_view text, const experiment::SimulateOptions& options, StressCell& cell) {
  const RunVariation recorded = read_recording(text, recording_);
  if (recorded.is_batched) {
    compare_with_simulation();
    return;
  }
  const experiment::ExperimentConfig config = prepare(recorded);
  CheckedHistory history;
  experiment::SimulateOptions followed{.stop = options.stop};
  history.follow(config, followed, verdicts_, experiment::real_time_factor(config, recording_.pace));
  const std::optional<Ending> again = play_again(config, followed);
  if (!again || options.stop.stop_requested()) return;
  check_books(config, *again, history);
  cell.messages = again->result.summary.messages;
  verdicts_.expect(Invariant::quiescent, recording_.has_ended,
                   [] { return std::string{"the recording ends before the run does"}; });
}

std::vector<std::string> NetworkTrials::unchecked() const {
  if (runs_ == 0) return {kUncheckedNetwork};
  std::vector<std::string> parts;
  if (!has_whole_run_) parts.push_back("the network in " + rounds_after(most_recorded_rounds_, config_.rounds));
  if (can_batch_ && runs_ < kinds()) parts.emplace_back("requests in batches");
  if (has_long_history_)
    parts.emplace_back(CheckedHistory::can_follow(config_) ? "the sums over a history of more than a million rows"
                                                           : "an asynchronous history of more than a million rows");
  return parts;
}

bool NetworkTrials::is_alive() {
  const std::uint64_t events = recording_.events;
  return std::exchange(events_seen_, events) != events || recording_.is_waiting;
}

}  // namespace stakemine::stress
