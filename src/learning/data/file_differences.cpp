// SPDX-License-Identifier: Apache-2.0
#include "learning/data/file_differences.hpp"

#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

std::optional<NumberSpread> spread_of(std::size_t rows, const std::function<double(std::size_t)>& number_in) {
  constexpr std::size_t kMinNumbers = 8, kMaxRows = 512;
  std::vector<double> numbers;
  for (std::size_t row = 0; row < rows; row += 1 + rows / kMaxRows)
    if (const double number = number_in(row); !std::isnan(number)) numbers.push_back(number);
  if (numbers.size() < kMinNumbers) return std::nullopt;
  std::ranges::sort(numbers);
  const auto at = [&](std::size_t percent) { return numbers[numbers.size() * percent / 100]; };
  return NumberSpread{at(10), at(25), at(50), at(75), at(90)};
}

std::set<std::string> values_in_one_spelling(const std::vector<std::string>& texts) {
  std::set<std::string> values;
  for (const std::string& text : texts) {
    if (double number = 0; config::parse_number(text, number)) {
      values.insert(fmt::format("{}", number));
    } else if (!text.empty()) {
      values.insert(config::truth_of(text) ? config::spelling_key(text) : text);
    }
  }
  return values;
}

std::string listed_values(const std::set<std::string>& values) {
  constexpr std::size_t kShown = 4;
  std::vector<std::string> shown;
  for (const std::string& value : values) shown.push_back(config::shown_text(value));
  return quoted_list(std::vector<std::string_view>(shown.begin(), shown.end()), kShown);
}

// The files that no chain of shared values links with the first one, such as 1 and 0 beside "ill" and "well".
std::vector<const FileTraits*> files_with_other_values(std::span<const FileTraits> files, std::size_t column) {
  std::set<std::string> linked = files.front().columns[column].texts;
  std::vector<const FileTraits*> apart;
  for (const FileTraits& file : files.subspan(1))
    if (!linked.empty() && !file.columns[column].texts.empty()) apart.push_back(&file);
  const auto link = [&](const FileTraits* file) {
    const std::set<std::string>& texts = file->columns[column].texts;
    if (std::ranges::none_of(texts, [&](const std::string& text) { return linked.contains(text); })) return false;
    linked.insert(texts.begin(), texts.end());
    return true;
  };
  while (std::erase_if(apart, link) > 0) {
  }
  return apart;
}

// If every file has two classes, they are likely meant to be the same two: 0 and 1 beside 1 and 2 share a text only.
std::vector<const FileTraits*> files_with_another_pair(std::span<const FileTraits> files) {
  const auto classes = [](const FileTraits& file) -> const auto& { return file.columns.front().texts; };
  if (std::ranges::any_of(files, [&](const FileTraits& file) { return classes(file).size() != 2; })) return {};
  std::vector<const FileTraits*> others;
  for (const FileTraits& file : files)
    if (classes(file) != classes(files.front())) others.push_back(&file);
  return others;
}

// A column gets one warning, which describes the first of these files and ends with the others.
std::string further_differing_files(std::span<const FileTraits* const> differing) {
  constexpr std::size_t kMaxNamed = 4;
  std::string text;
  for (std::size_t i = 1; i < std::min(differing.size(), kMaxNamed); ++i)
    text += (i == 1 ? "; the column also differs in " : ", ") + differing[i]->path;
  return differing.size() > kMaxNamed ? fmt::format("{} and {} more", text, differing.size() - kMaxNamed) : text;
}

// Patients differ between hospitals, too. So the usual numbers must lie apart, and by a factor.
bool is_on_larger_scale(const NumberSpread& large, const NumberSpread& small) {
  constexpr double kMinFactor = 2, kSureFactor = 8;
  if (small.median <= 0 || small.low == small.high || large.low == large.high) return false;
  const double factor = large.median / small.median;
  return (factor >= kMinFactor && large.low > small.high) || (factor >= kSureFactor && large.lower > small.upper);
}

// A hospital that does not measure something may write 0 for it.
bool is_zero_unlike(const NumberSpread& zero, const NumberSpread& measured) {
  return zero.low == 0 && zero.upper == 0 && measured.lower > 0 && measured.lower < measured.upper;
}

