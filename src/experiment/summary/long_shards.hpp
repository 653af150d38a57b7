// SPDX-License-Identifier: Apache-2.0
/// What the longest shards mean for a network, if shards differ in length.
#pragma once

#include "stakemine/experiment/length_report.hpp"

#include <optional>
#include <string>

namespace stakemine::protocol {
struct Population;
struct ShardLengths;
}  // namespace stakemine::protocol

namespace stakemine::experiment {

struct ExperimentConfig;
struct Network;
struct NetworkRun;

/// Absent if all shards have the same work. \param lengths may be null.
[[nodiscard]] std::optional<LengthReport> report_lengths(const protocol::Population& population,
                                                         const protocol::ShardLengths* lengths);
/// The same without a run. Absent also if the number of shards grows with the miners.
[[nodiscard]] std::optional<LengthReport> lengths_of_fixed_job(const ExperimentConfig& config);

/// A warning that names the longest shard that no miner can finish within the deadline; empty if there is none.
[[nodiscard]] std::string shard_beyond_deadline(const Network& network, const NetworkRun& run,
                                                const protocol::ShardLengths* lengths);

}  // namespace stakemine::experiment
