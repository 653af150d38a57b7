// SPDX-License-Identifier: Apache-2.0
/// One run of a network. It connects the coordinator and the miners to their links, faults and clock, and starts the
/// engine, which starts the coordinator's thread.
#pragma once

#include "core/interruption.hpp"
#include "experiment/run/faulty_network.hpp"
#include "experiment/run/member_mistakes.hpp"
#include "experiment/run/network_parts.hpp"
#include "experiment/run/run_keeper.hpp"
#include "experiment/run/run_stop.hpp"
#include "experiment/run/wall_run.hpp"
#include "experiment/setup/coordinator_machine.hpp"

#include <memory>
#include <optional>
#include <string>

namespace stakemine::experiment {

class Simulation {
 public:
  /// The network and the options must outlive this. \param name identifies the run's checkpoints. \param lanes may be
  /// null. \throws UserError for bad data. \throws Interrupted
  Simulation(const Network& network, const SimulateOptions& options, const std::string& name, protocol::LaneLog* lanes);
  Simulation(const Simulation&) = delete;
  Simulation& operator=(const Simulation&) = delete;
  ~Simulation() = default;

  /// Runs the rounds, until the last one, a failure or an interruption. Call it once.
  void run();
  /// Collects what the finished rounds have left. Call it once, after run(). \throws RunError if not a single round
  /// was possible.
  [[nodiscard]] NetworkRun outcome();

 private:
  /// Completes `setup_`, and returns it.
  const protocol::ProtocolSetup& connected_setup(protocol::LaneLog* lanes);
  void connect_faults();
  void connect_clock();
  void run_in_virtual_time();

  void collect_ending();
  void collect_tree();
  void collect_faults();
  void collect_pay();
  void collect_work();

  // The constructor builds these in their order, and later ones refer to earlier ones.
  const Network& network_;
  const ExperimentConfig& config_;
  const SimulateOptions& options_;
  std::shared_ptr<void> scope_of_users_code_;
  RunStop stop_;
  Interruptible interruptible_;
  NetworkParts parts_;
  FaultyNetwork faulty_;
  RunKeeper keeper_;
  NetworkRun run_;
  protocol::ProtocolSetup setup_;
  std::shared_ptr<network::Network> links_;      // only while the run lasts; the wall clock has none
  std::optional<protocol::RealTime> real_time_;  // only under the wall clock, like `repeated_bytes_`
  double repeated_bytes_ = 0;
  std::optional<CoordinatorMachine> machine_;
  protocol::ProtocolRun protocol_;
  engine::RuntimeOptions runtime_;
  MemberMistakes mistakes_;
};

}  // namespace stakemine::experiment
