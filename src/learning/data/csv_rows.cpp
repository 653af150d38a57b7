// SPDX-License-Identifier: Apache-2.0
#include "learning/data/csv_rows.hpp"

#include "stakemine/config/csv_parts.hpp"
#include "stakemine/core/byte_source.hpp"
#include "stakemine/core/error.hpp"

#include "learning/data/csv_problems.hpp"
#include "learning/data/dates.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

using config::CsvParts;
using config::CsvReader;

constexpr std::uint64_t kTooManyRows = std::numeric_limits<std::uint32_t>::max();
constexpr std::size_t kShownBytes = 40;  // of a field in an error
// Memory of a row whose number is unknown beforehand: labels and the holder's name, and room for vectors that grow.
constexpr double kBytesBesideFields = 32, kGrowth = 3;

bool is_test_row(const CsvReader& reader, std::size_t column) {
  const std::string_view text = reader.row()[column];
  double number = 0.0;
  const bool numeric = config::parse_number(text, number);
  if ((numeric && number == 1.0) || text == "true" || text == "True") return true;
  if ((numeric && number == 0.0) || text == "false" || text == "False") return false;
  throw reader.error(column, "must be 1 or true for a test row, 0 or false for a training row");
}

// Reads the records of a reader, one after another.
class RecordReader {
 public:
  /// \param problems collects the problems of all fields; null: the first one is thrown.
  RecordReader(CsvReader& reader, const CsvLoad& load, CsvProblems* problems)
      : reader_(reader), load_(load), problems_(problems) {
    rows_.texts.resize(load.columns.features.size());
    const auto is_number = [](const FieldColumn& column) { return column.kind == FieldKind::number; };
    is_fast_ = problems == nullptr && load.missing == MissingValues::refuse &&
               std::ranges::all_of(load.columns.features, is_number);
  }

  /// \param row_of returns the place for the fields of the next record.
  CsvRows read(const std::function<std::span<double>()>& row_of) {
    while (next()) {
      const std::span<double> fields = row_of();
      if (++rows_.count == kTooManyRows) throw reader_.error(0, "too many rows");
      if (load_.missing != MissingValues::refuse) {
        rows_.left_out.push_back(must_leave_out());
        if (rows_.left_out.back()) continue;
      }
      read_fields(fields);
      const CsvColumns& columns = load_.columns;
      if (columns.label != kNoColumn) guard(columns.label, [&] { read_label(columns.label); });
      if (columns.split != kNoColumn)
        guard(columns.split, [&] { rows_.is_test.push_back(is_test_row(reader_, columns.split)); });
      if (columns.placement != kNoColumn) rows_.placement_values.emplace_back(reader_.row()[columns.placement]);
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
    const std::string_view text = reader_.row()[column];
    const std::vector<std::string>& texts = load_.format.missing_texts;
    return text.empty() || std::ranges::find(texts, text) != texts.end();
  }

  // A row without its label or its holder is of no use, whatever is done about missing features. If a column marks the
  // test rows, these need no holder.
  [[nodiscard]] bool must_leave_out() const {
    const CsvColumns& columns = load_.columns;
    for (const std::size_t column :
         {columns.label, columns.split, columns.split == kNoColumn ? columns.placement : kNoColumn})
      if (column != kNoColumn && is_missing(column)) return true;
    return load_.missing == MissingValues::drop_row &&
           std::ranges::any_of(columns.features, [&](const FieldColumn& column) { return is_missing(column.index); });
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
    const bool misses = is_missing(column.index);
    if (misses && !may_miss) throw reader_.error(column.index, "the value is missing");
    if (column.kind == FieldKind::text) return code_of(column.index, misses, texts);
    if (misses) return std::numeric_limits<double>::quiet_NaN();
    if (column.kind == FieldKind::number) return reader_.number(column.index);
    const std::string_view text = reader_.row()[column.index];
    double days = 0;
    if (!parse_date(text, load_.format.date_order, days))
      throw reader_.error(column.index, fmt::format("\"{}\" is not a date in the order of \"date_order\"",
                                                    text.substr(0, kShownBytes)));
    return days;
  }

  double code_of(std::size_t column, bool is_missing, LabelIndex& texts) const {
    constexpr std::size_t kMost = CsvSource::kMostTexts;
    if (texts.names().size() > kMost) return 0;  // was reported
    const std::uint32_t code = texts(is_missing ? std::string_view{} : reader_.row()[column]);
    if (texts.names().size() > kMost)
      throw reader_.error(column, fmt::format("more than {} different texts; add the column to \"ignore\"", kMost));
    return code;
  }

  void read_label(std::size_t column) {
    if (load_.target == Target::numbers) return rows_.targets.push_back(reader_.number(column));
    const std::string_view label = reader_.row()[column];
    if (label.empty()) throw reader_.error(column, "the label is missing");
    rows_.classes.labels.push_back(rows_.classes.index(label));
    if (rows_.classes.index.names().size() > CsvSource::kMostClasses)
      throw reader_.error(column, fmt::format("more than {} different labels", CsvSource::kMostClasses));
  }

  CsvReader& reader_;
  const CsvLoad& load_;
  CsvProblems* problems_;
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
      if (!part.left_out.empty() && part.left_out[row]) continue;
      double& code = fields.row(first_row + row)[column];
      code = place[static_cast<std::size_t>(code)];
    }
  }
}

