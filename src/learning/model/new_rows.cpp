// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/new_rows.hpp"

#include "stakemine/core/error.hpp"

#include "core/platform/free_memory.hpp"
#include "learning/data/csv_rows.hpp"
#include "learning/data/encode_columns.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include <fmt/format.h>

namespace stakemine::learning {
namespace {

using KnownTexts = std::set<std::pair<std::string, std::string>>;  // with their columns

const FieldFormat& training_format(const TrainedModel& trained) {
  if (!trained.preparation.format || trained.preparation.features.empty())
    throw UserError("the model was not trained on a CSV file");
  return *trained.preparation.format;
}

config::TableReader open_new_rows(const TrainedModel& trained, const NewRows& rows) {
  const FieldFormat& usual = training_format(trained);
  return config::TableReader{rows.file,
                             {.text = {.format = rows.format, .column = trained.preparation.features.back().column},
                              .usual_separator = static_cast<config::TableSeparator>(usual.separator),
                              .usual_decimal_comma = usual.decimal_comma}};
}

// Finds the columns of the features, and reports those that are absent. \param[out] named as the model names them.
CsvColumns columns_of_features(const config::TableReader& table, const std::vector<Feature>& features,
                               std::vector<RawColumn>& named) {
  constexpr std::size_t kMaxProblems = 10;
  CsvColumns columns;
  ColumnSearch search{table};
  std::vector<std::string> problems;
  std::size_t unlisted = 0;
  for (std::size_t i = 0; i < features.size(); ++i) {
    if (i > 0 && features[i].column == features[i - 1].column) continue;  // another text of the same column
    if (problems.size() == kMaxProblems) {
      unlisted += table.find_column(features[i].column) ? 0 : 1;
      continue;
    }
    try {
      columns.features.push_back({search.index_of(features[i].column), features[i].kind});
      named.push_back({features[i].column, features[i].kind, {}});
    } catch (const UserError& error) {
      problems.push_back(error.lines().front());
    }
  }
  if (unlisted > 0) problems.push_back(fmt::format("{}: lacks {} more of the model's columns", table.path(), unlisted));
  if (!problems.empty()) throw UserError(std::move(problems));
  return columns;
}

// A text such as "NA" is missing, except in the columns in which the model knows it.
void set_missing_texts(const KnownTexts& known, const std::vector<RawColumn>& columns, CsvLoad& load) {
  std::vector<std::string> texts = std::exchange(load.format.missing_texts, {});
  texts.insert(texts.end(), config::usual_missing_texts().begin(), config::usual_missing_texts().end());
  for (const std::string& text : texts) {
    if (std::ranges::none_of(known, [&](const auto& entry) { return entry.second == text; })) {
      load.format.missing_texts.push_back(text);
      continue;
    }
    for (std::size_t i = 0; i < columns.size(); ++i)
      if (!known.contains({columns[i].name, text}))
        load.missing_in_columns[load.columns.features[i].index].push_back(text);
  }
}

void add_missing_texts(const std::vector<MissingInColumn>& entries, const std::vector<RawColumn>& columns,
                       CsvLoad& load) {
  for (const MissingInColumn& entry : entries) {
    const auto column = std::ranges::find(columns, entry.column, &RawColumn::name);
    if (column == columns.end()) continue;  // no feature: the label, for example
    const FieldColumn& field = load.columns.features[static_cast<std::size_t>(column - columns.begin())];
    std::vector<std::string>& texts = load.missing_in_columns[field.index];
    texts.insert(texts.end(), entry.texts.begin(), entry.texts.end());
  }
}

// Sets the texts of the columns. Truth values get the model's spelling.
void take_texts(const CsvRows& rows, const KnownTexts& known, std::vector<RawColumn>& columns, Matrix& fields) {
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].kind != FieldKind::text) continue;
    std::vector<std::string> of_model;
    for (auto entry = known.lower_bound({columns[i].name, ""}); entry != known.end() && entry->first == columns[i].name;
         ++entry)
      of_model.push_back(entry->second);
    LabelIndex texts;
    std::vector<double> codes;
    for (const std::string& text : rows.texts[i].names()) codes.push_back(texts(in_known_spelling(text, of_model)));
    for (std::size_t row = 0; row < fields.rows; ++row) {
      double& code = fields.row(row)[i];
      code = codes[static_cast<std::size_t>(code)];
    }
    columns[i].texts = texts.names();
  }
}

// Tells which rows get no prediction. \param prepared as compute_features() gives them.
void tell_rows_without_values(const std::string& file, const std::vector<Feature>& features, const Matrix& prepared) {
  config::RowLedger ledger;
  for (std::size_t row = 0; row < prepared.rows; ++row) {
    ledger.count_row();
    const std::span<const double> numbers = prepared.row(row);
    const auto missing = std::ranges::find_if(numbers, [](double number) { return std::isnan(number); });
    if (missing != numbers.end()) ledger.leave_out(static_cast<std::size_t>(missing - numbers.begin()), "");
  }
  std::vector<std::string> columns;
  for (const Feature& feature : features) columns.push_back(feature.column);
  ledger.tell(file, columns);
}

