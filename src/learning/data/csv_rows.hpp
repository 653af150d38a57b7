// SPDX-License-Identifier: Apache-2.0
/// Reads the records of a CSV file as rows of a data set, several parts of the file in parallel.
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/core/matrix.hpp"
#include "stakemine/learning/csv_source.hpp"
#include "stakemine/learning/dataset.hpp"

#include "input/table/row_ledger.hpp"
#include "input/table/table_reader.hpp"
#include "learning/data/text_classes.hpp"

#include <cstddef>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::learning {

inline constexpr std::size_t kNoColumn = std::numeric_limits<std::size_t>::max();

struct FieldColumn {
  std::size_t index = 0;
  FieldKind kind = FieldKind::number;
};

/// The purpose of a file's columns.
struct CsvColumns {
  std::size_t label = kNoColumn, split = kNoColumn, placement = kNoColumn;
  std::vector<FieldColumn> features;
  std::size_t group = kNoColumn;
};

/// Everything that is read from some rows, except the numbers of their fields. The rows that are left out have no
/// entries here.
struct CsvRows {
  std::size_t count = 0;
  LabelPart classes;                          ///< if classes are predicted
  std::vector<double> targets;                ///< if numbers are predicted
  std::vector<bool> is_test;                  ///< if there is a split column
  std::vector<std::string> placement_values;  ///< if there is a placement column
  std::vector<std::string> group_values;      ///< if there is a group column; empty for a missing value
  std::vector<LabelIndex> texts;              ///< [columns] the texts of each column of texts
  std::uint64_t total_line = 0;               ///< of the last row, if it is named like a total
  config::RowLedger ledger;                           ///< of all rows, also of those that are left out
};

struct CsvLoad;
/// Says whether the current row, which is not left out, belongs to a sample.
using RowChoice = std::function<bool(const config::TableReader&, const CsvLoad&)>;

struct CsvLoad {
  CsvColumns columns;
  Target target = Target::classes;
  MissingValues missing = MissingValues::refuse;
  FieldFormat format{};
  double memory_bytes = std::numeric_limits<double>::infinity();  ///< for the fields
  BlockRunner runner{};
  std::size_t block_bytes = 1;
  std::map<std::size_t, std::vector<std::string>> missing_in_columns{};  ///< beside format.missing_texts
  RowChoice takes_row{};                                                 ///< null: all rows are read
};

/// Whether a text of the split column marks a test row: 1, true, yes, test or validation. Nothing if it marks neither
/// that nor a training row.
[[nodiscard]] std::optional<bool> marks_test_row(std::string_view text);

/// The format that overrides the reader's findings: `given`, completed by what differs from the defaults in `older`.
[[nodiscard]] config::TableFormat table_format(const FieldFormat& older, config::TableFormat given = {});

/// Finds columns by name. Only its first error lists the columns of the table.
class ColumnSearch {
 public:
  explicit ColumnSearch(const config::TableReader& table) : table_(table) {}
  /// \throws UserError as TableReader::column_index() does.
  [[nodiscard]] std::size_t index_of(std::string_view name);

 private:
  const config::TableReader& table_;
  bool has_listed_ = false;
};

/// Sets the separator and the decimal mark to those that the reader found.
void record_format(const config::TableReader& table, FieldFormat& format);

/// The order that fits the first dates of the table best; in a tie, `preferred`. Warns if a tie matters, unless an
/// order other than the default is preferred. \param option with which a user sets the order.
[[nodiscard]] DateOrder find_date_order(const config::TableReader& table, const CsvColumns& columns,
                                        DateOrder preferred, std::string_view option);

/// \throws UserError that names the file and the need, if the numbers take more than `memory_bytes` or than is left.
[[nodiscard]] Matrix allocate_rows(const std::string& file, std::size_t rows, std::size_t columns, double memory_bytes);

/// Reads all records after the header. For a regular file the rows are counted before memory is allocated; for a pipe,
/// memory grows while it is read. \param[out] fields [rows, columns.features] without the rows that are left out:
/// numbers and dates, NaN for missing ones, and for texts their indices in CsvRows::texts. Tells the ledger.
/// \throws UserError with all problems of the file.
[[nodiscard]] CsvRows load_rows(config::TableReader& reader, const CsvLoad& load, Matrix& fields);

}  // namespace stakemine::learning
