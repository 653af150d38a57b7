// SPDX-License-Identifier: Apache-2.0
/// Recognises the statistics that tools such as ping and mtr print for each host.
#pragma once

#include "input/table/table_reader.hpp"

#include <cstddef>
#include <optional>

namespace stakemine::config {

/// Finds a column such as "avg_ms" or "Avg", if the other columns show that it has the round trips of pings.
[[nodiscard]] std::optional<std::size_t> column_of_average_pings(const TableReader& table);

/// Returns whether at least half of the columns have names such as "sent", "loss" and "max_ms", which are no places.
[[nodiscard]] bool has_statistics_as_columns(const TableReader& table);

}  // namespace stakemine::config