// A rare flag or count is many deviations from its mean, and yet the training rows had it. Their mean and deviation
// show that: a flag with the share p has the variance p (1 - p), and some count is at least variance / mean.
bool is_rare_count(const Feature& feature, double standardized) {
  constexpr double kRounding = 1e-6, kLargestCount = 10, kMargin = 5;
  const double number = feature.mean + standardized * feature.deviation, whole = std::round(number);
  if (std::abs(number - whole) > kRounding) return false;
  const double distance = std::abs(whole - feature.mean), variance = feature.deviation * feature.deviation;
  if (distance < 1 && kMargin * variance >= distance * (1 - distance)) return true;
  const bool is_mostly_zero = feature.mean > 0 && feature.deviation > feature.mean;
  return is_mostly_zero && whole > 0 && whole <= std::min(kLargestCount, kMargin * variance / feature.mean);
}

// Repeats what was done to the training rows. \return false if a value is missing.
bool scale_like_training(const AppliedPreparation& preparation, std::span<double> row) {
  bool is_complete = true;
  for (std::size_t i = 0; i < row.size(); ++i) {
    double x = row[i] / preparation.divide_by;
    if (preparation.log1p) x = std::log1p(x);
    x = (x - preparation.features[i].mean) / preparation.features[i].deviation;
    is_complete = is_complete && std::isfinite(x);
    row[i] = std::isfinite(x) ? x : 0;
  }
  return is_complete;
}

// \param prepared [n, d] after scale_like_training().
std::vector<std::string> unusual_values(const std::vector<Feature>& features, const KnownTexts& known,
                                        const std::vector<RawColumn>& columns, const Matrix& prepared) {
  constexpr double kMaxDeviations = 10;
  std::vector<std::string> warnings;
  for (const RawColumn& column : columns) {
    const auto unknown = std::ranges::find_if(column.texts, [&](const std::string& text) {
      return !text.empty() && !known.contains({column.name, text});
    });
    if (unknown != column.texts.end())
      warnings.push_back(fmt::format(R"(column "{}": no training row has the text "{}"; check its spelling)",
                                     column.name, config::shown_text(*unknown)));
  }
  for (std::size_t i = 0; i < features.size(); ++i) {
    if (features[i].kind == FieldKind::text || features[i].deviation == 1) continue;  // not standardized
    std::size_t row = 0;
    const auto is_usual = [&](double x) { return std::abs(x) <= kMaxDeviations || is_rare_count(features[i], x); };
    while (row < prepared.rows && is_usual(prepared.row(row)[i])) ++row;
    if (row < prepared.rows)
      warnings.push_back(fmt::format(
          R"(column "{}": row {} is {:.0f} standard deviations from the mean of the training rows; check its unit)",
          features[i].column, row + 1, std::abs(prepared.row(row)[i])));
  }
  return warnings;
}

}  // namespace

Predictions predict_rows(const TrainedModel& trained, const NewRows& rows, const BlockRunner& runner) {
  config::TableReader table = open_new_rows(trained, rows);
  const std::vector<Feature>& features = trained.preparation.features;
  KnownTexts known;
  for (const Feature& feature : features)
    if (feature.kind == FieldKind::text) known.emplace(feature.column, feature.text);
  std::vector<RawColumn> columns;
  CsvLoad load{.columns = columns_of_features(table, features, columns),
               .missing = MissingValues::fill,
               .format = training_format(trained),
               .memory_bytes = usable_memory_bytes(),
               .runner = runner,
               .block_bytes = std::size_t{4} << 20};
  set_missing_texts(known, columns, load);
  if (const auto& entries = trained.preparation.missing_in_columns) add_missing_texts(*entries, columns, load);
  load.format.date_order =
      rows.date_order ? *rows.date_order : find_date_order(table, load.columns, load.format.date_order, "--date-order");
  Matrix fields;
  const CsvRows read = load_rows(table, load, fields);
  take_texts(read, known, columns, fields);
  Matrix prepared = compute_features(rows.file, fields, columns, features, runner);
  tell_rows_without_values(rows.file, features, prepared);
  const ModelShape shape{.features = features.size(), .classes = std::max<std::size_t>(1, trained.classes.size())};
  Predictions predictions{.outputs = Matrix{prepared.rows, shape.classes}, .has_values = {}};
  for (std::size_t row = 0; row < prepared.rows; ++row)
    predictions.has_values.push_back(scale_like_training(trained.preparation, prepared.row(row)));
  predictions.warnings = unusual_values(features, known, columns, prepared);
  ModelScratch scratch;
  trained.model.make()->predict(shape, trained.parameters, {.features = prepared.view(), .labels = {}}, scratch,
                                predictions.outputs.data);
  return predictions;
}

std::vector<std::string> texts_of_column(const TrainedModel& trained, const NewRows& rows, const std::string& column) {
  config::TableReader table = open_new_rows(trained, rows);
  const std::size_t index = table.column_index(column);
  std::vector<std::string> texts;
  while (table.next()) texts.emplace_back(table.text(index));
  return texts;
}

}  // namespace stakemine::learning
