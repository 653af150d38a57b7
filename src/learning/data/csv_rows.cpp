// SPDX-License-Identifier: Apache-2.0
#include "learning/data/csv_rows.hpp"

#include "stakemine/core/byte_source.hpp"
#include "stakemine/core/error.hpp"

#include "core/input_notes.hpp"
#include "core/input_warnings.hpp"
#include "core/out_of_memory.hpp"
#include "input/table/commented_rows.hpp"
#include "input/table/csv_parts.hpp"
#include "learning/data/csv_problems.hpp"
#include "learning/data/dates.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <new>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

using config::CsvParts;
using config::TableReader;

constexpr std::uint64_t kTooManyRows = std::numeric_limits<std::uint32_t>::max();
// Memory of a row whose number is unknown beforehand: labels and the holder's name, and room for vectors that grow.
constexpr double kBytesBesideFields = 32, kGrowth = 3;

bool is_test_row(const TableReader& reader, std::size_t column) {
  if (const std::optional<bool> mark = marks_test_row(reader.text(column))) return *mark;
  throw reader.error(column, "must be 1 or true for a test row, 0 or false for a training row; or test and train");
}

// The texts that stand for a missing value, as the reader gives them. A number that is listed for one column also
// matches its other spellings there, such as -9.0 and -9,0 for -9.
class MissingTexts {
 public:
  explicit MissingTexts(const FieldFormat& format,
                        const std::map<std::size_t, std::vector<std::string>>& in_columns = {})
      : texts_(clean_and_sorted(format.missing_texts)) {
    for (const auto& [column, texts] : in_columns) {
      OfColumn& own = in_columns_[column];
      own.texts = clean_and_sorted(texts);
      for (const std::string& text : own.texts)
        if (double number = 0; config::parse_number(text, number)) own.numbers.push_back(number);
    }
  }
  [[nodiscard]] bool contain(const TableReader& reader, std::size_t column) const {
    const std::string_view text = reader.text(column);
    if (text.empty() || std::binary_search(texts_.begin(), texts_.end(), text)) return true;
    if (text.front() == '#' && config::is_spreadsheet_error(text)) return true;
    const auto own = in_columns_.find(column);
    if (own == in_columns_.end()) return false;
    const auto& [texts, numbers] = own->second;
    if (std::binary_search(texts.begin(), texts.end(), text)) return true;
    const std::optional<double> number = numbers.empty() ? std::nullopt : reader.parse(column, text);
    return number && std::ranges::find(numbers, *number) != numbers.end();
  }

 private:
  struct OfColumn {
    std::vector<std::string> texts;
    std::vector<double> numbers;
  };

  static std::vector<std::string> clean_and_sorted(std::vector<std::string> texts) {
    for (std::string& text : texts) text = std::string{config::trimmed(text)};
    std::ranges::sort(texts);
    return texts;
  }

  std::vector<std::string> texts_;
  std::map<std::size_t, OfColumn> in_columns_;
};

// Reads the records of a reader, one after another.
class RecordReader {
 public:
  /// \param problems collects the problems of all fields; null: the first one is thrown.
  RecordReader(TableReader& reader, const CsvLoad& load, CsvProblems* problems)
      : reader_(reader), load_(load), problems_(problems), missing_texts_(load.format, load.missing_in_columns) {
    rows_.texts.resize(load.columns.features.size());
    const auto is_number = [](const FieldColumn& column) { return column.kind == FieldKind::number; };
    is_fast_ = problems == nullptr && load.missing == MissingValues::refuse &&
               std::ranges::all_of(load.columns.features, is_number);
  }

