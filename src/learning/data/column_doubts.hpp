// SPDX-License-Identifier: Apache-2.0
/// Finds columns that can be read, but are probably not what their owner thinks. Each doubt is a sentence that names
/// the column, the cause and the remedy. The functions look at a limited number of rows, evenly spaced.
#pragma once

#include "learning/data/csv_rows.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace stakemine::learning {

/// At most `most` rows. Their distances vary, so that they do not fall in step with a pattern of the file.
[[nodiscard]] std::vector<std::size_t> spaced_rows(std::size_t rows, std::size_t most);

/// A column from which the label follows in nearly all rows, which is unlikely to be chance.
struct Leak {
  enum class Kind {
    by_value,      ///< each of its values, which repeat, has one label
    by_order,      ///< its numbers sort the rows by label, or are proportional to it
    of_one_class,  ///< its few values tell whether a row has one of three or more classes
  };
  std::size_t column = 0;  ///< of the file
  Kind kind = Kind::by_value;
};

/// \param fields, rows as load_rows() gives them.
[[nodiscard]] std::vector<Leak> find_leaks(const CsvColumns& columns, const Matrix& fields, const CsvRows& rows);
[[nodiscard]] bool tells_whole_label(const std::vector<Leak>& leaks);
/// Such as `alone tells "status" in nearly all rows`.
[[nodiscard]] std::string what_leak_tells(const Leak& leak, const std::string& label);
[[nodiscard]] std::string doubt_of_leak(const Leak& leak, const std::string& column, const std::string& label);

/// Empty unless several columns of two values each mark rows of one class, and together tell the label.
[[nodiscard]] std::string doubt_of_spread_label(const std::vector<std::string>& header, const CsvColumns& columns,
                                                const Matrix& fields, const CsvRows& rows);

/// The number of a column that doubts_of_placeholders() names.
[[nodiscard]] std::optional<double> find_placeholder(ConstMatrix numbers, std::size_t column);
/// The label and the features with a number such as -9 or 9999, far from their other numbers.
[[nodiscard]] std::vector<std::string> doubts_of_placeholders(const std::vector<std::string>& header,
                                                              const CsvColumns& columns, const Matrix& fields,
                                                              const CsvRows& rows);

/// Empty unless two of the texts have the same config::spelling_key(). \param counted what the texts count as.
/// A result keeps the texts unless they count as plain values (core/quoted_cells.hpp).
[[nodiscard]] std::string doubt_of_spellings(const std::string& column, const std::vector<std::string>& texts,
                                             std::string_view counted = "values");

/// Empty unless a few classes have one row each, as notes and sums below a table do.
[[nodiscard]] std::string doubt_of_single_rows(const std::string& label, const LabelPart& classes);

/// Empty unless one of three or more classes says that the label is not known, as "[Not Available]" does.
[[nodiscard]] std::string doubt_of_unknown_class(const std::string& label, const std::vector<std::string>& classes);

/// Empty unless the column is named like a patient's identifier, and its values repeat in the first rows of the table.
[[nodiscard]] std::string doubt_of_repeated_identifier(const config::TableReader& table, std::size_t column);

/// Passes all doubts about loaded rows to core/input_notes.hpp.
void warn_of_doubts(const std::string& file, const std::vector<std::string>& header, const CsvColumns& columns,
                    const Matrix& fields, const CsvRows& rows);

}  // namespace stakemine::learning