// What distinguishes a column of a file from that of the first; empty: nothing.
std::string difference_of_numbers(const ColumnTraits& traits, const ColumnTraits& first,
                                  const std::string& first_path) {
  if (!traits.unit.empty() && !first.unit.empty() &&
      config::spelling_key(traits.unit) != config::spelling_key(first.unit))
    return fmt::format(R"(has the unit "{}", but "{}" in {}; units are not converted, so write all files in one unit)",
                       config::shown_text(traits.unit), config::shown_text(first.unit), first_path);
  if (!traits.spread || !first.spread) return {};
  if (is_zero_unlike(*traits.spread, *first.spread) || is_zero_unlike(*first.spread, *traits.spread))
    return fmt::format(R"(has the median {:.4g}, but {:.4g} in {}; if 0 stands for a missing value, list it in )"
                       R"("missing_in_columns", and set "missing" to "fill")",
                       traits.spread->median, first.spread->median, first_path);
  if (!is_on_larger_scale(*traits.spread, *first.spread) && !is_on_larger_scale(*first.spread, *traits.spread))
    return {};
  return fmt::format("has the median {:.4g}, but {:.4g} in {}; if the units or scales differ, write all files alike",
                     traits.spread->median, first.spread->median, first_path);
}

}  // namespace

FileTraits traits_of_file(const config::TableReader& table, const CsvColumns& columns, const Matrix& fields,
                          const CsvRows& rows) {
  constexpr std::size_t kMaxCodes = 4;  // A column with more texts, such as the wards, may well differ between files.
  FileTraits file{.path = table.path(), .columns = {}};
  file.columns.push_back({.name = table.header()[columns.label],
                          .unit = rows.targets.empty() ? "" : table.unit(columns.label),
                          .spread = spread_of(rows.targets.size(), [&](std::size_t row) { return rows.targets[row]; }),
                          .texts = values_in_one_spelling(rows.classes.index.names())});
  for (std::size_t i = 0; i < columns.features.size(); ++i) {
    const FieldColumn& column = columns.features[i];
    ColumnTraits& traits = file.columns.emplace_back(ColumnTraits{.name = table.header()[column.index]});
    if (column.kind == FieldKind::number) {
      traits.unit = table.unit(column.index);
      traits.spread = spread_of(fields.rows, [&](std::size_t row) { return fields.row(row)[i]; });
    }
    traits.texts = values_in_one_spelling(rows.texts[i].names());
    if (traits.texts.size() < 2 || traits.texts.size() > kMaxCodes) traits.texts.clear();
  }
  return file;
}

void warn_of_differences(std::span<const FileTraits> files) {
  constexpr std::size_t kMaxWarnings = 20;
  const FileTraits& first = files.front();
  std::size_t warnings = 0;
  for (std::size_t column = 0; column < first.columns.size(); ++column) {
    const auto warn = [&](const std::vector<const FileTraits*>& differing, const std::string& what) {
      if (++warnings > kMaxWarnings) return;
      const FileTraits& file = *differing.front();
      warn_of_input(file.path, fmt::format(R"(column "{}" {}{})", config::shown_text(file.columns[column].name), what,
                                           further_differing_files(differing)));
    };
    std::vector<const FileTraits*> others = files_with_other_values(files, column);
    if (others.empty() && column == 0) others = files_with_another_pair(files);
    if (!others.empty())
      warn(others, fmt::format("has the {} {}, but {} in {}; if they mean the same, write them alike in all files",
                               column == 0 ? "classes" : "texts", listed_values(others.front()->columns[column].texts),
                               listed_values(first.columns[column].texts), first.path));
    const auto difference = [&](const FileTraits& file) {
      return difference_of_numbers(file.columns[column], first.columns[column], first.path);
    };
    others.clear();
    for (const FileTraits& file : files.subspan(1))
      if (!difference(file).empty()) others.push_back(&file);
    if (!others.empty()) warn(others, difference(*others.front()));
  }
  if (warnings > kMaxWarnings)
    warn_of_input(first.path, fmt::format("{} more columns differ between the files", warnings - kMaxWarnings));
}

}  // namespace stakemine::learning
