// SPDX-License-Identifier: Apache-2.0
/// Builds the network of a config, runs it and summarises the result.
#pragma once

#include "stakemine/config/input_files.hpp"
#include "stakemine/engine/chaos.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/protocol/round_record.hpp"
#include "stakemine/protocol/update_store.hpp"

#include <cstdint>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::engine {
class EventObserver;
}

namespace stakemine::protocol {
class Recording;
}

namespace stakemine::experiment {

class Checkpoints;
class RoundSpool;

/// Follows a simulation with all of its runs, to tell a user how far it is.
class ProgressObserver : public protocol::RoundObserver {
 public:
  /// The main run has ended, and a run for comparison begins. Its rounds follow. \param what names the run, such as
  /// "nobody attacks". \param number counts from 1 to `total`; both may start again for another comparison.
  virtual void comparison_begins(const std::string& what, std::uint64_t number, std::uint64_t total) = 0;
};

struct SimulateOptions {
  std::stop_token stop;                  ///< interrupts the run, if necessary within a round
  ProgressObserver* progress = nullptr;  ///< observes the rounds of all runs; may be null
  /// Observe the rounds of the main run, not of baselines.
  std::vector<protocol::RoundObserver*> observers = {};
  protocol::WorkObservers work_observers = {};  ///< observe when miners work; main run only, virtual clock only
  Checkpoints* checkpoints = nullptr;           ///< loads and saves checkpoints; virtual clock only
  RoundSpool* spool = nullptr;                  ///< stores all rounds of the main run on disk
  std::vector<Round> wanted_rounds = {};        ///< ascending; the result always contains them
  std::optional<double> target_accuracy = {};   ///< the summary says when the test accuracy reached it
  const config::InputFiles* inputs = nullptr;   ///< files that must not have changed when the run has read its data
  tasks::LoadedData* data = nullptr;            ///< data that several runs share; null: the run reads its own
  /// All of these call simulate() with the same config. Only the first may have `stop`, `checkpoints` and `spool`.
  Ranks* ranks = &Ranks::single();
  engine::EventObserver* events = nullptr;  ///< observes all events; virtual clock only
  /// Wall clock only: random delays of threads, for tests; no effect on results.
  std::optional<engine::ChaosOptions> chaos = {};
  bool measures_leakage = false;  ///< also without the config section "privacy", for comparison
  bool needs_curves = true;       ///< false: only the accuracy after the last round is needed
  std::uint32_t lp_size = 0;      ///< for tests: actors per logical process, 0: automatic; no effect on results
  /// For tests: `stored` forces the storage of updates even if it is not necessary; no effect on results.
  protocol::UpdateStorage storage = protocol::UpdateStorage::streamed;
  /// For runs that are compared with one that "stop_when" has ended: replaces the condition by this number of rounds.
  std::optional<Round> last_round = {};
  protocol::HistoryObserver* history = nullptr;  ///< main run only; its times are not scaled by delay_scale; may be null
  protocol::Recording* recording = nullptr;      ///< for stress::run_network(); main run only
  bool records_lanes = false;                    ///< whether the timeline gets its lanes; no effect on other results
  /// Whether a mistake of a user's member always throws MemberError, instead of keeping the finished rounds.
  bool throws_member_errors = false;
  network::FaultStrikes* strikes = nullptr;  ///< for studies: learns which faults strike the main run
};

/// Runs the config. With the virtual clock, the result depends only on the config, except for measured real times. Uses
/// config.runtime.threads threads; may be called from several threads at once. If it is interrupted, the summary says
/// so, and the result contains the finished rounds; with a checkpoint the run can be resumed. \throws UserError for bad
/// data or if the network needs too much memory. \throws RunError if the run fails.
///
/// A config that was changed in code gets the reader's defaults and checks. If it is illegal, it runs with a warning,
/// or throws UserError if it cannot run.
[[nodiscard]] RunResult simulate(const ExperimentConfig& config, const SimulateOptions& options = {});

/// Does everything that a run does before its first round: loads the data, builds the population and gives the rows to
/// the miners. Does nothing if a file is a pipe, which can be read only once. \throws UserError with all problems of
/// the data.
void check_data(const ExperimentConfig& config);

}  // namespace stakemine::experiment
