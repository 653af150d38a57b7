// SPDX-License-Identifier: Apache-2.0
/// Saves the complete state of a run in checkpoints, and restores it.
#pragma once

#include "stakemine/engine/runtime.hpp"
#include "stakemine/network/network.hpp"
#include "stakemine/protocol/network_transport.hpp"

#include "experiment/run/checkpoints.hpp"
#include "experiment/run/faulty_network.hpp"
#include "experiment/run/round_spool.hpp"
#include "experiment/run/run_stop.hpp"
#include "experiment/setup/coordinator_machine.hpp"
#include "protocol/checkpoint_sink.hpp"
#include "protocol/protocol_run.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace stakemine::experiment {

/// Saves the state after a round so often that it takes about 1 % of the time: in memory, or on disk if it is large or
/// a checkpoint is due. If the run is asked to stop, saves the state after the current round and ends the run.
/// Only the first rank saves; all functions except restore_latest() are collective.
class RunKeeper final : public protocol::CheckpointSink {
 public:
  static constexpr std::size_t kMostBytesInMemory = std::size_t{32} << 20;  ///< of a copy of the state

  struct Parts {
    protocol::Workload* workload = nullptr;
    protocol::ProtocolRun* protocol = nullptr;
    FaultyNetwork* faulty = nullptr;
    network::Network* links = nullptr;
    protocol::NetworkTransport* transport = nullptr;
    protocol::WorkObservers observers;
    RoundSpool* spool = nullptr;  ///< may be null
    protocol::HistoryObserver* history = nullptr;  ///< may be null
    CoordinatorMachine* machine = nullptr;
  };
  /// \param checkpoints null: saves nothing. \param run the run's name in the checkpoints. \param stop, ranks must
  /// outlive this.
  RunKeeper(Checkpoints* checkpoints, std::string run, RunStop& stop, Ranks& ranks)
      : checkpoints_(checkpoints), run_(std::move(run)), stop_(stop), ranks_(ranks) {}

  /// Whether the first rank has checkpoints.
  [[nodiscard]] bool saves() const;

  /// Sets the parts of the run, and restores their state from the latest checkpoint if there is one. Returns the
  /// engine's state to resume from, or null. \throws UserError if the checkpoint does not fit the run.
  [[nodiscard]] const engine::RunState* begin(const Parts& parts);
  /// After an interruption: restores the latest saved state, so that the result contains no unfinished round. Does
  /// nothing if no state was saved.
  void restore_latest(engine::RunReport& report);

  [[nodiscard]] bool is_due() const override;
  void save(Round finished, const engine::RunState& state) override;

 private:
  using SteadyClock = std::chrono::steady_clock;

  [[nodiscard]] Checkpoint latest() const;  ///< without a state if there is none
  [[nodiscard]] const engine::RunState* restore(const Checkpoint& checkpoint);
  void copy_to_memory(Round finished, engine::RunState& state);  ///< clears fits_in_memory_ if it fails
  void serialize(Archive& archive, engine::RunState& state);

  Checkpoints* checkpoints_;
  std::string run_;
  RunStop& stop_;
  Ranks& ranks_;
  Parts parts_;
  std::optional<engine::RunState> restored_;
  std::uint64_t saved_ = 0;      // number of saved states
  std::size_t state_bytes_ = 0;  // expected size of the next copy in memory
  bool is_as_saved_ = false;     // the run has ended in the state that was saved last
  bool fits_in_memory_ = true;
  SteadyClock::time_point next_{};  // when to save the next state in memory
  // The cost of a save counts from here, because an asynchronous run first computes its pending updates on one thread.
  mutable SteadyClock::time_point asked_ = SteadyClock::now();
};

}  // namespace stakemine::experiment
