// SPDX-License-Identifier: Apache-2.0
/// Reports the coordinator's messages, and how far work and pay are from stake.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include <optional>
#include <span>

namespace stakemine::experiment {

struct NetworkRun;

/// Sets Summary::coordinator and Summary::dispatch, and adds their warnings. The tables and times must be there.
void report_coordinator(const ExperimentConfig& config, const NetworkRun& run, RunResult& result);

/// Whether the coordinator has so many messages that they would take a real one notable time, but the config gives
/// none.
[[nodiscard]] inline bool has_untimed_messages(const Summary& summary) {
  return summary.coordinator && !summary.coordinator->utilisation;
}
/// What a study says if a run has them.

/// As DispatchReport::pay_moved. \param amounts [miners].
[[nodiscard]] std::optional<double> moved_from_stake(const MinerTable& miners, std::span<const std::uint64_t> amounts);

}  // namespace stakemine::experiment
