// SPDX-License-Identifier: Apache-2.0
/// Runs a protocol under the wall clock.
#pragma once

#include "stakemine/engine/runtime.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "experiment/summary/warning_kinds.hpp"
#include "protocol/live/real_time.hpp"
#include "protocol/protocol_run.hpp"

#include <optional>

namespace stakemine::experiment {

struct NetworkRun;

/// Whether the real times of messages can change the result of a run under the wall clock.
[[nodiscard]] bool timing_decides(const ExperimentConfig& config);
/// The real seconds for each second of the config; 1 in virtual time.
[[nodiscard]] double real_time_factor(const ExperimentConfig& config, double pace = 0);
/// Absent in virtual time, and if nothing needs the time of single messages, so that requests can travel in batches.
[[nodiscard]] std::optional<protocol::RealTime> real_time_of(const ExperimentConfig& config,
                                                             const SimulateOptions& options,
                                                             protocol::RequestFaults& tallies,
                                                             const std::stop_token& stop);
/// Runs the protocol on threads, or replays the setup's recording.
[[nodiscard]] engine::RunReport run_under_wall_clock(protocol::ProtocolRun& run, const protocol::ProtocolSetup& setup,
                                                     engine::RuntimeOptions runtime, const SimulateOptions& options);
/// A warning if links take real time, but the link of a star's hub, which takes none, would have mattered.
[[nodiscard]] std::optional<std::string> missing_hub_link(const ExperimentConfig& config,
                                                          const protocol::Population& population,
                                                          const protocol::RunOutcome& run);
/// Warns of miners that were late because they had to wait for a thread.
void add_wall_warnings(const ExperimentConfig& config, const NetworkRun& run, Warnings& warnings);
/// Why a run has nothing left to do before its last round.
[[nodiscard]] std::string explain_standstill(const engine::RunReport& report, Clock clock);

}  // namespace stakemine::experiment
