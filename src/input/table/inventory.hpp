// SPDX-License-Identifier: Apache-2.0
/// Reads what a list of nodes says about the number, the speed and the bandwidth of its machines.
#pragma once

#include "input/table/column_roles.hpp"
#include "input/table/table_reader.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace stakemine::config {

/// Holds a table whose head is open, and whose rows can be read again.
struct WholeTable {
  const TableReader& head;
  TextRequest request;  ///< as for the head, so that it leads to the same sheet and the same header

  [[nodiscard]] TableReader open() const { return TableReader{head.path(), {.text = request}}; }
};

/// Summarises the sample of a column of cores or of GPUs.
struct SampledProcessors {
  /// \param role `cores` or `gpus`.
  SampledProcessors(const TableReader& table, std::size_t column, ColumnRole role);

  std::size_t counted = 0;                  ///< cells with a number above 0
  std::size_t empty = 0;                    ///< cells with 0, or without a value
  std::size_t gaps = 0;                     ///< those of the empty cells that do not say 0 or "none"
  std::optional<std::string> first_unread;  ///< of all other cells
};

/// Returns the column with the names of the machines, if the table is the output of Slurm's `sinfo`.
[[nodiscard]] std::optional<std::size_t> names_of_sinfo(const TableReader& table);
/// Returns whether a column such as "hostname" names single machines, unlike "name" or "node_type".
[[nodiscard]] bool names_machines(const TableReader& table, std::size_t column);
/// Finds the column of partitions or queues. A scheduler lists a machine once for each of them.
[[nodiscard]] std::optional<std::size_t> column_of_partitions(const TableReader& table);
/// Returns whether the sampled rows with the same name differ in nothing but their partition and their dates.
[[nodiscard]] bool repeats_only_occasions(const TableReader& table, std::size_t names);

/// Returns whether some name has several rows, and any two rows of a name differ in one of the `occasions`, and in no
/// other column. \param occasions the columns of partitions and of times.
[[nodiscard]] bool repeats_machines(const WholeTable& table, std::size_t names, const std::set<std::size_t>& occasions);
/// Returns whether some name has several rows, and all rows of a name agree outside the columns that `may_differ`.
[[nodiscard]] bool repeats_names(const WholeTable& table, std::size_t names, const std::set<std::size_t>& may_differ);

/// Summarises a whole column that may say for how many machines each row stands.
struct MachineCounts {
  MachineCounts(const WholeTable& table, std::size_t column);

  std::optional<std::string> first_other_than_one, first_unread;  ///< cells
};

/// Returns the columns that may have such counts, the most likely one first.
[[nodiscard]] std::vector<ColumnMatch> columns_of_counts(const TableReader& table);

/// Says from which columns a proposal takes the speeds.
enum class SpeedsFrom : std::uint8_t { nothing, cores, gpus, speeds };

/// Warns of each column that is not used, although it may decide the number or the speed of the machines, and shows its
/// first cell that could not be read.
void warn_of_left_out_columns(const WholeTable& table, const std::set<std::size_t>& used, SpeedsFrom speeds);
/// Returns false for names such as "disk" and "traffic", whose cells have the units of a bandwidth too.
[[nodiscard]] bool may_be_about_link(const std::string& name);
/// Warns of each column that is not used, although its cells mention bandwidths, as "Up to 10 Gbps" does.
/// \returns all columns with such cells.
std::set<std::size_t> warn_of_left_out_bandwidths(const TableReader& table, const std::set<std::size_t>& used);
/// Warns if names such as "node[01-08]" may stand for another number of machines than the config has.
void warn_of_ranges(const TableReader& table, std::size_t names, std::optional<std::size_t> counts);

}  // namespace stakemine::config