  /// \param row_of returns the place for the fields of the next record.
  CsvRows read(const std::function<std::span<double>()>& row_of, config::PossibleComments& comments) {
    while (next()) {
      rows_.ledger.count_row();
      rows_.total_line = 0;
      if (load_.missing != MissingValues::refuse && leaves_out()) continue;
      comments.check_row(reader_);
      if (reader_.is_named_total()) rows_.total_line = reader_.line();
      if (load_.takes_row && !load_.takes_row(reader_, load_)) continue;
      const std::span<double> fields = row_of();
      if (++rows_.count == kTooManyRows) throw reader_.error(0, "too many rows");
      read_fields(fields);
      const CsvColumns& columns = load_.columns;
      if (columns.label != kNoColumn) guard(columns.label, [&] { read_label(columns.label); });
      if (columns.split != kNoColumn)
        guard(columns.split, [&] { rows_.is_test.push_back(is_test_row(reader_, columns.split)); });
      if (columns.placement != kNoColumn) guard(columns.placement, [&] { read_holder(columns.placement); });
      if (columns.group != kNoColumn)
        rows_.group_values.emplace_back(is_missing(columns.group) ? "" : reader_.text(columns.group));
      if (rows_.classes.index.names().size() > CsvSource::kMostClasses) break;
    }
    return std::move(rows_);
  }

 private:
  // Reads a field, and collects its problem.
  template <class Read>
  void guard(std::size_t column, const Read& read) {
    if (problems_ != nullptr && problems_->has_enough(column)) return;
    try {
      read();
    } catch (const UserError& problem) {
      if (problems_ == nullptr) throw;
      problems_->add(column, problem);
    }
  }

  bool next() {
    for (;;) {
      try {
        return reader_.next();
      } catch (const UserError& problem) {
        if (problems_ == nullptr) throw;
        problems_->add(CsvProblems::kRecord, problem);
        if (!reader_.can_continue() || problems_->has_enough(CsvProblems::kRecord)) return false;
      }
    }
  }

  [[nodiscard]] bool is_missing(std::size_t column) const {
    return column != kNoColumn && missing_texts_.contain(reader_, column);
  }

  // A row without its label or its holder is of no use, whatever is done about missing features. If a column marks the
  // test rows, these need no holder. \return kNoColumn if the row has all values that it needs.
  [[nodiscard]] std::size_t lacking_column() const {
    const CsvColumns& columns = load_.columns;
    if (is_missing(columns.label)) return columns.label;
    if (is_missing(columns.split)) return columns.split;
    if (is_missing(columns.placement) &&
        (columns.split == kNoColumn || marks_test_row(reader_.text(columns.split)) == false))
      return columns.placement;
    if (load_.missing != MissingValues::drop_row) return kNoColumn;
    for (const FieldColumn& column : columns.features)
      if (is_missing(column.index)) return column.index;
    return kNoColumn;
  }

  // Enters the row in the ledger if it must be left out.
  bool leaves_out() {
    const std::size_t lacking = lacking_column();
    if (lacking == kNoColumn) return false;
    rows_.ledger.leave_out(lacking, reader_.text(lacking));
    const CsvColumns& columns = load_.columns;
    for (const std::size_t column : {load_.target == Target::classes ? columns.label : kNoColumn, columns.placement})
      if (column != kNoColumn && !is_missing(column)) rows_.ledger.lose_value(column, reader_.text(column));
    return true;
  }

  void read_fields(std::span<double> fields) {
    if (is_fast_) {
      for (std::size_t i = 0; i < fields.size(); ++i) fields[i] = reader_.number(load_.columns.features[i].index);
      return;
    }
    for (std::size_t i = 0; i < fields.size(); ++i) {
      const FieldColumn& column = load_.columns.features[i];
      guard(column.index, [&] { fields[i] = value_of(column, rows_.texts[i]); });
    }
  }

