// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/csv_profile.hpp"

#include "stakemine/config/csv.hpp"
#include "stakemine/core/error.hpp"

#include "learning/data/csv_problems.hpp"
#include "learning/data/csv_rows.hpp"
#include "learning/data/dates.hpp"
#include "learning/data/text_classes.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string_view>
#include <system_error>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

using config::CsvReader;

constexpr std::array<std::string_view, 16> kMissingTexts{"NA",   "N/A",  "n/a", "na", "NaN", "nan", "NULL", "null",
                                                         "None", "#N/A", "?",   "-",  ".",   "--",  "k.A.", "n.a."};
constexpr std::array kDateOrders{DateOrder::year_first, DateOrder::day_first, DateOrder::month_first};
// Part of a column's fields that must be numbers, or dates. Where many differ they cannot be the names of categories.
constexpr double kNearlyAll = 0.95, kHalf = 0.5;
constexpr std::size_t kMostCategories = 20;

bool means_missing(std::string_view text) {
  return text.empty() || std::ranges::find(kMissingTexts, text) != kMissingTexts.end();
}

Separator separator_of(const std::string& file) {
  std::ifstream in{file, std::ios::binary};
  std::string header;
  std::getline(in, header);
  constexpr std::array kSeparators{Separator::comma, Separator::semicolon, Separator::tab, Separator::bar};
  return *std::ranges::max_element(
      kSeparators, {}, [&](Separator separator) { return std::ranges::count(header, static_cast<char>(separator)); });
}

// A number with a decimal comma.
bool parse_with_comma(std::string_view text, double& number) {
  if (text.find('.') != std::string_view::npos) return false;
  std::string with_point{text};
  std::ranges::replace(with_point, ',', '.');
  return config::parse_number(with_point, number);
}

// How many fields of a column can be read in each way.
struct Readings {
  static constexpr std::size_t kMostOthers = 20;

  std::uint64_t fields = 0;  // that have a value
  std::uint64_t with_point = 0, with_comma = 0;
  std::array<std::uint64_t, kDateOrders.size()> dates{};
  double least = std::numeric_limits<double>::infinity(), greatest = -least;
  bool ascends = true;
  std::map<std::string, std::uint64_t, std::less<>> others;  // neither numbers nor dates, the first kMostOthers + 1

  void add(std::string_view text) {
    ++fields;
    double number = 0, days = 0;
    const bool has_point = config::parse_number(text, number), has_comma = parse_with_comma(text, number);
    with_point += has_point ? 1 : 0;
    with_comma += has_comma ? 1 : 0;
    if (has_point || has_comma) {
      ascends = ascends && number > greatest;
      least = std::min(least, number);
      greatest = std::max(greatest, number);
      return;
    }
    bool is_date = false;
    for (std::size_t order = 0; order < kDateOrders.size(); ++order) {
      if (!parse_date(text, kDateOrders[order], days)) continue;
      ++dates[order];
      is_date = true;
    }
    if (is_date) return;
    if (const auto known = others.find(text); known != others.end()) {
      ++known->second;
    } else if (others.size() <= kMostOthers) {
      others.emplace(text, 1);
    }
  }

  [[nodiscard]] bool are_mostly(std::uint64_t count, double part) const {
    return fields > 0 && others.size() <= kMostOthers &&
           static_cast<double>(count) >= part * static_cast<double>(fields);
  }
};

void add_value(std::string_view text, ColumnProfile& column) {
  if (column.has_many_values()) return;
  ++column.values[std::string{text}];
}

// Chooses the decimal sign and the order of dates that suit the most fields.
void choose_format(const std::vector<Readings>& columns, FieldFormat& format) {
  std::uint64_t with_point = 0, with_comma = 0;
  std::array<std::uint64_t, kDateOrders.size()> dates{};
  for (const Readings& column : columns) {
    with_point += column.with_point;
    with_comma += column.with_comma;
    for (std::size_t order = 0; order < dates.size(); ++order) dates[order] += column.dates[order];
  }
  format.decimal_comma = format.separator != Separator::comma && with_comma > with_point;
  format.date_order = kDateOrders[static_cast<std::size_t>(std::ranges::max_element(dates) - dates.begin())];
}

