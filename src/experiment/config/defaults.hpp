// SPDX-License-Identifier: Apache-2.0
/// Gives the values of the defaults that follow other keys. Every default of a config obeys six rules:
///
/// 1. What a config does not state behaves as in a real system. Such a system uses TCP, notices a goodbye, and retries
///    all missing work.
/// 2. An unwritten quantity follows from the written ones, or it costs nothing. If a value must be assumed, the result
///    names it whenever it decides a third of the time. The share is one of time, and not of bytes
///    (summary/default_notes.hpp).
/// 3. An ambiguous config is refused. The error gives the cause, and the line to write.
/// 4. A study compares like with like (fixed_defaults.hpp). It takes assumed hardware once from its base config, and
///    prints it. A switch that is illegal in one cell is off in all cells, and `scale` lists a switch that it turns off
///    as a change. A default that must fit the cell, such as TCP's window, is resolved in each cell. A printed command
///    writes the fixed values, so it gives the result of its cell.
/// 5. A stored config repeats its run, and can be changed like the user's own file. A default that follows other keys
///    is therefore a std::optional that stays absent, and a function gives its value where it is used. The few that
///    reading fills in are marked by FieldOptions::is_assumed, and are not stored either. A folder of an earlier
///    release gets the values that it ran with when it is read.
/// 6. A key exists only if real systems differ in it. A behaviour that is simply wrong gets no key.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/protocol/population.hpp"

#include "network/tree/tree.hpp"

#include <optional>
#include <string_view>

namespace stakemine::experiment {

inline constexpr std::string_view kAuditSpeedKey = "/protocol/coordinator_speed";
inline constexpr std::string_view kAggregatorBandwidthKey = "/exchange/bandwidth";
inline constexpr std::string_view kAggregatorLatencyKey = "/exchange/latency";
inline constexpr std::string_view kNoticeLeaveKey = "/protocol/notice_leave";

/// The machines that a config may need without describing them. A median of unequal values has three digits.
struct AssumedHardware {
  double audit_speed_flops = 0;         ///< that of the median miner, with all its cores
  double aggregator_bandwidth_bps = 0;  ///< that of one server of the hub, in its slower direction
  double aggregator_latency_s = 0;      ///< that of the median miner
};
[[nodiscard]] AssumedHardware assumed_hardware(const ExperimentConfig& config, const protocol::Population& population);
/// Draws the miners for that, under the config's seed. \throws UserError if they cannot be drawn.
[[nodiscard]] AssumedHardware assumed_hardware(const ExperimentConfig& config);

/// Returns the written or the assumed bandwidth of an aggregator.
[[nodiscard]] double aggregator_bandwidth_bps(const ExperimentConfig& config);

/// Whether the coordinator spends simulated time on audits.
[[nodiscard]] bool has_timed_audits(const ExperimentConfig& config);

/// Whether some outage lets miners leave with a goodbye.
[[nodiscard]] bool miners_can_leave(const ExperimentConfig& config);
/// Whether goodbyes are simulated with the other features of this config.
[[nodiscard]] bool can_notice_leave(const ExperimentConfig& config);
/// Whether the assignments of a miner that leaves end one latency later.
[[nodiscard]] bool notices_leave(const ExperimentConfig& config);
/// Whether only the default of "notice_leave" makes the config's retries legal. Without its leaves, the config would be
/// refused, unless that key is written.
[[nodiscard]] bool retries_only_after_leaves(const ExperimentConfig& config);

/// Returns the protocol as it runs, with the speed of audits and "notice_leave".
[[nodiscard]] protocol::ProtocolConfig resolved_protocol(const ExperimentConfig& config,
                                                         const protocol::Population& population);
/// Returns the tree as it runs, with the link of its aggregators; nothing if the config has no tree.
[[nodiscard]] std::optional<network::TreeOptions> resolved_tree(const ExperimentConfig& config,
                                                                const protocol::Population& population);

}  // namespace stakemine::experiment