  double value_of(const FieldColumn& column, LabelIndex& texts) const {
    const bool may_miss = load_.missing != MissingValues::refuse;
    if (column.kind == FieldKind::number && !may_miss) return reader_.number(column.index);
    const bool misses = missing_texts_.contain(reader_, column.index);
    if (misses && !may_miss) throw reader_.error(column.index, "the value is missing");
    if (column.kind == FieldKind::text) return code_of(column.index, misses, texts);
    if (misses) return std::numeric_limits<double>::quiet_NaN();
    if (column.kind == FieldKind::number) return reader_.number(column.index);
    const std::string_view text = reader_.text(column.index);
    double days = 0;
    if (!parse_date(text, load_.format.date_order, days))
      throw reader_.error(column.index,
                          fmt::format("\"{}\" is not a date in the order of \"date_order\"", config::shown_text(text)));
    return days;
  }

  double code_of(std::size_t column, bool is_missing, LabelIndex& texts) const {
    constexpr std::size_t kMost = CsvSource::kMostTexts;
    if (texts.names().size() > kMost) return 0;  // was reported
    const std::uint32_t code = texts(is_missing ? std::string_view{} : reader_.text(column));
    if (texts.names().size() > kMost)
      throw reader_.error(column, fmt::format("more than {} different texts; add the column to \"ignore\"", kMost));
    return code;
  }

  void read_label(std::size_t column) {
    if (load_.target == Target::numbers) return rows_.targets.push_back(reader_.number(column));
    const std::string_view label = reader_.text(column);
    if (label.empty() || config::is_spreadsheet_error(label)) throw reader_.error(column, "the label is missing");
    rows_.classes.labels.push_back(rows_.classes.index(label));
    if (rows_.classes.index.names().size() > CsvSource::kMostClasses)
      throw reader_.error(column, fmt::format("more than {} different labels", CsvSource::kMostClasses));
  }

  void read_holder(std::size_t column) {
    const std::string_view holder = reader_.text(column);
    if (load_.missing == MissingValues::refuse && config::is_spreadsheet_error(holder))
      throw reader_.error(column, "the value is missing");
    rows_.placement_values.emplace_back(holder);
  }

  TableReader& reader_;
  const CsvLoad& load_;
  CsvProblems* problems_;
  MissingTexts missing_texts_;
  bool is_fast_ = false;  // all fields are numbers, and the first problem ends the reading
  CsvRows rows_;
};

template <class T>
void append(std::vector<T>& all, std::vector<T>& part) {
  all.insert(all.end(), std::make_move_iterator(part.begin()), std::make_move_iterator(part.end()));
  std::vector<T>{}.swap(part);
}

// Replaces the indices of texts in a part by those in the whole file.
void append_texts(const CsvRows& part, std::size_t first_row, std::vector<LabelIndex>& all, Matrix& fields) {
  for (std::size_t column = 0; column < all.size(); ++column) {
    std::vector<double> place;
    for (const std::string& text : part.texts[column].names()) place.push_back(all[column](text));
    if (place.empty()) continue;
    for (std::size_t row = 0; row < part.count; ++row) {
      double& code = fields.row(first_row + row)[column];
      code = place[static_cast<std::size_t>(code)];
    }
  }
}

