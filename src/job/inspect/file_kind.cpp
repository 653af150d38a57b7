// SPDX-License-Identifier: Apache-2.0
/// Lists the kinds of files that `inspect` knows, and guesses the kind of a file.
#include "stakemine/core/error.hpp"

#include "core/shell_command.hpp"
#include "input/graph/graph_file.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/inventory.hpp"
#include "input/table/log_formats.hpp"
#include "input/table/slurm_rows.hpp"
#include "input/table/split_time.hpp"
#include "input/table/task_times.hpp"
#include "input/table/trace_words.hpp"
#include "job/inspect/proposal.hpp"
#include "network/outage/trace_table.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <span>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

struct KindOfFile {
  FileKind kind;
  std::string_view name, words;
};
constexpr std::array kKindsOfFiles{
    KindOfFile{FileKind::nodes, "nodes", "a list of nodes"},
    KindOfFile{FileKind::links, "links", "the links of a topology"},
    KindOfFile{FileKind::pings, "pings", "pings or other measurements between places"},
    KindOfFile{FileKind::trace, "trace", "a trace of outages"},
    KindOfFile{FileKind::tasks, "tasks", "the times of tasks"},
    KindOfFile{FileKind::weights, "weights", "the weights that validators gave to miners"},
    KindOfFile{FileKind::data, "data", "data to learn from"},
    KindOfFile{FileKind::regression, "regression", "data to learn amounts from"},
    KindOfFile{FileKind::classification, "classification", "data to learn classes from"}};

std::string names_of_kinds(FileKind last) {
  std::string names;
  for (const KindOfFile& entry : kKindsOfFiles) {
    names += fmt::format("{}{}", names.empty() ? "" : "|", entry.name);
    if (entry.kind == last) break;
  }
  return names;
}

// Counts the columns without the empty ones at the end, which come from a separator at the end of each line.
std::size_t width_of(const config::TableReader& table) {
  std::size_t width = table.header().size();
  while (width > 1 && table.is_empty_column(width - 1)) --width;
  return width;
}

// An "up" with dates is no bandwidth. Times of day do not show which end is first, so "down" must come before "up".
bool has_uploads(const config::TableReader& table, const network::TraceColumns& columns) {
  const std::optional<std::size_t> upload = config::column_for(table.header(), config::ColumnRole::upload);
  if (!upload) return false;
  if (upload != columns.time && upload != columns.up_at) return true;
  if (config::split_time_of(table, *upload)) return columns.up_at < columns.time;
  const auto has_date = [&](const auto& row) { return config::is_date(row[*upload]); };
  return std::ranges::none_of(table.sample(), has_date);
}

// Returns whether the table has only a name, a start and an end. Beside machines, their dates may have columns of their
// own.
bool has_only_periods(const config::TableReader& table, const network::TraceColumns& columns) {
  if (columns.period != network::TraceColumns::Period::outage) return false;
  std::set<std::size_t> used{columns.miner, columns.time, columns.up_at};
  for (const std::size_t column : {columns.time, columns.up_at})
    if (const auto split = config::split_time_of(table, column); split && config::names_machines(table, columns.miner))
      used.insert({split->day, split->clock});
  return used.size() == table.header().size();
}

bool has_labels_or_tasks(const config::TableReader& table) {
  const auto has = [&](config::ColumnRole role) { return config::column_for(table.header(), role).has_value(); };
  return has(config::ColumnRole::label) || has(config::ColumnRole::task);
}

// Returns whether the rows are periods of outages. The names of the columns may not suffice, because logs of jobs also
// have a "start" and an "end", and lists of nodes an "up" and a "down".
bool looks_like_periods(const config::TableReader& table, const network::TraceColumns& columns) {
  using enum config::ColumnRole;
  const std::vector<std::string>& header = table.header();
  const auto has = [&](config::ColumnRole role) { return config::column_for(header, role).has_value(); };
  if (has(down_from) && has(up_at)) return true;
  if (has_labels_or_tasks(table) || has_uploads(table, columns)) return false;
  const std::string& path = table.path();
  if (config::speaks_of_faults(path.substr(path.rfind('/') + 1))) return true;
  if (config::name_key(header[columns.miner]) == "id" && header.size() > 3) return false;
  return !columns.is_named_plainly || std::ranges::any_of(header, config::speaks_of_faults) ||
         has_only_periods(table, columns);
}

