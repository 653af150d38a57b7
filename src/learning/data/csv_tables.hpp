// SPDX-License-Identifier: Apache-2.0
/// The steps that the sources "csv" and "csv_files" share.
#pragma once

#include "stakemine/learning/csv_source.hpp"

#include "learning/data/csv_files_source.hpp"
#include "learning/data/csv_rows.hpp"
#include "learning/data/describe_field_format.hpp"
#include "learning/data/describe_preparation.hpp"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::learning {

/// The rows of one file, or of several.
struct CsvTable {
  std::string place;  ///< names the files in messages
  std::vector<std::string> header;
  CsvLoad load;
  Matrix fields{};  ///< as load_rows() gives them
  CsvRows rows{};
  std::map<std::size_t, std::set<std::string>> categories{};  ///< by the index of the column
};

[[nodiscard]] config::TableReader open_table(const CsvSource::Options& options, config::TextRequest request);
/// \param placement_column empty: none. \throws UserError if the file lacks a column that the options name.
[[nodiscard]] CsvColumns find_columns(const config::TableReader& reader, const CsvSource::Options& options,
                                      const std::string& placement_column);
[[nodiscard]] CsvTable read_table(config::TableReader& reader, CsvColumns columns, const CsvSource::Options& options,
                                  const DataRequest& request, RowChoice takes_row);
/// The three steps above for the file of a CsvSource.
[[nodiscard]] CsvTable read_one_table(const CsvSource::Options& options, const DataRequest& request,
                                      RowChoice takes_row = {});
/// Reads several files as one table, and warns of their differences. \param choice_of_file may be null.
[[nodiscard]] CsvTable read_tables(const CsvFilesSource::Options& options, const DataRequest& request,
                                   const std::function<RowChoice(std::size_t file)>& choice_of_file = {});
/// Names the classes. \throws UserError if there is nothing to learn.
[[nodiscard]] DataSource::Raw raw_of_table(CsvTable table, std::string name, const CsvSource::Options& options);

/// Checks the columns that the options name against the file's header, so that an error is found before the run.
/// \param path_key the key that names the file.
void check_csv_columns(const CsvSource::Options& options, std::string_view path_key,
                       const config::ReportError& report_error);
/// Checks the options against each other.
void check_csv_options(const CsvSource::Options& options, const config::ReportError& report_error);

/// Describes all fields of CsvSource::Options but the path as T's own.
template <class T>
config::Description<T>&& describe_csv_fields(config::Description<T>&& description) {
  using Names = std::vector<std::string>;
  return describe_field_format(
      describe_preparation(
          std::move(description)
              .template field<std::string>(
                  "label", &T::label,
                  "The column to predict: any text, each distinct value is a class; a number if the model predicts "
                  "numbers. Classes are sorted by their labels. If all labels are numbers, they are compared as "
                  "numbers, so \"1\" and \"1.0\" are one class.",
                  {.required = true})
              .template field<std::optional<std::string>>("split_column", &T::split_column,
                                                          "The column that marks test rows with 1, true or test.")
              .template field<std::optional<std::string>>(
                  "group_column", &T::group_column,
                  "The column that names the patient, or another group of rows. All rows of a group fall on one side "
                  "of the split, \"test_share\" counts groups, and intervals resample groups. Rows with the same value "
                  "form one group, even if they come from different files. \"stratify\" needs one class for each "
                  "group, and uses the rarest class of the group's rows. If a column assigns the rows to miners, each "
                  "miner keeps at least one group for training.")
              .template field<Names>("ignore", &T::ignore, "Columns that are not used."))
          .template field<Names>("text_columns", &T::text_columns,
                                 "Columns of texts, such as \"sex\". Each distinct text of the training rows becomes a "
                                 "feature that is 1 or 0. Any other text is encoded as all zeros.")
          .template field<std::optional<std::vector<ColumnCategories>>>(
              "categories", &T::categories,
              "For text columns, the texts that become features, instead of those of the training rows. Any other text "
              "is encoded as all zeros, with a warning. \"standardize\" scales these features as if all texts were "
              "equally frequent. With /privacy, each text column needs its categories.")
          .template field<std::optional<bool>>(
              "public_statistics", &T::public_statistics,
              "With /privacy, declares that the texts, means and counts of all columns may be known, also rare ones. "
              "They are then stored in model.json as without privacy. Default: false.")
          .template field<Names>("date_columns", &T::date_columns,
                                 "Columns of dates. They become numbers of days since 1970-01-01.")
          .template field<MissingValues>(
              "missing", &T::missing,
              "What happens if a value is missing: an error, the row is left out, or the value is filled. A "
              "missing number becomes the mean over the training rows that have it; a missing text counts as a "
              "text of its own. Rows without a label are left out in both cases.")
          .template field<std::optional<std::vector<MissingInColumn>>>(
              "missing_in_columns", &T::missing_in_columns,
              "Texts that stand for a missing value in one column only, such as \"negative\" among numbers if it is a "
              "class, too.")
          .template field<std::optional<config::TableFormat>>(
              "format", &T::format,
              "How the table is written. Default: as the file shows. It overrides \"separator\" and "
              "\"decimal_comma\" beside it, whose defaults also leave the choice to the file."));
}

}  // namespace stakemine::learning
