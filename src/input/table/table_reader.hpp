// SPDX-License-Identifier: Apache-2.0
/// The reader of all tables that users bring: learning data, new rows, stakes, speeds, latencies and outages. An
/// ordinary form of a table gives the rows of the clean file. What the reader assumes or doubts goes to
/// core/input_notes.hpp, and a TableFormat overrides it.
///
/// - The file may be compressed, or in another encoding (text_file.hpp).
/// - The cells of a workbook keep their types (cell_type.hpp). No separator or encoding applies to them, and only their
///   texts may have a decimal comma. A value that is merged downwards holds for all its rows.
/// - The first 64 records decide the separator and the header. Titles above the header and a row of units below it are
///   skipped. Columns without a header are named column_1, column_2 and so on, and equal names get the ends _2, _3 and
///   so on.
/// - Empty rows, comments and repeated headers are skipped. Spaces around texts do not count. A row that begins with
///   "#" and has all its fields is skipped only if the format says so.
/// - Numbers may have a decimal comma, thousands separators, a plus sign, and one currency or unit in a column. The
///   first 1,000 rows of its column decide what "1,234" means. If they do not, it is refused.
#pragma once

#include "stakemine/input/text_file.hpp"

#include "input/table/cell_type.hpp"
#include "input/table/csv.hpp"
#include "input/text/cell_text.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

struct TableLayout;

struct TableRequest {
  TextRequest text{};
  /// The caller expects this format. It is tried first, and needs no note.
  TableSeparator usual_separator = TableSeparator::comma;
  bool usual_decimal_comma = false;
};

struct NumberWithUnit {
  double number = 0;
  std::string unit{};  ///< empty: none
};

/// Reads a table once, row by row. Not thread-safe. Example:
///
///     TableReader table{"miners.xlsx", {.text = {.column = "stake"}}};
///     const std::size_t stake = table.column_index("stake");
///     while (table.next()) use(table.number(stake));
class TableReader {
 public:
  /// Opens the file and finds its layout. \throws UserError if it cannot be read or has no table.
  explicit TableReader(const std::string& path, const TableRequest& request = {});
  /// Reads a part of the same table; see CsvParts, which divides records(). The part may have fewer rows than records.
  /// It refuses a quote inside an unquoted field and CR as a line end, which only the whole table's reader accepts.
  TableReader(const TableReader& whole, const CsvPart& part);

  [[nodiscard]] const std::string& path() const noexcept { return records_.path(); }
  [[nodiscard]] const CsvReader& records() const noexcept { return records_; }
  [[nodiscard]] const std::vector<std::string>& header() const noexcept { return records_.header(); }
  /// The header before TableFormat::columns has renamed some of its columns.
  [[nodiscard]] const std::vector<std::string>& written_header() const;
  [[nodiscard]] TableSeparator separator() const;
  /// Whether the table has decimal commas and no decimal points.
  [[nodiscard]] bool has_decimal_comma() const;
  /// As TableFormat::comments.
  [[nodiscard]] std::optional<bool> has_comments() const;
  /// Whether TableFormat::columns names a column for this role.
  [[nodiscard]] bool has_stated_role(std::string_view role) const;
  /// As TextFile::whole_bytes.
  [[nodiscard]] std::uint64_t whole_bytes() const noexcept { return whole_bytes_; }
  /// Whether the column has neither a name nor a text in the first rows, as when each line ends with a separator.
  [[nodiscard]] bool is_empty_column(std::size_t column) const;
  /// The currency or unit that number() drops in this column; empty: none.
  [[nodiscard]] const std::string& unit(std::size_t column) const;
  /// The texts of the first rows, [rows, columns].
  [[nodiscard]] const std::vector<std::vector<std::string>>& sample() const;

  /// The column with this name, or else the only one whose name has the same name_key().
  [[nodiscard]] std::optional<std::size_t> find_column(std::string_view name) const;
  /// \throws UserError if there is none, with a suggestion.
  [[nodiscard]] std::size_t column_index(std::string_view name) const;

  /// Reads the next row. In a table of one column, an empty line is a row. \return false at the end.
  [[nodiscard]] bool next();
  /// Whether next() can continue after it threw an error.
  [[nodiscard]] bool can_continue() const noexcept { return records_.can_continue(); }
  [[nodiscard]] std::uint64_t line() const noexcept { return records_.line(); }
  /// Whether the first text of the row is a word such as "Total" or "Average".
  [[nodiscard]] bool is_named_total() const;

  /// The text of a field without spaces around it. Valid until the next call of next().
  [[nodiscard]] std::string_view text(std::size_t column) const;
  [[nodiscard]] CellType type(std::size_t column) const;
  /// The field as a finite number, without the unit of its column. \throws UserError if it is missing or no number.
  [[nodiscard]] double number(std::size_t column) const;
  /// The field as a finite number with any unit; absent if it is none. \throws UserError if it is ambiguous.
  [[nodiscard]] std::optional<NumberWithUnit> number_with_unit(std::size_t column) const;
  /// Reads a clean text like number(), but returns nothing instead of an error, and writes no notes. The text of the
  /// current field is read with that field's type.
  [[nodiscard]] std::optional<double> parse(std::size_t column, std::string_view text) const;

  /// Creates the error `file:line: column "x": what` for the current row. If the field is a formula that failed or has
  /// no value, the error says this instead.
  [[nodiscard]] UserError error(std::size_t column, std::string_view what) const;

 private:
  enum class Remark : std::uint8_t { none = 0, assumed_mark = 1, other_mark = 2, dropped_unit = 4 };
  struct Opened;
  explicit TableReader(Opened opened);
  static Opened open(const std::string& path, TableRequest request);

  [[nodiscard]] bool is_skipped() const;
  void check_width() const;
  [[nodiscard]] std::string_view field(std::size_t column) const;
  [[nodiscard]] std::optional<NumberWithUnit> read_number(std::size_t column, std::string_view text,
                                                          Remark& remark) const;
  [[nodiscard]] double unusual_number(std::size_t column) const;
  /// Writes the note, once for each column.
  void tell(std::size_t column, Remark remark) const;

  std::shared_ptr<const TableLayout> layout_;
  CsvReader records_;
  std::uint64_t whole_bytes_ = 0;
  bool is_plain_ = true;                    // as NumberStyle::is_plain of all columns
  mutable std::vector<std::uint8_t> told_;  // [columns] the sum of their Remarks; empty: none
};

}  // namespace stakemine::config