// A column with "up" and "down" does not suffice for a trace, because a label may have these values too.
bool looks_like_trace(const config::TableReader& table) {
  const std::optional<network::TraceColumns> columns = network::find_trace_columns(table);
  if (!columns) return network::is_log_of_outages(table) && !has_labels_or_tasks(table);
  if (!columns->event) return looks_like_periods(table, *columns);
  const auto has = [&](config::ColumnRole role) { return config::column_for(table.header(), role).has_value(); };
  const bool is_time_split = config::split_time_of(table, columns->time).has_value();
  const bool has_names = (has(config::ColumnRole::event_time) || is_time_split) && has(config::ColumnRole::miner);
  // Many tables to learn from have a label of 0 or 1.
  if (const std::string& first = table.sample()[0][*columns->event]; first == "0" || first == "1") {
    const std::string miner = config::name_key(table.header()[columns->miner]);
    return has_names && miner != "id" && miner != "name" && table.header().size() == 3;
  }
  if (has_names && config::name_key(table.header()[*columns->event]).starts_with("event")) return true;
  // A wide table with one row for each name lists patients or machines with their status.
  constexpr std::size_t kFewColumns = 4;
  std::set<std::string_view> miners;
  for (const auto& row : table.sample()) miners.insert(row[columns->miner]);
  if (table.header().size() > kFewColumns && miners.size() == table.sample().size()) return false;
  if (has(config::ColumnRole::label)) return false;
  const std::size_t plain_width = is_time_split ? 4 : 3;
  return has_names ||
         (table.header().size() == plain_width && table.header()[0] == "column_1" &&
          miners.size() < table.sample().size() && !table.parse(columns->miner, table.sample()[0][columns->miner])) ||
         (columns->time < *columns->event && *columns->event < columns->miner);
}

// Returns whether the column numbers the rows, as for the frames of a film. Such a column is nothing to learn from.
bool numbers_rows(const config::TableReader& table, std::size_t column) {
  std::optional<double> last;
  for (const auto& row : table.sample()) {
    const std::optional<double> number = table.parse(column, row[column]);
    if (!number || (last && *number != *last + 1)) return false;
    last = number;
  }
  return true;
}

// Returns whether the column has a different text in each row, such as the names of tests. Such a column is nothing to
// learn from either.
bool names_rows(const config::TableReader& table, std::size_t column) {
  std::set<std::string_view> names;
  return std::ranges::all_of(table.sample(), [&](const auto& row) {
    return !table.parse(column, row[column]) && names.insert(row[column]).second;
  });
}

// Returns whether the table is a log of tasks. Data to learn from often has a "duration" or a "time" too, but hardly a
// column about jobs.
bool looks_like_tasks(const config::TableReader& table) {
  using enum config::ColumnRole;
  const std::vector<std::string>& header = table.header();
  const std::optional<std::size_t> times = config::column_for(header, task_time);
  if (config::column_for(header, label)) return false;
  if (!times || config::QuantityCells{table, *times, config::Dimension::duration}.sample().empty())
    return config::column_for(header, task) && config::column_for(header, task_start) &&
           config::column_for(header, task_end);
  const std::string time = config::name_key(header[*times]);
  if ((time.starts_with("exec") || time.starts_with("run") || time.starts_with("wall")) &&
      config::task_state_column(table))
    return true;
  const std::optional<std::size_t> of_task = config::column_for(header, task);
  if (of_task) return config::name_key(header[*of_task]) != "job" || header.size() <= 4;  // It may be a profession.
  if (width_of(table) != 2) return width_of(table) == 1;
  return config::column_for(header, name) || numbers_rows(table, 1 - *times) || names_rows(table, 1 - *times);
}

bool has_weights(const config::TableReader& table) {
  const auto first = std::ranges::find_if(table.sample(), [](const auto& row) { return !row[0].starts_with('#'); });
  const auto has_numbers = [&](std::string_view name) {
    const auto column = std::ranges::find(table.header(), name, config::name_key);
    const auto index = static_cast<std::size_t>(column - table.header().begin());
    return column != table.header().end() && first != table.sample().end() && table.parse(index, (*first)[index]);
  };
  return has_numbers("validator") && has_numbers("miner") && has_numbers("weight");
}

