// SPDX-License-Identifier: Apache-2.0
#include "input/table/inventory.hpp"

#include "stakemine/core/digest.hpp"

#include "core/input_notes.hpp"
#include "input/table/dates.hpp"
#include "input/table/processor_count.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/row_filter.hpp"
#include "input/table/table_units.hpp"
#include "input/table/written_number.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// Slurm writes "(null)" for a machine without GPUs.
bool says_none(const std::string& cell) {
  return cell == "-" || std::ranges::count(listed_keys("none null no"), name_key(cell)) > 0;
}

// A word in a column of cores is a gap, but one under GPUs is a model.
bool says_no_processors(const std::string& cell, ColumnRole role) {
  if (role == ColumnRole::cores) return cell.find_first_of("0123456789") == std::string::npos;
  return is_gap(cell) || says_none(cell);
}

std::string first_filled_cell(const TableReader& table, std::size_t column) {
  for (const auto& row : table.sample())
    if (!is_gap(row[column])) return row[column];
  return {};
}

std::string first_unread_cell(const TableReader& table, std::size_t column, Dimension dimension) {
  for (const auto& row : table.sample()) {
    const WrittenNumber number = read_written_number(row[column]);
    const bool has_legal_unit = number.unit.empty() || in_base_unit(1, number.unit, dimension);
    if (!is_gap(row[column]) && !(number.exists() && has_legal_unit)) return row[column];
  }
  return {};
}

// Recognises cells such as "Up to 10 Gbps" and "2x25GbE".
bool mentions_bandwidth(std::string_view cell) {
  constexpr std::string_view kDigits = "0123456789";
  while (cell.find_first_of(kDigits) != std::string_view::npos) {
    cell.remove_prefix(cell.find_first_of(kDigits));
    cell.remove_prefix(std::min(cell.find_first_not_of("0123456789 "), cell.size()));
    const std::string_view unit = cell.substr(0, cell.find_first_of(" ,;()"));
    if (in_base_unit(1, unit, Dimension::bandwidth)) return true;
    if (std::ranges::count(listed_keys("gbe gige gigabit megabit"), name_key(unit)) > 0) return true;
  }
  return false;
}

// A hash needs less memory than the texts of a row.
std::uint64_t hash_of_cells(const TableReader& table, const std::set<std::size_t>& left_out) {
  std::string cells;
  for (std::size_t column = 0; column < table.header().size(); ++column)
    if (!left_out.contains(column)) cells.append(table.text(column)).push_back('\n');
  return hash_text(cells);
}

class LeftOutColumns {
 public:
  LeftOutColumns(const TableReader& table, std::set<std::size_t> used) : table_(table), settled_(std::move(used)) {}

  void check_counts(const WholeTable& whole) {
    for (const ColumnMatch& match : columns_of_counts(table_)) {
      if (settled_.contains(match.column)) continue;
      const MachineCounts counts{whole, match.column};
      if (counts.first_unread) {
        warn(match.column, "number", *counts.first_unread, "is no count; write a whole number in each cell");
      } else if (counts.first_other_than_one) {
        warn(match.column, "number", *counts.first_other_than_one,
             R"(is not known to count machines; if it does, name the column under "count_column" in "table")");
      }
    }
  }

  void check_speeds() {
    for (const ColumnMatch& match : columns_for(table_.header(), ColumnRole::speed))
      warn(match.column, "speed", first_unread_cell(table_, match.column, Dimension::speed),
           R"(is no speed; write cells such as "30 Tflop/s")");
  }

  void check_processors(ColumnRole role) {
    const bool is_of_cores = role == ColumnRole::cores;
    for (const ColumnMatch& match : columns_for(table_.header(), role)) {
      const SampledProcessors cells{table_, match.column, role};
      if (!cells.first_unread && !is_of_cores) continue;  // Machines without GPUs have a warning of their own.
      warn(match.column, "speed", cells.first_unread.value_or(first_filled_cell(table_, match.column)),
           is_of_cores ? R"(is no number of cores; write cells such as "16" or "2x8")"
                       : R"(is no number of GPUs; write cells such as "8" or "8x A100")");
    }
  }

