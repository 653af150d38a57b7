// SPDX-License-Identifier: Apache-2.0
/// Describes a file of the user, and proposes a config that uses it: `stakemine inspect`.
#pragma once

#include "stakemine/input/table_format.hpp"
#include "stakemine/learning/csv_proposal.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// What the rows of a file are.
enum class FileKind : std::uint8_t {
  nodes,           ///< miners, with their stakes, speeds or links
  links,           ///< the cables of a topology
  pings,           ///< measurements from end to end: a list of pairs, or a matrix
  trace,           ///< outages, or events of miners that join and leave
  tasks,           ///< tasks, with their durations
  data,            ///< examples to learn from
  weights,         ///< the weights that validators gave to miners
  regression,      ///< data whose label is an amount
  classification,  ///< data whose label is a class
};

/// Reads the value of `--as`; nothing if it is empty. \throws UserError
[[nodiscard]] std::optional<FileKind> parse_file_kind(std::string_view name);

struct InspectOptions {
  std::string file;
  std::string label{};                    ///< the column to predict; empty: guessed
  std::string miners{};                   ///< the column that says who holds a row; empty: guessed
  config::TableFormat format{};           ///< what is absent is found out from the file
  std::vector<std::string> more_files{};  ///< with the same columns; more tasks, or else the data of one miner each
  std::optional<FileKind> kind{};         ///< absent: guessed, unless `label` or `miners` imply data
  std::string column{};                   ///< has the durations of tasks, the stakes or the pings; empty: by its name
};

/// Takes a value of `--column`: ROLE=NAME, or the NAME for InspectOptions::column. \throws UserError
void state_column(InspectOptions& options, const std::string& text);

struct Inspection {
  learning::CsvProposal proposal;  ///< empty unless the file is data
  std::string description;         ///< lines about each column, the guesses and the doubts
  std::string config;              ///< JSON text, which names the file as the options do
  std::string guess{};             ///< a line that names the kind of the file, if it was guessed
};

/// Writes nothing. \throws UserError for a bad file, an unknown column, or if no label can be guessed.
[[nodiscard]] Inspection inspect(const InspectOptions& options);

}  // namespace stakemine::report
