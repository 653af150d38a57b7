// SPDX-License-Identifier: Apache-2.0
/// Reads what a list of nodes says about the number, the speed and the bandwidth of its machines.
#pragma once

#include "stakemine/config/table_reader.hpp"

#include "config/table/column_roles.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace stakemine::report {

/// Holds a table whose head is open, and whose rows can be read again.
struct WholeTable {
  const config::TableReader& head;
  config::TextRequest request;  ///< as for the head, so that it leads to the same sheet and the same header

  [[nodiscard]] config::TableReader open() const { return config::TableReader{head.path(), {.text = request}}; }
};

/// Summarises the sample of a column of cores or of GPUs.
struct SampledProcessors {
  /// \param role `cores` or `gpus`.
  SampledProcessors(const config::TableReader& table, std::size_t column, config::ColumnRole role);

  std::size_t counted = 0;                  ///< cells with a number above 0
  std::size_t empty = 0;                    ///< cells with 0, or without a value
  std::optional<std::string> first_unread;  ///< of all other cells
};

/// Returns the column with the names of the machines, if the table is the output of Slurm's `sinfo`.
[[nodiscard]] std::optional<std::size_t> names_of_sinfo(const config::TableReader& table);
/// Returns whether a column such as "hostname" names single machines, unlike "name" or "node_type".
[[nodiscard]] bool names_machines(const config::TableReader& table, std::size_t column);
/// Finds the column of partitions or queues. A scheduler lists a machine once for each of them.
[[nodiscard]] std::optional<std::size_t> column_of_partitions(const config::TableReader& table);
/// Returns whether the sampled rows with the same name differ in nothing but their partition.
[[nodiscard]] bool repeats_only_partitions(const config::TableReader& table, std::size_t names);

/// Returns whether some name has several rows, and all rows of a name agree in the columns.
[[nodiscard]] bool repeats_machines(const WholeTable& table, std::size_t names, const std::set<std::size_t>& columns);

/// Summarises a whole column that may say for how many machines each row stands.
struct MachineCounts {
  MachineCounts(const WholeTable& table, std::size_t column);

  std::optional<std::string> first_other_than_one, first_unread;  ///< cells
};

/// Returns the columns that may have such counts, the most likely one first.
[[nodiscard]] std::vector<config::ColumnMatch> columns_of_counts(const config::TableReader& table);

/// Says from which columns a proposal takes the speeds.
enum class SpeedsFrom : std::uint8_t { nothing, cores, gpus, speeds };

/// Warns of each column that is not used, although it may decide the number or the speed of the machines, and shows its
/// first cell that could not be read.
void warn_of_left_out_columns(const WholeTable& table, const std::set<std::size_t>& used, SpeedsFrom speeds);
/// Returns false for names such as "disk" and "traffic", whose cells have the units of a bandwidth too.
[[nodiscard]] bool may_be_about_link(const std::string& name);
/// Warns of each column that is not used, although its cells mention bandwidths, as "Up to 10 Gbps" does.
/// \returns all columns with such cells.
std::set<std::size_t> warn_of_left_out_bandwidths(const config::TableReader& table, const std::set<std::size_t>& used);
/// Warns if names such as "node[01-08]" may stand for another number of machines than the config has.
void warn_of_ranges(const config::TableReader& table, std::size_t names, std::optional<std::size_t> counts);

}  // namespace stakemine::report