// Decides what a column holds. Its other texts then count as missing.
void choose_kind(const Readings& readings, const FieldFormat& format, ColumnProfile& column,
                 std::set<std::string>& missing_texts) {
  const std::uint64_t numbers = format.decimal_comma ? readings.with_comma : readings.with_point;
  // Measurements have a few texts such as "<5". Codes such as those of ICD-9 have many.
  const bool has_few_texts = 5 * readings.others.size() <= column.values.size();
  const double part = column.values.size() > kMostCategories && has_few_texts ? kHalf : kNearlyAll;
  if (readings.are_mostly(numbers, part)) {
    column.kind = FieldKind::number;
  } else if (readings.are_mostly(readings.dates[static_cast<std::size_t>(format.date_order)], part)) {
    column.kind = FieldKind::date;
  } else {
    column.kind = readings.fields > 0 ? FieldKind::text : FieldKind::number;
    return;
  }
  column.least = readings.least;
  column.greatest = readings.greatest;
  column.ascends = readings.ascends && readings.others.empty() && column.missing == 0;
  for (const auto& [text, count] : readings.others) {
    missing_texts.insert(text);
    column.missing += count;
    column.values.erase(text);
  }
}

// Calls `use` for each record, and collects the records with too many or too few fields.
template <class Use>
void for_each_record(CsvReader& reader, const Use& use) {
  CsvProblems problems;
  for (bool goes_on = true; goes_on;) {
    try {
      while (reader.next()) use();
      goes_on = false;
    } catch (const UserError& problem) {
      problems.add(CsvProblems::kRecord, problem);
      goes_on = reader.can_continue() && !problems.has_enough(CsvProblems::kRecord);
    }
  }
  problems.throw_if_any(reader.path());
}

}  // namespace

CsvProfile profile_csv(const std::string& file) {
  std::error_code ignored;
  if (std::filesystem::is_other(file, ignored))
    throw UserError(
        fmt::format("{}: is a pipe or a device, which can be read only once; write its data to a file first", file));
  CsvProfile profile;
  profile.format.separator = separator_of(file);
  CsvReader reader{file, csv_format(profile.format)};
  for (const std::string& name : reader.header()) profile.columns.emplace_back().name = name;
  std::vector<Readings> readings(profile.columns.size());
  std::set<std::string> missing_texts;
  for_each_record(reader, [&] {
    ++profile.rows;
    for (std::size_t i = 0; i < readings.size(); ++i) {
      const std::string_view text = reader.row()[i];
      if (means_missing(text)) {
        ++profile.columns[i].missing;
        if (!text.empty()) missing_texts.emplace(text);
        continue;
      }
      readings[i].add(text);
      add_value(text, profile.columns[i]);
    }
  });
  for (const ColumnProfile& column : profile.columns)
    for (const auto& [text, count] : column.values) reader.expect_utf8(text);
  choose_format(readings, profile.format);
  for (std::size_t i = 0; i < readings.size(); ++i)
    choose_kind(readings[i], profile.format, profile.columns[i], missing_texts);
  profile.format.missing_texts.assign(missing_texts.begin(), missing_texts.end());
  return profile;
}

std::uint64_t count_holders(const std::string& file, const FieldFormat& format, const std::string& column,
                            const std::string& label) {
  CsvReader reader{file, csv_format(format)};
  const std::size_t holder = reader.column_index(column), predicted = reader.column_index(label);
  const auto is_missing = [&](std::string_view text) {
    return text.empty() || std::ranges::find(format.missing_texts, text) != format.missing_texts.end();
  };
  LabelIndex values;
  while (reader.next())
    if (!is_missing(reader.row()[holder]) && !is_missing(reader.row()[predicted])) (void)values(reader.row()[holder]);
  return sorted_classes(values.names()).names.size();
}

}  // namespace stakemine::learning