  // Returns the columns that mention bandwidths.
  std::set<std::size_t> check_bandwidths() {
    std::set<std::size_t> found;
    for (std::size_t column = 0; column < table_.header().size(); ++column) {
      const auto has_bandwidth = [&](const auto& row) { return mentions_bandwidth(row[column]); };
      if (!may_be_about_link(table_.header()[column]) || std::ranges::none_of(table_.sample(), has_bandwidth)) continue;
      found.insert(column);
      const std::string unread = first_unread_cell(table_, column, Dimension::bandwidth);
      if (unread.empty()) {
        warn(column, "bandwidth", first_filled_cell(table_, column),
             R"(is not known to be that of the link; if it is, name the column under "bandwidth" in "table")");
      } else {
        warn(column, "bandwidth", unread, R"(is no bandwidth; write cells such as "10 Gbit/s")");
      }
    }
    return found;
  }

  // Warns of other columns about processors, such as "gpu_model" and "clock_ghz", if their cells vary.
  void check_other_hardware() {
    for (std::size_t column = 0; column < table_.header().size(); ++column) {
      const std::string& name = table_.header()[column];
      const bool is_of_processors = has_listed_word(
          name, "cpu cpus vcpu vcpus gpu gpus core cores processor processors accelerator sockets threads ghz mhz");
      const bool is_of_use = has_listed_word(name, "used usage free idle load util utilization temp price cost");
      const auto& rows = table_.sample();
      const bool varies = std::ranges::any_of(rows, [&](const auto& row) { return row[column] != rows[0][column]; });
      if (is_of_processors && !is_of_use && varies)
        warn(column, "speed", first_filled_cell(table_, column),
             R"(gives no speed; add a column "speed", with cells such as "30 Tflop/s")");
    }
  }

 private:
  void warn(std::size_t column, std::string_view decided, const std::string& cell, std::string_view cause) {
    if (!settled_.insert(column).second) return;
    warn_of_input(table_.path(),
                  fmt::format(R"(column "{}" may decide the {} of the machines, but is not used: its cell "{}" {})",
                              shown_text(table_.header()[column]), decided, shown_text(cell), cause));
  }

  const TableReader& table_;
  std::set<std::size_t> settled_;  // These columns are used, or have a warning.
};

}  // namespace

SampledProcessors::SampledProcessors(const TableReader& table, std::size_t column, ColumnRole role) {
  for (const auto& row : table.sample()) {
    const std::optional<double> count = processors_in_cell(row[column], role);
    if (count > 0.0) {
      ++counted;
    } else if (count || says_no_processors(row[column], role)) {
      ++empty;
      if (!count && !says_none(row[column])) ++gaps;
    } else if (!first_unread) {
      first_unread = row[column];
    }
  }
}

// A table with a column of jobs is not from `sinfo`. It may be from `squeue`, which has a NODELIST too.
std::optional<std::size_t> names_of_sinfo(const TableReader& table) {
  const std::vector<std::string>& header = table.header();
  if (column_for(header, ColumnRole::task)) return std::nullopt;
  for (const std::string_view name : {"HOSTNAMES", "NODELIST"})
    if (const auto found = std::ranges::find(header, name); found != header.end())
      return static_cast<std::size_t>(found - header.begin());
  return std::nullopt;
}

bool names_machines(const TableReader& table, std::size_t column) {
  const std::string& name = table.header()[column];
  return has_listed_word(name, "host hostname hostnames node nodename nodelist machine server sn") &&
         !has_listed_word(name, "type model class group pool");
}

std::optional<std::size_t> column_of_partitions(const TableReader& table) {
  for (std::size_t column = 0; column < table.header().size(); ++column)
    if (has_listed_word(table.header()[column], "partition partitions queue queues queuename")) return column;
  return std::nullopt;
}

bool repeats_only_occasions(const TableReader& table, std::size_t names) {
  const std::optional<std::size_t> partitions = column_of_partitions(table);
  std::map<std::string, std::vector<std::string>> first_rows;
  for (std::vector<std::string> row : table.sample()) {
    if (partitions) row[*partitions].clear();
    std::ranges::replace_if(row, is_date, std::string{});
    if (first_rows.try_emplace(row[names], row).first->second != row) return false;
  }
  return true;
}

