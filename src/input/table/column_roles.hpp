// SPDX-License-Identifier: Apache-2.0
/// Finds out from their names what the columns of lists of nodes, links, pings, traces and tasks mean. The attributes
/// in graph files count as columns. The order of the columns never decides.
#pragma once

#include "stakemine/input/units.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

enum class ColumnRole : std::uint8_t {
  // These columns describe nodes.
  name,
  ip,
  staker,  ///< a name beside which a plain amount is a stake
  amount,
  stake,
  speed,
  bandwidth,
  upload,
  download,
  place,
  cores,
  gpus,
  node_count,  ///< for how many equal nodes a row stands
  // These columns describe nodes and links.
  latency,
  // These columns describe links.
  link_bandwidth,
  length,
  measurement,  ///< a value of a pair whose name, such as "avg", does not say what was measured
  // These columns describe traces.
  miner,
  event_time,
  event,
  down_from,
  up_at,
  // These columns describe tasks.
  task,
  task_time,
  task_state,
  task_start,
  task_end,
  task_submission,
  task_cores,
  task_dependencies,
  // These columns describe rows to learn from.
  label,
};

struct ColumnMatch {
  std::size_t column = 0;
  /// The name is a usual one, perhaps with a unit or a word such as "mean". Otherwise, only a part of it fits.
  bool is_usual = false;
};

/// Returns the columns that may have the role, the most likely one first.
[[nodiscard]] std::vector<ColumnMatch> columns_for(std::span<const std::string> names, ColumnRole role);
/// Returns the most likely column for the role.
[[nodiscard]] std::optional<std::size_t> column_for(std::span<const std::string> names, ColumnRole role);
/// Returns the most likely column for the role, if its name is a usual one.
[[nodiscard]] std::optional<std::size_t> usual_column_for(std::span<const std::string> names, ColumnRole role);

/// Returns whether a word of the name, such as "limit" for a duration, says that the column has another role.
[[nodiscard]] bool speaks_against(std::string_view name, ColumnRole role);

/// Divides a list at its spaces.
[[nodiscard]] std::vector<std::string_view> listed_keys(std::string_view list);
/// Returns whether the name_key() of a word of the name is in such a list.
[[nodiscard]] bool has_listed_word(std::string_view name, std::string_view list);

/// Returns Dimension::none for texts, stakes and lengths.
[[nodiscard]] Dimension dimension_of(ColumnRole role);

struct EndColumns {
  std::size_t from = 0, to = 0;
};

/// Finds the columns with the two ends of links or of measurements, such as "from" and "to", or "sending_region" and
/// "receiving_region".
[[nodiscard]] std::optional<EndColumns> end_columns(std::span<const std::string> names);

/// Returns whether a name such as "rtt_ms" or "ping" speaks of times there and back.
[[nodiscard]] bool is_name_of_round_trip(std::string_view name);

}  // namespace stakemine::config