// Reads the parts of a file in parallel. \return nullopt if the file has a problem.
std::optional<CsvRows> load_parts(const TableReader& whole, const CsvParts& parts, const CsvLoad& load,
                                  Matrix& fields) {
  fields = allocate_rows(whole.path(), static_cast<std::size_t>(parts.rows()), load.columns.features.size(),
                         load.memory_bytes);
  std::vector<CsvRows> read(parts.count());
  std::vector<config::PossibleComments> comments(parts.count());
  InputWarnings* const of_caller = InputWarnings::current();
  const auto read_part = [&](std::size_t part) {
    const InputWarnings of_part{of_caller};
    auto row = static_cast<std::size_t>(parts.first_row(part));
    const auto row_of = [&] {
      if (row == parts.first_row(part + 1)) throw UserError("changed while it was read");
      return fields.row(row++);
    };
    TableReader reader{whole, parts.bounds(part)};
    read[part] = RecordReader{reader, load, nullptr}.read(row_of, comments[part]);
  };
  try {
    run_blocks(load.runner, parts.count(), read_part);
  } catch (const UserError&) {
    return std::nullopt;
  }
  CsvRows all;
  config::PossibleComments all_comments;
  all.texts.resize(load.columns.features.size());
  for (std::size_t part = 0; part < parts.count(); ++part) {
    CsvRows& rows = read[part];
    // Rows that are left out and records such as a repeated header leave a gap at the end of their part.
    if (const auto first = static_cast<std::size_t>(parts.first_row(part)); first != all.count)
      std::copy_n(fields.row(first).data(), rows.count * fields.columns, fields.row(all.count).data());
    append_texts(rows, all.count, all.texts, fields);
    if (rows.ledger.rows() > 0) all.total_line = rows.total_line;
    all.count += rows.count;
    append_labels(rows.classes, all.classes.index, all.classes.labels);
    append(all.targets, rows.targets);
    append(all.is_test, rows.is_test);
    append(all.placement_values, rows.placement_values);
    append(all.group_values, rows.group_values);
    all.ledger.add(rows.ledger);
    all_comments.append(comments[part]);
  }
  fields.rows = all.count;
  fields.data.resize(fields.rows * fields.columns);
  const auto exceeds = [](const LabelIndex& texts) { return texts.names().size() > CsvSource::kMostTexts; };
  if (all.classes.index.names().size() > CsvSource::kMostClasses || std::ranges::any_of(all.texts, exceeds))
    return std::nullopt;
  all_comments.refuse(whole.path());
  return all;
}

[[noreturn]] void refuse_rows(const std::string& file, std::size_t rows, std::size_t columns) {
  throw OutOfMemory<UserError>(fmt::format(
      "{}: {} rows of {} features need {:.3g} GB of memory, more than may be used; use fewer rows, or "
      "\"ignore\" some columns: each different text of a column is a feature",
      file, rows, columns, sizeof(double) * static_cast<double>(rows) * static_cast<double>(columns) / 1e9));
}

// Reads a pipe, a file that cannot be divided, or a file with problems, which are collected.
CsvRows load_in_order(TableReader& reader, const CsvLoad& load, Matrix& fields) {
  CsvProblems problems;
  fields = {};
  fields.columns = load.columns.features.size();
  const double bytes_per_row = kGrowth * (kBytesBesideFields + sizeof(double) * static_cast<double>(fields.columns));
  const auto row_of = [&] {
    try {
      if (!problems.any() || fields.rows == 0) fields.data.resize(++fields.rows * fields.columns);
    } catch (const std::bad_alloc&) {
      refuse_rows(reader.path(), fields.rows, fields.columns);
    }
    if (static_cast<double>(fields.rows) * bytes_per_row > load.memory_bytes) {
      if (reader.records().is_splittable()) refuse_rows(reader.path(), fields.rows, fields.columns);
      ByteSource::refuse_size(reader.path(), load.memory_bytes);
    }
    return fields.row(fields.rows - 1);
  };
  config::PossibleComments comments;
  CsvRows rows = RecordReader{reader, load, &problems}.read(row_of, comments);
  problems.throw_if_any(reader.path());
  comments.refuse(reader.path());
  return rows;
}

void tell_ledger(const TableReader& reader, const CsvColumns& columns, const CsvRows& rows) {
  if (rows.ledger.rows_left_out() == 0) return;
  rows.ledger.tell(reader.path(), reader.header());
  if (rows.targets.empty())
    rows.ledger.warn_of_vanished(reader.path(), reader.header(), columns.label, "class", rows.classes.index.names());
  rows.ledger.warn_of_vanished(reader.path(), reader.header(), columns.placement, "holder", rows.placement_values);
}

}  // namespace

