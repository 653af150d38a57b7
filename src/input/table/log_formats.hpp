// SPDX-License-Identifier: Apache-2.0
/// Describes the logs of tasks whose rules are known: those of GNU parallel, Slurm, Nextflow and Snakemake.
#pragma once

#include "input/table/table_reader.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace stakemine::config {

enum class LogWriter : std::uint8_t { parallel, slurm, nextflow, snakemake };

/// Each list has the exact names of columns between spaces, the preferred one first.
struct LogFormat {
  LogWriter writer;
  std::string_view name;
  char separator;
  std::string_view marks;     ///< Two of these identify the format.
  std::string_view common{};  ///< One mark suffices if the other columns are among these.
  std::string_view durations;
  std::string_view unit = "s";  ///< of durations that are bare numbers
  std::string_view order{};     ///< These ascend in the order in which the tasks began.
  std::string_view texts{};     ///< These may contain unescaped separators and line breaks.
  std::string_view remedy = "use the file as that program wrote it";  ///< for a log without durations
};

/// Returns the format of a known log, or null for any other table.
[[nodiscard]] const LogFormat* log_format_of(std::span<const std::string> header);

/// Returns the unit that the table's format gives to a column of durations, or nothing if the cells are not in that
/// format.
[[nodiscard]] std::optional<std::string> unit_in_log(const TableReader& table, std::size_t column);

/// These programs quote nothing, and `sacct` may write columns of fixed widths. Returns such a text as CSV with the
/// same line numbers, and nothing for any other text.
[[nodiscard]] std::optional<std::string> csv_of_log(const ByteSource& bytes, const TextRequest& request);

}  // namespace stakemine::config
