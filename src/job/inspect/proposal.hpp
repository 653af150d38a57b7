// SPDX-License-Identifier: Apache-2.0
/// Declares what `inspect` proposes for a regular file that is no data to learn from. Each kind has a file
/// KIND_proposal.cpp. All functions throw a UserError for a bad file.
#pragma once

#include "stakemine/input/value.hpp"
#include "stakemine/report/inspection.hpp"

#include "input/table/quantity_cells.hpp"
#include "input/table/table_reader.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::report {

/// Says how well the columns of a table fit a kind of file.
enum class KindFit : std::uint8_t {
  none,
  possible,  ///< some column is recognised; the kind is only named
  likely,    ///< the kind is proposed, unless its proposal fails
  sure,      ///< the kind is proposed, and a failure is an error of the file
};

struct FittingKind {
  FileKind kind = FileKind::data;
  KindFit fit = KindFit::sure;
};

/// Returns the kinds that a file may have, the preferred one first. Exactly one is sure, and the possible ones follow
/// it.
[[nodiscard]] std::vector<FittingKind> fitting_kinds(const InspectOptions& options);
/// Returns a line with another kind, and the command that proposes it.
[[nodiscard]] std::string other_kind_in_words(FileKind kind, const InspectOptions& options);
/// Names the guess, and the option that replaces it.
[[nodiscard]] std::string guess_in_words(FileKind kind);

/// Paths are measured from end to end, so nobody shares their bandwidth.
enum class LinksAre : std::uint8_t { cables, paths };

[[nodiscard]] Inspection propose_nodes(const InspectOptions& options);
[[nodiscard]] Inspection propose_topology(const InspectOptions& options, LinksAre links);
[[nodiscard]] Inspection propose_pings(const InspectOptions& options);
[[nodiscard]] Inspection propose_trace(const InspectOptions& options);
[[nodiscard]] Inspection propose_tasks(const InspectOptions& options);
[[nodiscard]] Inspection propose_weights(const InspectOptions& options);

[[nodiscard]] bool looks_like_nodes(const config::TableReader& table);
[[nodiscard]] KindFit fit_of_nodes(const config::TableReader& table);
/// Returns whether a list of nodes has other columns that could be a label and features.
[[nodiscard]] bool nodes_may_be_data(const config::TableReader& table);
/// Returns how well each row fits two places and a measurement, as in a log of pings.
[[nodiscard]] KindFit fit_of_measured_pairs(const config::TableReader& table);
/// Returns whether rows and columns have the same names, or the values form a square with a distinct diagonal.
[[nodiscard]] bool looks_like_matrix(const config::TableReader& table, const config::TableFormat& format);
/// Returns whether the columns that a topology takes for the ends of its links have times.
[[nodiscard]] bool has_times_as_ends(const config::TableReader& table);
/// Returns whether a table of pairs has measurements from end to end, and no cables.
[[nodiscard]] bool looks_like_pings(const InspectOptions& options);

/// Describes a group of miners for the rows of a table.
struct ListedMiners {
  config::Value table{};      ///< this field of the group
  std::string description{};  ///< lines about the columns
  bool has_stake = false, has_bandwidth = false;
};
/// Finds the quantities of the nodes, and reads them once. \param section has the file, and perhaps its "place".
[[nodiscard]] ListedMiners propose_miners(const config::TableReader& table, const config::TableFormat& format,
                                          config::Value section);

// The proposals share the following parts.

/// Opens the table for its header and its sample.
[[nodiscard]] config::TableReader open_head(const std::string& path, const config::TableFormat& format);
/// Works like open_head(), but refuses a table without readable rows. \param row what a row stands for.
[[nodiscard]] config::TableReader open_rows(const InspectOptions& options, std::string_view row);
/// Returns the words of the command `inspect` for these files, with their format and this kind.
[[nodiscard]] std::vector<std::string> command_to_inspect(const InspectOptions& options, std::string_view kind);
/// Returns whether a column has points in time, by its name or by its cells. Such a column names no places.
[[nodiscard]] bool holds_times(const config::TableReader& table, std::size_t column);
/// Returns whether each row is a period, as in a log of jobs.
[[nodiscard]] bool has_starts_and_ends(const config::TableReader& table);
[[noreturn]] void refuse_times_as_places(const config::TableReader& table);
/// Refuses the file with the cause, its columns, and the command that chooses one. \param choice for --column.
[[noreturn]] void ask_for_column(const config::TableReader& table, const InspectOptions& options,
                                 const std::string& kind, std::string_view cause, const std::string& choice = "NAME");
/// Appends "path" and "format" to an object.
[[nodiscard]] config::Value section_of_file(const std::string& path, const config::TableFormat& format,
                                            config::Value section = config::Value::make_object());
struct UnitGuess {
  std::string_view unit, other;  ///< the most likely one, and the next
};
/// Gives both readings of a number. \param subject such as a column. \param example such as "the median".
void warn_of_guessed_unit(const std::string& file, std::string_view subject, std::string_view example, double number,
                          const UnitGuess& guess, config::Dimension dimension);
enum class Distances : std::uint8_t { unknown, within_cluster };
/// Guesses the distances from the size of the numbers. Few pings take three seconds. So if many numbers reach 3, those
/// below 1 are milliseconds between near machines.
[[nodiscard]] Distances distances_of_pings(const std::vector<double>& numbers);
/// Returns the likely unit of latencies, bandwidths or speeds with this median. Warns if another one is plausible too.
[[nodiscard]] std::string guess_unit(const std::string& file, std::string_view subject, double median,
                                     config::Dimension dimension, Distances distances = Distances::unknown);
/// If at least half of a column's numbers have a unit, returns the unit that fits the others, and names their lines in
/// a warning. Returns nothing for any other column.
[[nodiscard]] std::optional<std::string> unit_of_other_cells(const config::TableReader& head,
                                                             const config::TableFormat& format, std::size_t column,
                                                             config::Dimension dimension);
inline constexpr double kMinDate_s = 3.15e8;  ///< ten years
/// Returns the likely unit of points in time.
[[nodiscard]] std::string_view guessed_unit_of_times(double first, double last);
/// Returns the only column whose cells have units of this dimension, such as "100 mbps".
[[nodiscard]] std::optional<std::size_t> column_with_units(const config::TableReader& table,
                                                           config::Dimension dimension);
/// Returns a line that lists the other columns, or an empty text if there are none. A date is used if its time of day
/// is.
[[nodiscard]] std::string unused_columns(const config::TableReader& table, const std::set<std::size_t>& used);

/// \param sections the keys after "seed", with their values as JSON.
[[nodiscard]] Inspection proposal_of(std::string description,
                                     const std::vector<std::pair<std::string_view, std::string>>& sections);
/// Proposes one round of an example task, in which work follows stake if the miners have stakes.
[[nodiscard]] Inspection example_round(const std::string& description, const std::string& network,
                                       const ListedMiners& miners);
[[nodiscard]] Inspection example_round(const std::string& description, const std::string& network,
                                       std::uint64_t miners);

}  // namespace stakemine::report
