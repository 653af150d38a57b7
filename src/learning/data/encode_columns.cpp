// SPDX-License-Identifier: Apache-2.0
#include "learning/data/encode_columns.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "core/branched_sum.hpp"
#include "core/input_notes.hpp"
#include "core/platform/free_memory.hpp"
#include "input/text/cell_text.hpp"
#include "learning/data/csv_rows.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

// Where a feature comes from.
struct FeatureOrigin {
  std::size_t column = 0;
  double code = -1;  // of the feature's text; -1: no field has it
};

std::vector<FeatureOrigin> origins_of(std::span<const RawColumn> columns, std::span<const Feature> features) {
  std::map<std::string_view, std::size_t> places;
  std::map<std::pair<std::size_t, std::string_view>, std::size_t> codes;  // by the column and the text
  for (std::size_t column = 0; column < columns.size(); ++column) {
    places.emplace(columns[column].name, column);
    for (std::size_t code = 0; code < columns[column].texts.size(); ++code)
      codes.emplace(std::pair<std::size_t, std::string_view>{column, columns[column].texts[code]}, code);
  }
  std::vector<FeatureOrigin> origins;
  for (const Feature& feature : features) {
    const auto place = places.find(feature.column);
    STAKEMINE_ASSERT(place != places.end(), "every feature has a column");
    const auto code = codes.find({place->second, feature.text});
    origins.push_back({place->second, code == codes.end() ? -1 : static_cast<double>(code->second)});
  }
  return origins;
}

// The texts of a column that training rows have, sorted.
std::vector<std::string> training_texts(const Dataset& data, std::size_t column,
                                        const std::vector<std::string>& texts) {
  std::vector<bool> occurs(texts.size());
  for (std::size_t row = 0; row < data.train_count; ++row)
    occurs[static_cast<std::size_t>(data.features.row(row)[column])] = true;
  std::vector<std::string> found;
  for (std::size_t code = 0; code < texts.size(); ++code)
    if (occurs[code]) found.push_back(texts[code]);
  std::ranges::sort(found);
  return found;
}

// The warning is stored with the run, so it counts nothing. Only the terminal shows the text (quoted_cells.hpp).
void warn_of_unlisted_texts(const std::string& file, const RawColumn& column) {
  const auto is_unlisted = [&](const std::string& text) {
    return !text.empty() && !std::ranges::binary_search(column.categories, text);
  };
  const auto text = std::ranges::find_if(column.texts, is_unlisted);
  if (column.categories.empty() || text == column.texts.end()) return;
  warn_of_input(file, fmt::format(R"(column "{}": "categories" does not list "{}"; rows with an unlisted text are )"
                                  R"(used, with 0 in all features of this column)",
                                  config::shown_text(column.name), config::shown_text(*text)));
}

// The mean of each column over the training rows that have a value; NaN if none has.
std::vector<double> means_of_present(const Dataset& data, const BlockRunner& runner) {
  const std::size_t columns = data.features.columns;
  std::vector<double> sums(2 * columns);  // of the values, then of their number
  branched_sum(data.train_count, sums, runner, [&](std::size_t row, std::span<double> sum) {
    const std::span<const double> fields = std::as_const(data.features).row(row);
    for (std::size_t column = 0; column < columns; ++column) {
      if (std::isnan(fields[column])) continue;
      sum[column] += fields[column];
      sum[columns + column] += 1;
    }
  });
  for (std::size_t column = 0; column < columns; ++column) sums[column] /= sums[columns + column];
  sums.resize(columns);
  return sums;
}

}  // namespace

Matrix compute_features(const std::string& file, const Matrix& fields, std::span<const RawColumn> columns,
                        std::span<const Feature> features, const BlockRunner& runner) {
  constexpr std::size_t kBlock = 4096;
  const std::vector<FeatureOrigin> origins = origins_of(columns, features);
  Matrix result = allocate_rows(file, fields.rows, features.size(), usable_memory_bytes());
  run_blocks(runner, (fields.rows + kBlock - 1) / kBlock, [&](std::size_t block) {
    for (std::size_t row = block * kBlock; row < std::min(fields.rows, (block + 1) * kBlock); ++row) {
      const std::span<const double> from = fields.row(row);
      const std::span<double> to = result.row(row);
      for (std::size_t i = 0; i < to.size(); ++i) {
        const double field = from[origins[i].column];
        if (features[i].kind == FieldKind::text) {
          to[i] = field == origins[i].code ? 1 : 0;
        } else {
          to[i] = std::isnan(field) ? features[i].if_missing.value_or(field) : field;
        }
      }
    }
  });
  return result;
}

std::uint64_t missing_in_training(const Dataset& data, std::size_t column) {
  std::uint64_t count = 0;
  for (std::size_t row = 0; row < data.train_count; ++row)
    count += std::isnan(data.features.row(row)[column]) ? 1U : 0U;
  return count;
}

void encode_columns(Dataset& data, std::span<const RawColumn> columns, MissingValues missing, RareValues rare_values,
                    const BlockRunner& runner) {
  std::vector<Feature>& features = data.preparation.features;
  std::vector<std::uint64_t> missing_counts(columns.size());
  for (std::size_t row = 0; row < data.rows(); ++row)
    for (std::size_t column = 0; column < columns.size(); ++column)
      missing_counts[column] += std::isnan(data.features.row(row)[column]) ? 1 : 0;
  const std::vector<double> means =
      missing == MissingValues::fill ? means_of_present(data, runner) : std::vector<double>(columns.size());
  for (std::size_t column = 0; column < columns.size(); ++column) {
    const auto& [name, kind, texts, categories] = columns[column];
    if (kind == FieldKind::text) {
      warn_of_unlisted_texts(data.name, columns[column]);
      for (std::string& text : categories.empty() ? training_texts(data, column, texts) : std::vector{categories})
        features.push_back({.column = name, .kind = kind, .text = std::move(text), .if_missing = {}});
      continue;
    }
    Feature& feature = features.emplace_back(Feature{.column = name, .kind = kind, .text = {}, .if_missing = {}});
    if (missing != MissingValues::fill) continue;
    if (std::isnan(means[column]))
      throw UserError(
          fmt::format("{}: column \"{}\" has no value in the training rows; add it to \"ignore\"", data.name, name));
    feature.if_missing = means[column];
    if (rare_values == RareValues::hidden)
      feature.if_missing = filling_without_rare_values(data, column, name).value_or(means[column]);
    feature.filled = missing_counts[column];
    if (feature.filled > 0) feature.filled_in_training = missing_in_training(data, column);
  }
  data.features = compute_features(data.name, data.features, columns, features, runner);
  data.feature_names.clear();
  for (const Feature& feature : features) data.feature_names.push_back(feature.name());
}

}  // namespace stakemine::learning
