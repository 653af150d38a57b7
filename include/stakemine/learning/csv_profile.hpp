// SPDX-License-Identifier: Apache-2.0
/// Finds out what the columns of an unknown CSV file hold.
#pragma once

#include "stakemine/input/text_file.hpp"
#include "stakemine/learning/features.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace stakemine::learning {

struct ColumnProfile {
  static constexpr std::size_t kMostValues = 1000;

  std::string name;
  FieldKind kind = FieldKind::number;
  std::uint64_t missing = 0;
  std::map<std::string, std::uint64_t> values;  ///< with the number of rows; only the first kMostValues + 1
  double least = 0, greatest = 0;               ///< of numbers
  bool ascends = false;                         ///< every row has a number, larger than that of the row before
  std::map<std::string, std::uint64_t> markers{};  ///< texts such as "NA" that count as missing, with their rows
  bool has_whole_numbers = true;                   ///< none of its numbers has a fraction
  bool has_repeated_values = false;                ///< among `values`
  std::vector<std::string> doubts{};               ///< sentences about how its dates are read
  std::vector<std::string> lacking{};              ///< of several files, those that do not have the column
  std::vector<std::string> stray_texts{};          ///< other texts among numbers or dates, which count as missing
  std::uint64_t formulas_without_value = 0;        ///< among the missing values

  /// Whether it has texts and a marker that may well be one of them: "None", or "-" beside "+".
  [[nodiscard]] bool has_class_like_marker() const {
    return kind == FieldKind::text && (markers.contains("None") || (markers.contains("-") && values.contains("+")));
  }
  [[nodiscard]] bool has_many_values() const { return values.size() > kMostValues; }
};

struct CsvProfile {
  std::uint64_t rows = 0;
  FieldFormat format;  ///< as input/table/table_reader.hpp found it
  std::vector<ColumnProfile> columns;
  std::vector<std::uint64_t> rows_of_files{};
};

/// Reads each file once. A column holds numbers or dates if nearly all of its fields are some, or at least half if
/// many of them differ; its other texts then count as missing values, as do texts such as "NA". \throws UserError with
/// all records that have too many or too few fields, and for other violations of RFC 4180.
///
/// The columns of several files are matched by name. The columns of the first file come first,
/// and `format` has its separator. \throws UserError also if a file has no rows.
[[nodiscard]] CsvProfile profile_csv_files(std::span<const std::string> files, const config::TextRequest& request);

}  // namespace stakemine::learning
