// SPDX-License-Identifier: Apache-2.0
#include "learning/data/repeat_preparation.hpp"

#include "core/input_notes.hpp"
#include "input/text/cell_text.hpp"
#include "learning/data/encode_columns.hpp"
#include "learning/model/model_start.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

using ColumnKinds = std::map<std::string, FieldKind>;

std::string_view contents_of(FieldKind kind) {
  if (kind == FieldKind::number) return "numbers";
  return kind == FieldKind::text ? "texts" : "dates";
}

void check_same_columns(const std::vector<RawColumn>& columns, const std::vector<Feature>& features) {
  ColumnKinds needed;
  ColumnKinds found;
  for (const Feature& feature : features) needed.emplace(feature.column, feature.kind);
  for (const RawColumn& column : columns) found.emplace(column.name, column.kind);
  const auto refuse = [&](const std::string& difference) {
    throw UnfitModel(fmt::format("the stored model reads {} columns, and the data have {}: {}", needed.size(),
                                 found.size(), difference));
  };
  for (const auto& [name, kind] : needed) {
    const auto other = found.find(name);
    if (other == found.end())
      refuse(fmt::format("they lack \"{}\"; choose data with the model's columns", config::shown_text(name)));
    if (other->second != kind)
      refuse(fmt::format(R"("{}" has {} instead of {}; change "text_columns" or "date_columns" in /task/data)",
                         config::shown_text(name), contents_of(other->second), contents_of(kind)));
  }
  for (const auto& [name, kind] : found)
    if (!needed.contains(name))
      refuse(fmt::format("the model lacks \"{}\"; leave this column out of the data", config::shown_text(name)));
}

void warn_of_new_texts(const std::string& file, const std::vector<RawColumn>& columns,
                       const std::vector<Feature>& features) {
  std::set<std::pair<std::string, std::string>> known;
  for (const Feature& feature : features) known.emplace(feature.column, feature.text);
  for (const RawColumn& column : columns) {
    const auto is_new = [&](const std::string& text) { return !known.contains({column.name, text}); };
    if (const auto text = std::ranges::find_if(column.texts, is_new); text != column.texts.end())
      warn_of_input(file, fmt::format(R"(column "{}": the stored model has no feature for "{}", and ignores this text)",
                                      config::shown_text(column.name), config::shown_text(*text)));
  }
}

void count_filled(const Dataset& data, const std::vector<RawColumn>& columns, std::vector<Feature>& features) {
  std::vector<std::uint64_t> counts(columns.size());
  for (std::size_t row = 0; row < data.rows(); ++row)
    for (std::size_t column = 0; column < columns.size(); ++column)
      counts[column] += std::isnan(data.features.row(row)[column]) ? 1U : 0U;
  std::map<std::string_view, std::size_t> index_of_column;
  for (std::size_t column = 0; column < columns.size(); ++column) index_of_column[columns[column].name] = column;
  for (Feature& feature : features) {
    const std::size_t column = index_of_column[feature.column];
    feature.filled = counts[column];
    feature.filled_in_training = feature.filled > 0 ? missing_in_training(data, column) : 0;
    if (feature.filled > 0 && !feature.if_missing)
      throw UnfitModel(fmt::format(R"(the stored model has no substitute for the missing values of the column "{}"; )"
                                   R"(set /task/data/missing to "drop_row")",
                                   config::shown_text(feature.column)));
  }
}

void centre_and_scale(Dataset& data) {
  const std::vector<Feature>& features = data.preparation.features;
  for (std::size_t index = 0; index < data.rows(); ++index) {
    const std::span<double> row = data.features.row(index);
    for (std::size_t i = 0; i < row.size(); ++i) row[i] = (row[i] - features[i].mean) / features[i].deviation;
  }
}

}  // namespace

void repeat_preparation(Dataset& data, std::vector<RawColumn> columns, const AppliedPreparation& stored,
                        const BlockRunner& runner) {
  const bool is_standardized = std::ranges::any_of(
      stored.features, [](const Feature& feature) { return feature.mean != 0 || feature.deviation != 1; });
  if (is_standardized && data.is_sparse())
    throw UnfitModel(R"(the stored model reads standardized rows, which cannot be sparse; set /task/data/storage to )"
                     R"("dense")");
  // Arrays from Python have no names, and stand for the numbered features of other sources.
  if (data.feature_names.empty() && !data.is_sparse() && !stored.features.empty())
    for (std::size_t i = 0; i < data.features.columns; ++i) data.feature_names.push_back(fmt::format("x{}", i));
  if (columns.empty())
    for (const std::string& name : data.feature_names) columns.push_back({name, FieldKind::number, {}});
  std::vector<Feature>& features = data.preparation.features;
  // The features of sparse rows have no names. The shape of the model shows whether their number fits.
  if (!data.is_sparse() && !stored.features.empty()) {
    check_same_columns(columns, stored.features);
    features = stored.features;
    warn_of_new_texts(data.name, columns, features);
    count_filled(data, columns, features);
    const bool are_features = std::ranges::equal(columns, features, {}, &RawColumn::name, &Feature::name);
    if (!are_features || std::ranges::any_of(features, [](const Feature& feature) { return feature.filled > 0; }))
      data.features = compute_features(data.name, data.features, columns, features, runner);
    data.feature_names.clear();
    for (const Feature& feature : features) data.feature_names.push_back(feature.name());
  } else {
    if (data.preparation.format)
      throw UnfitModel("the stored model does not name its columns; choose one that was trained on a CSV file");
    for (const RawColumn& column : columns) features.push_back({.column = column.name, .text = {}, .if_missing = {}});
  }
  data.preparation.divide_by = stored.divide_by;
  data.preparation.log1p = stored.log1p;
  if (stored.divide_by != 1.0) divide(data, stored.divide_by, runner);
  if (stored.log1p) log1p(data, runner);
  if (is_standardized) centre_and_scale(data);
}

}  // namespace stakemine::learning
