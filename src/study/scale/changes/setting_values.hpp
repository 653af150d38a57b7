// SPDX-License-Identifier: Apache-2.0
/// Declares the functions that list the values of the rows in settings.cpp. Each gets a Draft: the config as written,
/// with the changes of the rows above. It returns no values if its setting does not apply. SettingValue (settings.hpp)
/// explains the members of a value.
#pragma once

#include "study/scale/changes/settings.hpp"

namespace stakemine::study {

// split_settings.cpp
[[nodiscard]] SettingValues shard_values(const Draft& draft);
[[nodiscard]] SettingValues weighting_values(const Draft& draft);
[[nodiscard]] SettingValues rounding_values(const Draft& draft);
[[nodiscard]] SettingValues matched_step_values(const Draft& draft);

// queue_settings.cpp
[[nodiscard]] SettingValues queue_values(const Draft& draft);
[[nodiscard]] SettingValues chunk_values(const Draft& draft);
[[nodiscard]] SettingValues factor_values(const Draft& draft);
[[nodiscard]] SettingValues stealing_values(const Draft& draft);
[[nodiscard]] SettingValues prefetch_values(const Draft& draft);
[[nodiscard]] SettingValues backup_values(const Draft& draft);
[[nodiscard]] SettingValues per_core_values(const Draft& draft);
[[nodiscard]] SettingValues sum_values(const Draft& draft);
inline constexpr std::string_view kLargeChunksLimit = "large chunks";
/// Shrinks the chunks of a written queue, so that the mean core gets 32 chunks in a round. The change is empty if the
/// config has no queue, or if its chunks are already that small.
[[nodiscard]] Change smaller_chunks(const experiment::ExperimentConfig& config, const Probe& base);
/// Counts the cores of all miners.
[[nodiscard]] double cores_of(const experiment::ExperimentConfig& config);
/// Whether the user hands out single shards, and may thus need a result for each.
[[nodiscard]] bool has_single_chunks(const experiment::ExperimentConfig& config);
/// Counts the chunks of a design and the pieces of its direct exchange, and returns the budget (judge/budget.hpp)
/// that can afford them. It is 0 if the config as written has as many messages.
[[nodiscard]] double needed_budget(const Draft& draft);

// recovery_settings.cpp
[[nodiscard]] SettingValues retry_values(const Draft& draft);
[[nodiscard]] SettingValues heartbeat_values(const Draft& draft);
[[nodiscard]] SettingValues probe_values(const Draft& draft);
[[nodiscard]] SettingValues piece_values(const Draft& draft);
[[nodiscard]] SettingValues retransmission_values(const Draft& draft);
[[nodiscard]] SettingValues quorum_values(const Draft& draft);

// time_limit_settings.cpp
/// Every fitted time limit is at least this multiple of the time that is needed without faults.
inline constexpr double kMinFittedMultiple = 1.5;
inline constexpr std::string_view kRatingDeadlineLimit = "the wait for missing ratings";
[[nodiscard]] SettingValues deadline_values(const Draft& draft);
[[nodiscard]] SettingValues longest_retry_values(const Draft& draft);
[[nodiscard]] SettingValues wait_values(const Draft& draft);
[[nodiscard]] SettingValues rating_deadline_values(const Draft& draft);
[[nodiscard]] SettingValues vote_timeout_values(const Draft& draft);
[[nodiscard]] SettingValues leader_timeout_values(const Draft& draft);
/// Lists longer values of a written time limit. Only a fitted value may be shorter, because the shortest limit that
/// loses nothing in the model would lose work in a real network.
[[nodiscard]] SettingValues time_limit_values(const Draft& draft, FieldChange limit);

// validator_settings.cpp
inline constexpr std::string_view kEpochPointer = "/consensus/rounds_per_epoch";
[[nodiscard]] SettingValues rated_sample_values(const Draft& draft);
[[nodiscard]] SettingValues epoch_values(const Draft& draft);

// exchange_settings.cpp
[[nodiscard]] SettingValues exchange_values(const Draft& draft);
[[nodiscard]] SettingValues tree_order_values(const Draft& draft);
[[nodiscard]] SettingValues shared_link_values(const Draft& draft);
[[nodiscard]] SettingValues compression_values(const Draft& draft);
/// \param parts a field that counts equal parts, such as servers: one of multipliers_of() the config.
[[nodiscard]] SettingValues server_values(FieldChange parts);

}  // namespace stakemine::study