// Reads the parts of a file in parallel. \return nullopt if the file has a problem.
std::optional<CsvRows> load_parts(const CsvParts& parts, const CsvLoad& load, Matrix& fields) {
  fields = Matrix{static_cast<std::size_t>(parts.rows()), load.columns.features.size()};
  std::vector<CsvRows> read(parts.count());
  const auto read_part = [&](std::size_t part) {
    auto row = static_cast<std::size_t>(parts.first_row(part));
    const auto row_of = [&] {
      if (row == parts.first_row(part + 1)) throw UserError("changed while it was read");
      return fields.row(row++);
    };
    CsvReader reader = parts.reader(part);
    read[part] = RecordReader{reader, load, nullptr}.read(row_of);
    if (row != parts.first_row(part + 1)) throw UserError("changed while it was read");
  };
  try {
    run_blocks(load.runner, parts.count(), read_part);
  } catch (const UserError&) {
    return std::nullopt;
  }
  CsvRows all;
  all.texts.resize(load.columns.features.size());
  for (std::size_t part = 0; part < parts.count(); ++part) {
    CsvRows& rows = read[part];
    append_texts(rows, static_cast<std::size_t>(parts.first_row(part)), all.texts, fields);
    all.count += rows.count;
    append_labels(rows.classes, all.classes.index, all.classes.labels);
    append(all.targets, rows.targets);
    append(all.is_test, rows.is_test);
    append(all.placement_values, rows.placement_values);
    append(all.left_out, rows.left_out);
  }
  const auto exceeds = [](const LabelIndex& texts) { return texts.names().size() > CsvSource::kMostTexts; };
  if (all.classes.index.names().size() > CsvSource::kMostClasses || std::ranges::any_of(all.texts, exceeds))
    return std::nullopt;
  return all;
}

// Reads a pipe, or a file with problems, which are collected.
CsvRows load_in_order(CsvReader& reader, const CsvLoad& load, Matrix& fields) {
  CsvProblems problems;
  fields = {};
  fields.columns = load.columns.features.size();
  const double bytes_per_row = kGrowth * (kBytesBesideFields + sizeof(double) * static_cast<double>(fields.columns));
  const auto row_of = [&] {
    if (!problems.any() || fields.rows == 0) fields.data.resize(++fields.rows * fields.columns);
    if (static_cast<double>(fields.rows) * bytes_per_row > load.memory_bytes)
      ByteSource::refuse_size(reader.path(), load.memory_bytes);
    return fields.row(fields.rows - 1);
  };
  CsvRows rows = RecordReader{reader, load, &problems}.read(row_of);
  problems.throw_if_any(reader.path());
  return rows;
}

void remove_rows(const std::vector<bool>& left_out, Matrix& fields) {
  std::size_t kept = 0;
  for (std::size_t row = 0; row < left_out.size(); ++row)
    if (!left_out[row] && kept++ != row) std::ranges::copy(fields.row(row), fields.row(kept - 1).begin());
  fields.rows = kept;
  fields.data.resize(fields.rows * fields.columns);
}

// These texts become names in results, and are compared with those of other files.
void check_encoding(const CsvReader& reader, const CsvRows& rows) {
  const auto check = [&](const std::vector<std::string>& names) {
    for (const std::string& name : names) reader.expect_utf8(name);
  };
  check(rows.classes.index.names());
  check(rows.placement_values);
  for (const LabelIndex& texts : rows.texts) check(texts.names());
}

}  // namespace

config::CsvFormat csv_format(const FieldFormat& format) {
  return {.separator = static_cast<char>(format.separator), .decimal_comma = format.decimal_comma};
}

CsvRows load_rows(CsvReader& reader, const CsvLoad& load, Matrix& fields) {
  std::optional<CsvRows> rows;
  if (reader.is_splittable()) {
    const CsvParts parts{reader, load.block_bytes, load.runner};
    // Memory is only allocated for rows that the file can contain.
    if (parts.rows() < kTooManyRows && parts.are_plausible()) rows = load_parts(parts, load, fields);
  }
  if (!rows) rows = load_in_order(reader, load, fields);
  check_encoding(reader, *rows);
  if (!rows->left_out.empty()) remove_rows(rows->left_out, fields);
  return *std::move(rows);
}

}  // namespace stakemine::learning