// Returns whether the table seems to be a list of validators, in which --column chooses the stakes.
bool names_stakes(const config::TableReader& table, const std::string& column) {
  using enum config::ColumnRole;
  if (column.empty() || config::column_for({&column, 1}, task_time) || config::column_for(table.header(), task))
    return false;
  const auto speaks_of_chain = [](std::string_view name) {
    const std::string key = config::name_key(name);
    return std::ranges::any_of(config::listed_keys("validator moniker delegator stake hotkey pubkey address"),
                               [&](std::string_view word) { return key.find(word) != std::string::npos; });
  };
  return speaks_of_chain(table.path().substr(table.path().rfind('/') + 1)) ||
         std::ranges::any_of(table.header(), speaks_of_chain);
}

// A log of tasks is likely only if it has starts and ends, and either nothing else, or durations, exit codes, states or
// processors. Data to learn from may have a "duration" too, but hardly its start and its end as well.
KindFit fit_of_tasks(const config::TableReader& table) {
  using enum config::ColumnRole;
  const std::vector<std::string>& header = table.header();
  const std::optional<std::size_t> times = config::usual_column_for(header, task_time);
  const bool has_durations = times && config::name_key(header[*times]) != "time" &&
                             !config::QuantityCells{table, *times, config::Dimension::duration}.sample().empty();
  const bool has_period = has_starts_and_ends(table);
  const bool describes_jobs = config::TaskRowColumns{table}.exit_code || config::task_state_column(table) ||
                              config::column_for(header, task_cores);
  if (has_period && (has_durations || describes_jobs || width_of(table) == 2)) return KindFit::likely;
  return has_durations || has_period ? KindFit::possible : KindFit::none;
}

// Recognises measurements from some places to others. The first column has names, and the others have only numbers. The
// header has names too, and either shares some with that column, or its corner or the file's name says what was
// measured.
bool looks_like_part_of_matrix(const config::TableReader& table) {
  constexpr std::size_t kMinColumns = 4;
  const std::vector<std::string>& header = table.header();
  const auto has_numbers = [&](std::size_t column) {
    return !config::QuantityCells{table, column, config::Dimension::duration}.sample().empty();
  };
  if (header.size() < kMinColumns || has_numbers(0) || holds_times(table, 0)) return false;
  const std::span<const std::string> destinations = std::span{header}.subspan(1);
  using enum config::ColumnRole;
  for (const config::ColumnRole role : {measurement, latency, link_bandwidth, upload, download})
    if (config::column_for(destinations, role)) return false;
  std::set<std::string> sources;
  for (const auto& row : table.sample()) sources.insert(config::name_key(row[0]));
  std::size_t common = 0, numeric = 0;
  for (std::size_t column = 1; column < header.size(); ++column) {
    common += sources.count(config::name_key(header[column]));
    numeric += has_numbers(column) ? 1U : 0U;
  }
  if (sources.size() < table.sample().size() || numeric + 1 < destinations.size()) return false;
  const auto tells_of_paths = [](const std::string& word) {
    constexpr std::string_view kWords = "latency latencies ping pings rtt bandwidth bandwidths destination dst";
    return std::ranges::count(config::listed_keys(kWords), config::name_key(word)) > 0;
  };
  const std::string title = header[0] + " " + table.path().substr(table.path().rfind('/') + 1);
  return common >= 2 || std::ranges::any_of(config::words_of_name(title), tells_of_paths);
}

bool states_role(const config::TableReader& table, std::string_view roles) {
  return std::ranges::any_of(config::listed_keys(roles),
                             [&](std::string_view role) { return table.has_stated_role(role); });
}

// Returns the kind if a role that the user has stated occurs in no other.
std::optional<FileKind> kind_of_stated_roles(const config::TableReader& table, const InspectOptions& options) {
  if (states_role(table, "validator weight")) return FileKind::weights;
  if (states_role(table, "miner")) return has_weights(table) ? FileKind::weights : FileKind::trace;
  if (states_role(table, "down_from up_at joined_at left_at event")) return FileKind::trace;
  if (states_role(table, "from to")) return looks_like_pings(options) ? FileKind::pings : FileKind::links;
  if (states_role(table, "stake speed gpus count region")) return FileKind::nodes;
  return std::nullopt;
}