std::optional<bool> marks_test_row(std::string_view text) {
  constexpr std::array<std::string_view, 9> kTest{"true",  "yes",        "test", "testing", "val",
                                                  "valid", "validation", "dev",  "holdout"};
  constexpr std::array<std::string_view, 4> kTraining{"false", "no", "train", "training"};
  if (double number = 0; config::parse_number(text, number))
    return number == 0 || number == 1 ? std::optional{number == 1} : std::nullopt;
  const std::string word = config::spelling_key(text);
  if (std::ranges::find(kTest, word) != kTest.end()) return true;
  if (std::ranges::find(kTraining, word) != kTraining.end()) return false;
  return std::nullopt;
}

config::TableFormat table_format(const FieldFormat& older, config::TableFormat given) {
  if (!given.separator && older.separator != Separator::comma)
    given.separator = static_cast<config::TableSeparator>(older.separator);
  if (!given.decimal_comma && older.decimal_comma) given.decimal_comma = true;
  return given;
}

std::size_t ColumnSearch::index_of(std::string_view name) {
  try {
    return table_.column_index(name);
  } catch (const UserError& error) {
    const std::string& line = error.lines().front();
    const std::size_t list = line.find(R"("; its )");
    if (list == std::string::npos || !std::exchange(has_listed_, true)) throw;
    throw UserError(line.substr(0, list + 1));
  }
}

void record_format(const TableReader& table, FieldFormat& format) {
  const bool has_spaces = table.separator() == config::TableSeparator::spaces;
  format.separator = has_spaces ? Separator::comma : static_cast<Separator>(table.separator());
  format.decimal_comma = table.has_decimal_comma();
}

DateOrder find_date_order(const TableReader& table, const CsvColumns& columns, DateOrder preferred,
                          std::string_view option) {
  std::map<std::size_t, DateEvidence> of_column;
  DateEvidence all;
  for (const FieldColumn& column : columns.features) {
    if (column.kind != FieldKind::date) continue;
    DateEvidence& evidence = of_column[column.index];
    for (const std::vector<std::string>& row : table.sample()) (void)evidence.add(row[column.index]);
    all.add(evidence);
  }
  const DateOrder order = all.best_order(preferred);
  const bool is_sure = all.doubt_of_order(order).empty() || (order == preferred && order != DateOrder::year_first);
  for (const auto& [column, evidence] : of_column) {
    const std::string name = config::shown_text(table.header()[column]);
    if (const std::string doubt = evidence.doubt_of_order(order); !is_sure && !doubt.empty())
      warn_of_input(table.path(), fmt::format("column \"{}\": {}; {} sets the order", name, doubt, option));
    if (const std::string doubt = evidence.doubt_of_century(); !doubt.empty())
      note_input(table.path(), fmt::format("column \"{}\": {}", name, doubt));
  }
  return order;
}

Matrix allocate_rows(const std::string& file, std::size_t rows, std::size_t columns, double memory_bytes) {
  if (sizeof(double) * static_cast<double>(rows) * static_cast<double>(columns) > memory_bytes)
    refuse_rows(file, rows, columns);
  try {
    return Matrix{rows, columns};
  } catch (const std::bad_alloc&) {
    refuse_rows(file, rows, columns);
  }
}

CsvRows load_rows(TableReader& reader, const CsvLoad& load, Matrix& fields) {
  std::optional<CsvRows> rows;
  if (reader.records().is_splittable() && !load.takes_row) {
    const CsvParts parts{reader.records(), load.block_bytes, load.runner};
    // Memory is only allocated for rows that the file can contain.
    if (parts.rows() < kTooManyRows && parts.are_plausible()) rows = load_parts(reader, parts, load, fields);
  }
  if (!rows) rows = load_in_order(reader, load, fields);
  if (rows->total_line != 0)
    warn_of_input(reader.path(), fmt::format("line {} looks like a total of the other rows, but counts like them; if "
                                             "it is a total, remove it",
                                             rows->total_line));
  tell_ledger(reader, load.columns, *rows);
  return *std::move(rows);
}

}  // namespace stakemine::learning
