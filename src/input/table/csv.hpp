// SPDX-License-Identifier: Apache-2.0
/// Reads CSV files as defined by RFC 4180: fields are separated by commas (or by another character), quoted fields may
/// contain commas, line ends and doubled quotes, and the first record names the columns. Also accepted are a UTF-8 byte
/// order mark, both kinds of line end (LF, CRLF) and a last line without one. Empty lines are skipped if there are
/// several columns. Spaces are part of a field.
///
/// These mistakes are reported as UserError `file:line: …`: a record with more or fewer fields than the header, a quote
/// inside an unquoted field, text after a closing quote, a quote that is never closed, a CR without LF, two columns
/// with the same name, bytes that are not UTF-8, and anything beyond the limits below.
///
/// Tables that users bring are read by table_reader.hpp, which builds on this reader.
#pragma once

#include "stakemine/core/byte_source.hpp"
#include "stakemine/core/error.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

class Sheet;

/// Limits of a file. A file beyond one of them is refused before more memory is allocated.
struct CsvLimits {
  static constexpr std::size_t kFieldBytes = std::size_t{1} << 20;
  static constexpr std::size_t kRecordBytes = std::size_t{64} << 20;
  static constexpr std::size_t kColumns = 65536;
};

/// Part of a file: the records that begin at byte offsets in [begin, end). A record begins at `begin`, on line `line`.
/// A sheet has only one part, which begins in the row `line`.
struct CsvPart {
  std::uint64_t begin = 0, end = 0, line = 1;
};

/// How the fields of a file are written.
struct CsvFormat {
  char separator = ',';        ///< between fields; not a quote or a line end
  bool decimal_comma = false;  ///< numbers are written as 1,5 and must not contain a point
};

/// Parses all of `text` as a number ("1", "-2.5e3", also "inf" and "nan"; no leading "+", no spaces). \return false if
/// it is not a number or is outside the range of double.
[[nodiscard]] bool parse_number(std::string_view text, double& number) noexcept;

/// Reads a file once, record by record. Memory: the longest record and a read buffer, independent of the file's length.
/// About 0.5 GB/s. Not thread-safe. Example:
///
///     CsvReader reader{"miners.csv"};
///     const std::size_t stake = reader.column_index("stake");
///     while (reader.next()) use(reader.number(stake));
class CsvReader {
 public:
  /// Opens the file and reads the header. \throws UserError if the file cannot be read or is empty.
  explicit CsvReader(const std::string& path, const CsvFormat& format = {});
  /// Reads a part (see csv_parts.hpp) of the same file, which must not be a pipe. Any thread may create it.
  CsvReader(const CsvReader& whole, const CsvPart& part);
  /// Reads a text that people wrote, whose header the caller finds with next_of_any_length() and set_header(). It also
  /// accepts spaces around quoted fields, quotes inside unquoted fields, and CR as a line end. A reader of a part
  /// refuses the last two, because they hide from CsvParts where records begin.
  CsvReader(std::shared_ptr<const ByteSource> bytes, char separator);
  /// Gives the rows of a workbook's sheet as records, in the same way. Nothing is parsed, and line n is row n.
  explicit CsvReader(std::shared_ptr<const Sheet> sheet);

  /// Reads the next record, also an empty line. \return false at the end of the file.
  [[nodiscard]] bool next_of_any_length();
  void set_header(std::vector<std::string> names);

  [[nodiscard]] const std::vector<std::string>& header() const noexcept { return *header_; }

  [[nodiscard]] const std::string& path() const noexcept { return source_; }
  /// Whether the file can be read in parts; false for pipes.
  [[nodiscard]] bool is_splittable() const noexcept { return bytes_->size().has_value(); }

  /// Index of a column. \throws UserError if it does not exist, with a suggestion.
  [[nodiscard]] std::size_t column_index(std::string_view name) const;

  /// Reads the next record. \return false at the end of the file.
  [[nodiscard]] bool next();

  /// Whether next() can continue after it threw an error: only if the record was complete, with too many or too few
  /// fields.
  [[nodiscard]] bool can_continue() const noexcept { return is_at_record_end_; }

  /// The fields of the record, as many as the header has. Valid until the next call of next().
  [[nodiscard]] std::span<const std::string_view> row() const noexcept { return row_; }

  /// Whether the first field of the record is in quotes.
  [[nodiscard]] bool begins_with_quote() const noexcept { return !bounds_.empty() && bounds_.front().begin > 0; }

  /// The line on which the record begins, counted from 1.
  [[nodiscard]] std::uint64_t line() const noexcept { return record_line_; }

  /// The field in that column as a finite number. \throws UserError if it is missing or not a finite number.
  [[nodiscard]] double number(std::size_t column) const;
  /// Parses a text as a number in the format of this file, without other checks. \return false if it is none.
  [[nodiscard]] bool parse(std::string_view text, double& number) const noexcept;

  /// Creates the error `file:line: column "x": what` for the current record.
  [[nodiscard]] UserError error(std::size_t column, std::string_view what) const;

 private:
  friend class CsvParts;
  struct FieldBounds {
    std::size_t begin, end;
  };
  static constexpr int kEndOfFile = -1;
  enum class Tolerance { none, spaces, all };

  /// The byte at the cursor, or kEndOfFile after the last one. Reads more of the file when the buffer is used up.
  int peek() { return cursor_ < filled_ ? static_cast<unsigned char>(buffer_[cursor_]) : refill(); }
  int refill();
  bool read_record();
  bool read_row_of_sheet();
  void read_bare_field();
  void read_quoted_field();
  /// Continues an unquoted field that begins at `begin` and has a quote at the cursor.
  void read_from_quote(std::size_t begin);
  /// \return whether another field follows.
  bool read_separator();
  void read_header();
  [[nodiscard]] bool is_empty_line() const;
  [[noreturn]] void fail(std::uint64_t line, std::string_view what) const;

  std::string source_;
  CsvFormat format_;
  std::shared_ptr<const ByteSource> bytes_;
  std::vector<char> buffer_;
  std::uint64_t buffer_begin_ = 0;                                 // offset in the file of the buffer's first byte
  std::uint64_t end_ = std::numeric_limits<std::uint64_t>::max();  // records that begin here or later are not read
  // Positions in the buffer: first byte of the record, next byte to parse, and end of the bytes read.
  std::size_t record_begin_ = 0, cursor_ = 0, filled_ = 0;
  std::uint64_t line_ = 1, record_line_ = 1;
  bool is_at_record_end_ = true;
  Tolerance tolerance_ = Tolerance::none;
  std::vector<FieldBounds> bounds_;  // relative to record_begin_
  std::vector<std::string_view> row_;
  std::shared_ptr<const std::vector<std::string>> header_;
  std::shared_ptr<const Sheet> sheet_;  // if set, bytes_ is empty
};

}  // namespace stakemine::config