FileKind sure_kind(const config::TableReader& table, const InspectOptions& options) {
  if (const std::optional<FileKind> stated = kind_of_stated_roles(table, options)) return *stated;
  if (!config::times_of_headless_sacct(table).empty()) return FileKind::tasks;
  if (config::log_format_of(table.header()) != nullptr &&
      !config::column_for(table.header(), config::ColumnRole::label))
    return FileKind::tasks;
  const bool states_tasks = states_role(table, "duration start end submit state");
  if (!options.more_files.empty()) return options.column.empty() && !states_tasks ? FileKind::data : FileKind::tasks;
  if (width_of(table) == 3 && has_weights(table)) return FileKind::weights;
  if (looks_like_trace(table)) return FileKind::trace;
  if (states_tasks) return FileKind::tasks;
  if (config::looks_like_edge_list(table, options.format) && !has_times_as_ends(table)) {
    // A small matrix below a row of IP addresses looks like links without a header.
    const bool may_be_matrix = table.header()[0] == "column_1" && !table.parse(0, table.sample()[0][0]);
    const bool is_matrix = may_be_matrix && looks_like_matrix(table, options.format);
    return is_matrix || looks_like_pings(options) ? FileKind::pings : FileKind::links;
  }
  if (looks_like_matrix(table, options.format)) return FileKind::pings;
  if (looks_like_nodes(table) || names_stakes(table, options.column)) return FileKind::nodes;
  if (states_role(table, "name cores latency rtt bandwidth upload download")) return FileKind::nodes;
  return !options.column.empty() || looks_like_tasks(table) ? FileKind::tasks : FileKind::data;
}

}  // namespace

std::optional<FileKind> parse_file_kind(std::string_view name) {
  if (name.empty()) return std::nullopt;
  const auto* const found = std::ranges::find(kKindsOfFiles, name, &KindOfFile::name);
  if (found != kKindsOfFiles.end()) return found->kind;
  throw UserError(fmt::format(R"(--as: "{}" is not legal; expected {})", config::shown_text(name),
                              names_of_kinds(FileKind::classification)));
}

std::string guess_in_words(FileKind kind) {
  return fmt::format("taken for {}; --as {} states the kind",
                     std::ranges::find(kKindsOfFiles, kind, &KindOfFile::kind)->words, names_of_kinds(FileKind::data));
}

std::string other_kind_in_words(FileKind kind, const InspectOptions& options) {
  const KindOfFile& row = *std::ranges::find(kKindsOfFiles, kind, &KindOfFile::kind);
  return fmt::format("It may also be {}: {}", row.words, shell_command(command_to_inspect(options, row.name)));
}

std::vector<FittingKind> fitting_kinds(const InspectOptions& options) {
  if (options.more_files.empty() && config::is_graph_document(options.file, options.format)) return {{FileKind::links}};
  const config::TableReader table = open_head(options.file, options.format);
  const FileKind sure = sure_kind(table, options);
  std::vector<FittingKind> kinds{{sure}};
  if (!options.more_files.empty() || !options.column.empty() || table.sample().empty()) return kinds;
  const bool has_label = config::column_for(table.header(), config::ColumnRole::label).has_value();
  const KindFit fit_of_pairs = fit_of_measured_pairs(table);
  const bool has_pairs = fit_of_pairs == KindFit::likely;
  const auto add = [&](FileKind kind, KindFit fit) {
    // A column of names also makes a log of pings look like a list of nodes.
    const bool is_open = sure == FileKind::data || (sure == FileKind::nodes && has_pairs && kind == FileKind::pings);
    if (kind != sure && fit != KindFit::none) kinds.push_back({kind, is_open && !has_label ? fit : KindFit::possible});
  };
  add(FileKind::pings, looks_like_part_of_matrix(table) ? KindFit::likely : fit_of_pairs);
  add(FileKind::links,
      has_pairs && config::end_columns(table.header()) && !holds_times(table, 0) ? KindFit::possible : KindFit::none);
  add(FileKind::tasks, fit_of_tasks(table));
  add(FileKind::nodes, has_pairs ? KindFit::none : fit_of_nodes(table));
  add(FileKind::weights, has_weights(table) ? KindFit::possible : KindFit::none);
  add(FileKind::trace, network::find_trace_columns(table) ? KindFit::possible : KindFit::none);
  const bool may_be_data = has_label || (sure == FileKind::nodes && nodes_may_be_data(table));
  add(FileKind::data, may_be_data && !has_pairs ? KindFit::possible : KindFit::none);
  constexpr std::array kOrder{KindFit::likely, KindFit::sure, KindFit::possible};
  std::ranges::stable_sort(kinds, {},
                           [&](const FittingKind& fitting) { return std::ranges::find(kOrder, fitting.fit); });
  return kinds;
}

}  // namespace stakemine::report
