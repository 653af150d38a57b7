// SPDX-License-Identifier: Apache-2.0
/// Runs a load or a network under the wall clock at maximum speed, checks the invariants and measures the speed.
#pragma once

#include "stakemine/engine/chaos.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/protocol/round_record.hpp"
#include "stakemine/stress/config.hpp"
#include "stakemine/stress/latency.hpp"
#include "stakemine/stress/verdicts.hpp"

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::stress {

inline constexpr std::array<double, 6> kQuantiles{0.5, 0.9, 0.99, 0.999, 0.9999, 1.0};

/// The most messages that waited at once, beside the number that the engine promises.
struct BoundFigures {
  std::uint64_t capacity = 0;
  std::optional<std::uint64_t>
      actor_most{};  ///< for one actor, by the checkers' count; absent if messages may be dropped
  std::uint64_t actor_bound = 0;
  std::uint64_t mailbox_bound = 0;  ///< for QueueFigures::deepest
  /// Why a bound was exceeded without a fault of the engine; `none` if none was.
  Waiting::Excess excess = Waiting::Excess::none;
};

struct QueueFigures {
  std::uint64_t processes = 0;       ///< number of mailboxes, one per logical process
  std::uint64_t deepest = 0;         ///< largest number of messages that waited in one mailbox
  std::uint64_t median_deepest = 0;  ///< median over the mailboxes of their largest number
  std::uint64_t blocked = 0, refused = 0, dropped = 0, overflowed = 0;
  std::optional<BoundFigures> bounds{};  ///< absent if the run was interrupted
};

/// The speed during a part of a run.
struct SpeedAt {
  double elapsed_s = 0;  ///< since the beginning, at the end of the part
  double messages_a_second = 0;
};

/// What the runs of a network on threads have met.
struct NetworkCoverage {
  std::uint64_t runs = 0, rounds = 0;  ///< that were checked
  std::uint64_t late = 0;              ///< requests and responses that were under way when their wait ended
  std::uint64_t duplicates = 0;        ///< second copies of messages that arrived
  std::uint64_t overlapping = 0;       ///< computations that began while another one ran
  double least_pace = 0, most_pace = 0;  ///< the values of delay_scale that the test has chosen; 0: none
};

/// The first run of a network that broke an invariant.
struct FailedRun {
  std::string recording;                            ///< for NetworkStress::replay
  std::vector<std::pair<Round, protocol::AssignmentRecord>> history;  ///< in the seconds of the config
};

/// The speed in one of several repetitions of a test.
struct Repetition {
  double messages_a_second = 0;
  std::optional<std::array<double, kQuantiles.size()>> corrected_s{};  ///< absent if no latency was measured
};

/// The result of one load or network with a given number of nodes and threads.
struct StressCell {
  std::uint64_t nodes = 0, threads = 0;
  double elapsed_s = 0;
  std::uint64_t messages = 0;  ///< delivered messages, including responses; but see `counts_timers`
  double messages_a_second = 0;
  std::vector<SpeedAt> course;  ///< the speed over time; empty if the run was too short
  std::uint64_t latencies = 0;  ///< number of measured latencies
  /// Latencies for each of kQuantiles: as measured, and corrected for coordinated omission. Without meaning if no
  /// latency was measured.
  std::array<double, kQuantiles.size()> latency_s{}, corrected_s{};
  double longest_wait_s = 0;
  std::optional<QueueFigures> queues;                              ///< absent for a network
  std::optional<std::uint64_t> moves;                              ///< between threads, of actors; absent for a network
  std::uint64_t voluntary_switches = 0, involuntary_switches = 0;  ///< context switches of this process (getrusage)
  double cpu_s = 0;
  double peak_memory_bytes = 0;  ///< of the process since its start
  std::vector<Outcome> outcomes;
  bool interrupted = false;
  /// What the test of a network had to leave out, such as "the quorum (/protocol/quorum)".
  std::vector<std::string> left_out{};
  std::optional<NetworkCoverage> coverage{};  ///< absent for a load
  std::optional<FailedRun> failed_run{};
  std::optional<std::uint64_t> asked_messages{};  ///< if the test was to end after so many
  std::optional<double> asked_s{};                ///< if it was to end after this time
  /// Lists what the test has not checked, such as "rounds 5 to 100".
  std::vector<std::string> unchecked{};
  bool is_out_of_time = false;  ///< the duration ran out before all of that was checked
  std::string rounding{};       ///< where a user's own work has repeated only within the tolerance; else empty
  /// Empty for a single test. Otherwise the rate and the percentiles above are their medians, and counts their sums.
  std::vector<Repetition> repetitions{};
  /// Counts the most messages that waited for a network's coordinator, in the runs without random faults or pauses.
  /// It is simulated if the threads leave out a part of the network, or its time for a message.
  std::optional<std::uint64_t> deepest_queue{};
  /// Estimates the CPU time that its threads were ready to use but did not get, up to one core for each of `threads`.
  double missing_cpu_s = 0;
  bool counts_timers = false;  ///< whether `messages` and all rates count the timers of a load of timers
  std::optional<double> offered_a_second{};  ///< the messages per second that a steady load tries to send
  /// Of a network: the messages and the real time of the rounds that give its rate. Other runs are only checked.
  std::uint64_t timed_messages = 0;
  double timed_s = 0;

  /// `deepest_queue`, or for a load the most messages in one mailbox.
  [[nodiscard]] std::optional<std::uint64_t> deepest() const { return queues ? queues->deepest : deepest_queue; }
  [[nodiscard]] bool clean() const;
  /// Whether the time ran out before any message was checked on threads. The rate is then 0.
  [[nodiscard]] bool checked_nothing() const { return is_out_of_time && messages == 0 && clean(); }
  /// The share of the wanted CPU time that the test got; absent unless it is so low that the rate misleads.
  [[nodiscard]] std::optional<double> low_cpu_share() const;
};

/// What a test has done so far. Its rate is `timed_messages` / `timed_s`, like that of its StressCell.
struct StressProgress {
  std::uint64_t messages = 0;
  double elapsed_s = 0;
  std::uint64_t timed_messages = 0;
  double timed_s = 0;
  bool counts_timers = false;
};

struct StressOptions {
  std::stop_token stop;
  /// Called ten times per second on another thread with the number of messages received so far. May be null.
  std::function<void(std::uint64_t messages, double elapsed_s)> tick;
  /// A run without any message for this time counts as stuck and is stopped. If it does not stop within the same time
  /// again, the process exits with status 1.
  Duration patience = std::chrono::seconds{20};
  /// Random disturbances of the threads: delays, pauses, changed orders, and workers that end. For a network there are
  /// also runs with random faults.
  std::optional<engine::ChaosOptions> chaos;
  /// Receives a line about the checks of a user's own work, ten times per second. May be null.
  std::function<void(const std::string& line)> show_check{};
  /// Called ten times per second on another thread. May be null.
  std::function<void(const StressProgress& progress)> progress{};
};

/// Runs a load with `config.actors` actors on `config.runtime.threads` threads. Before that, it runs a short version
/// under both clocks, whose results must be equal. A round that outlasts the duration is cut short
/// (StressCell::is_out_of_time).
[[nodiscard]] StressCell run_load(const StressConfig& config, const StressOptions& options);

/// Runs a whole network repeatedly until `messages` or `duration_s` is reached (default: kUsualDurationS), and compares
/// each round with a replay on one thread, or with virtual time. Latencies are durations of rounds. Only a given
/// duration interrupts a run: after one more second, or a tenth more if that is longer.
struct NetworkStress {
  experiment::ExperimentConfig config;
  std::optional<std::uint64_t> messages;
  std::optional<double> duration_s;
  std::string replay{};  ///< the text of a FailedRun::recording, to replay that run instead; else empty
};
[[nodiscard]] StressCell run_network(const NetworkStress& network, const StressOptions& options);

}  // namespace stakemine::stress
