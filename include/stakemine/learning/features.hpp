// SPDX-License-Identifier: Apache-2.0
/// Describes how the columns of a CSV file become the features of a model, so that other files can be prepared in the
/// same way.
#pragma once

#include "stakemine/config/forward.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::learning {

/// What the fields of a column are.
enum class FieldKind {
  number,
  text,  ///< each distinct text is a feature, which is 1 in the rows that have it and 0 in the others
  date,  ///< days since 1970-01-01; a time of day is a fraction of a day
};
[[nodiscard]] std::span<const std::pair<std::string_view, FieldKind>> enum_names(FieldKind);

/// The order of the parts of a date, which are separated by "-", "." or "/".
enum class DateOrder { year_first, day_first, month_first };
[[nodiscard]] std::span<const std::pair<std::string_view, DateOrder>> enum_names(DateOrder);

enum class Separator : char { comma = ',', semicolon = ';', tab = '\t', bar = '|' };
[[nodiscard]] std::span<const std::pair<std::string_view, Separator>> enum_names(Separator);

/// What happens to rows with missing values. Rows without a label or a holder are left out unless they are refused.
enum class MissingValues {
  refuse,
  drop_row,
  fill,  ///< a number or date becomes the mean over the training rows that have one; a missing text is a text of its
         ///< own
};
[[nodiscard]] std::span<const std::pair<std::string_view, MissingValues>> enum_names(MissingValues);

/// How the fields of a CSV file are written.
struct FieldFormat {
  Separator separator = Separator::comma;
  bool decimal_comma = false;
  DateOrder date_order = DateOrder::year_first;
  std::vector<std::string> missing_texts;  ///< texts that stand for a missing value, beside the empty field
  static const config::ObjectDescription& description();
};

/// Texts that stand for a missing value in one column only.
struct MissingInColumn {
  std::string column;
  std::vector<std::string> texts;
  static const config::ObjectDescription& description();
};

/// Lists the texts of a column that become features, whether the rows have them or not.
struct ColumnCategories {
  std::string column;
  std::vector<std::string> texts;
  static const config::ObjectDescription& description();
};

/// One feature of a model.
struct Feature {
  std::string column;  ///< of the file
  FieldKind kind = FieldKind::number;
  std::string text;  ///< for a column of texts: the text for which the feature is 1; empty: missing
  std::optional<double>
      if_missing;                  ///< replaces missing numbers and dates: the mean of the others in the training rows
  std::uint64_t filled = 0;        ///< how many values were replaced, in training and test rows
  double mean = 0, deviation = 1;  ///< the model reads (x − mean) / deviation
  /// model.json has this count, so that it does not depend on test rows. A private run has no counts.
  std::optional<std::uint64_t> filled_in_training = 0;
  static const config::ObjectDescription& description();

  /// A name for messages, such as "age" or "sex=male".
  [[nodiscard]] std::string name() const;
};

/// Everything that was done to the rows of a source. A feature x of a file becomes x / divide_by, then ln(1 + x) if
/// `log1p` is set, then (x − mean) / deviation.
struct AppliedPreparation {
  std::optional<FieldFormat> format;  ///< if the source is a CSV file
  std::optional<std::uint64_t> rows_left_out = 0;  ///< because a value was missing; absent in a private run
  double divide_by = 1;
  bool log1p = false;
  std::vector<Feature> features;  ///< [d]; empty if rows are sparse
  /// In addition to the missing texts of `format`.
  std::optional<std::vector<MissingInColumn>> missing_in_columns{};
  static const config::ObjectDescription& description();
};

}  // namespace stakemine::learning
