// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/features.hpp"

#include "stakemine/config/description.hpp"

#include "learning/data/describe_field_format.hpp"

#include <array>

namespace stakemine::learning {

std::span<const std::pair<std::string_view, FieldKind>> enum_names(FieldKind) {
  static constexpr std::array kNames{std::pair{std::string_view{"number"}, FieldKind::number},
                                     std::pair{std::string_view{"text"}, FieldKind::text},
                                     std::pair{std::string_view{"date"}, FieldKind::date}};
  return kNames;
}

std::span<const std::pair<std::string_view, DateOrder>> enum_names(DateOrder) {
  static constexpr std::array kNames{std::pair{std::string_view{"year_first"}, DateOrder::year_first},
                                     std::pair{std::string_view{"day_first"}, DateOrder::day_first},
                                     std::pair{std::string_view{"month_first"}, DateOrder::month_first}};
  return kNames;
}

std::span<const std::pair<std::string_view, MissingValues>> enum_names(MissingValues) {
  static constexpr std::array kNames{std::pair{std::string_view{"refuse"}, MissingValues::refuse},
                                     std::pair{std::string_view{"drop_row"}, MissingValues::drop_row},
                                     std::pair{std::string_view{"fill"}, MissingValues::fill}};
  return kNames;
}

std::span<const std::pair<std::string_view, Separator>> enum_names(Separator) {
  static constexpr std::array kNames{
      std::pair{std::string_view{","}, Separator::comma}, std::pair{std::string_view{";"}, Separator::semicolon},
      std::pair{std::string_view{"tab"}, Separator::tab}, std::pair{std::string_view{"|"}, Separator::bar}};
  return kNames;
}

const config::ObjectDescription& FieldFormat::description() {
  static const auto described = describe_field_format(
      config::Description<FieldFormat>("field_format", "How the fields of a CSV file are written."));
  return described;
}

const config::ObjectDescription& MissingInColumn::description() {
  static const auto described =
      config::Description<MissingInColumn>("missing_in_column", "Texts that stand for a missing value in one column.")
          .field("column", &MissingInColumn::column, "Name of the column.", {.required = true})
          .field("texts", &MissingInColumn::texts, "The texts.", {.required = true});
  return described;
}

const config::ObjectDescription& ColumnCategories::description() {
  static const auto described =
      config::Description<ColumnCategories>("column_categories", "The texts of one column that become features.")
          .field("column", &ColumnCategories::column, "One of the \"text_columns\".", {.required = true})
          .field("texts", &ColumnCategories::texts, "The texts. The empty text stands for a missing value.",
                 {.required = true});
  return described;
}

const config::ObjectDescription& Feature::description() {
  using Self = Feature;
  static const auto described =
      config::Description<Self>("feature", "How a feature is computed from a column of the file.")
          .field("column", &Self::column, "The column.", {.required = true})
          .field("kind", &Self::kind, "What its fields are. A date is a number of days since 1970-01-01.")
          .field("text", &Self::text, "For a column of texts: the feature is 1 if the field is this text, else 0.")
          .field("if_missing", &Self::if_missing, "Replaces a missing value.")
          .field("filled", &Self::filled_in_training, "How many missing values of training rows were replaced.")
          .field("mean", &Self::mean, "Is subtracted from the feature.")
          .field("deviation", &Self::deviation, "Divides the difference.");
  return described;
}

std::string Feature::name() const {
  if (kind != FieldKind::text) return column;
  return column + "=" + (text.empty() ? "(missing)" : text);
}

const config::ObjectDescription& AppliedPreparation::description() {
  using Self = AppliedPreparation;
  static const auto described =
      config::Description<Self>("applied_preparation", "What was done to the rows of the data.")
          .field("format", &Self::format, "How the fields of the CSV file are written.")
          .field("rows_left_out", &Self::rows_left_out, "How many rows were left out because a value was missing.")
          .field("divide_by", &Self::divide_by, "Divisor of every feature.")
          .field("log1p", &Self::log1p, "Whether every feature x was then transformed to ln(1 + x).")
          .field("features", &Self::features, "The features, in the order of the model.")
          .field("missing_in_columns", &Self::missing_in_columns,
                 "Texts that stand for a missing value in one column only.");
  return described;
}

}  // namespace stakemine::learning