bool repeats_names(const WholeTable& table, std::size_t names, const std::set<std::size_t>& may_differ) {
  TableReader all = table.open();
  std::unordered_map<std::uint64_t, std::uint64_t> cells_by_name;
  bool has_repeats = false;
  while (all.next()) {
    if (all.text(names).empty()) continue;
    const std::uint64_t cells = hash_of_cells(all, may_differ);
    const auto [first, is_new] = cells_by_name.try_emplace(hash_text(all.text(names)), cells);
    if (first->second != cells) return false;
    has_repeats = has_repeats || !is_new;
  }
  return has_repeats;
}

// Equal rows are no repeats, because a list may have a row for each of several equal GPUs.
bool repeats_machines(const WholeTable& table, std::size_t names, const std::set<std::size_t>& occasions) {
  if (occasions.empty() || !repeats_names(table, names, occasions)) return false;
  std::unordered_set<std::uint64_t> rows;
  for (TableReader all = table.open(); all.next();)
    if (!all.text(names).empty() && !rows.insert(hash_of_cells(all, {})).second) return false;
  return true;
}

MachineCounts::MachineCounts(const WholeTable& table, std::size_t column) {
  TableReader all = table.open();
  while (!(first_unread && first_other_than_one) && all.next()) {
    if (all.is_named_total()) continue;
    const std::optional<double> count = count_in_cell(all, column);
    if (!count && !first_unread) first_unread = all.text(column);
    if (count && *count != 1 && !first_other_than_one) first_other_than_one = all.text(column);
  }
}

// A nested key such as "disks.count" is left out, because it counts something other than machines.
std::vector<ColumnMatch> columns_of_counts(const TableReader& table) {
  std::vector<ColumnMatch> matches = columns_for(table.header(), ColumnRole::node_count);
  std::erase_if(matches, [&](const ColumnMatch& match) {
    return table.header()[match.column].ends_with(".count") || table.is_empty_column(match.column);
  });
  return matches;
}

void warn_of_left_out_columns(const WholeTable& table, const std::set<std::size_t>& used, SpeedsFrom speeds) {
  LeftOutColumns columns{table.head, used};
  columns.check_counts(table);
  // A column matters only if it would have come before the one that is used.
  if (speeds < SpeedsFrom::speeds) columns.check_speeds();
  if (speeds < SpeedsFrom::gpus) columns.check_processors(ColumnRole::gpus);
  if (speeds < SpeedsFrom::cores) {
    columns.check_processors(ColumnRole::cores);
    columns.check_other_hardware();
  }
}

bool may_be_about_link(const std::string& name) {
  return !has_listed_word(name, "memory mem ram disk storage read write used usage traffic");
}

std::set<std::size_t> warn_of_left_out_bandwidths(const TableReader& table, const std::set<std::size_t>& used) {
  return LeftOutColumns{table, used}.check_bandwidths();
}

void warn_of_ranges(const TableReader& table, std::size_t names, std::optional<std::size_t> counts) {
  const auto has_range = [&](const auto& row) {
    const std::string& name = row[names];
    const std::size_t open = name.find('['), close = name.find_first_not_of("0123456789,-", open + 1);
    const bool has_brackets = open != std::string::npos && close != std::string::npos && name[close] == ']';
    return has_brackets && name.find_first_of(",-", open) < close;
  };
  const auto row = std::ranges::find_if(table.sample(), has_range);
  if (row == table.sample().end() || (counts && !column_of_partitions(table))) return;
  warn_of_input(table.path(),
                fmt::format(R"(column "{}" has ranges such as "{}", {}; list each machine in a row of its own, as )"
                            "`sinfo -N -l` does",
                            shown_text(table.header()[names]), shown_text((*row)[names]),
                            counts ? "so a machine in several partitions may count several times"
                                   : "but each row becomes one miner"));
}

}  // namespace stakemine::config
