// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/csv_profile.hpp"

#include "stakemine/core/error.hpp"

#include "learning/data/column_guesses.hpp"
#include "learning/data/csv_problems.hpp"
#include "learning/data/csv_rows.hpp"
#include "learning/data/dates.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <system_error>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

using config::TableReader;

// Part of a column's fields that must be numbers, or dates. Where many differ they cannot be the names of categories.
constexpr double kNearlyAll = 0.95, kHalf = 0.5;
constexpr std::size_t kMostCategories = 20, kRowsWithWarnings = 200;

// Counts the fields of a column that can be read in each way.
struct Readings {
  static constexpr std::size_t kMostOthers = 20, kMostSpellings = 64;

  std::uint64_t fields = 0;  // that have a value
  std::uint64_t numbers = 0;
  DateEvidence dates;
  double least = std::numeric_limits<double>::infinity(), greatest = -least;
  double previous = -least;  // in the same file
  bool ascends = true, are_whole = true;
  std::map<std::string, std::uint64_t, std::less<>> others;  // neither numbers nor dates, the first kMostOthers + 1
  std::map<std::string, double, std::less<>> spellings;      // of numbers, the first kMostSpellings + 1
  std::vector<std::string> waiting;                          // not yet counted among the column's values

  void add(std::string_view text, std::optional<double> number) {
    ++fields;
    if (number) {
      ++numbers;
      ascends = ascends && *number > previous;
      previous = *number;
      are_whole = are_whole && *number == std::floor(*number);
      least = std::min(least, *number);
      greatest = std::max(greatest, *number);
      if (spellings.size() <= kMostSpellings && !spellings.contains(text)) spellings.emplace(text, *number);
      return;
    }
    if (dates.add(text)) return;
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

void count_waiting_values(Readings& readings, ColumnProfile& column) {
  for (std::string& text : readings.waiting) {
    if (column.has_many_values()) break;
    if (++column.values[std::move(text)] > 1) column.has_repeated_values = true;
  }
  readings.waiting.clear();
}

// Counts the texts of a column in batches. In a wide table, its map would leave the cache between two rows.
void add_value(std::string_view text, Readings& readings, ColumnProfile& column) {
  constexpr std::size_t kBatch = 256;
  if (column.has_many_values()) return;
  readings.waiting.emplace_back(text);
  if (readings.waiting.size() == kBatch) count_waiting_values(readings, column);
}

// Finds the order of day and month from the columns that hold mostly dates.
DateEvidence dates_of(const std::vector<Readings>& columns) {
  DateEvidence all;
  for (const Readings& column : columns)
    if (column.are_mostly(column.dates.dates_in(column.dates.best_order(DateOrder::year_first)), kHalf))
      all.add(column.dates);
  return all;
}

// pandas writes 1.0 for 1 in a column with gaps, so one hospital's file may have the one and another's the other.
void merge_equal_numbers(const Readings& readings, ColumnProfile& column) {
  constexpr double kLargestExact = 1e15;  // Longer identifiers may differ although their doubles are equal.
  if (readings.spellings.size() > Readings::kMostSpellings || column.has_many_values()) return;
  std::map<double, std::string> kept;
  for (const auto& [text, number] : readings.spellings) {
    const auto [first, is_new] = kept.emplace(number, text);
    if (is_new || std::abs(number) > kLargestExact) continue;
    column.values[first->second] += column.values[text];
    column.values.erase(text);
    column.has_repeated_values = true;
  }
}

// Decides what a column holds. Its other texts then count as missing.
void choose_kind(const Readings& readings, const FieldFormat& format, ColumnProfile& column,
                 std::set<std::string>& missing_texts) {
  // Measurements have a few texts such as "<5". Codes such as those of ICD-9 have many.
  const bool has_few_texts = 5 * readings.others.size() <= column.values.size();
  const double part = column.values.size() > kMostCategories && has_few_texts ? kHalf : kNearlyAll;
  // Among numbered wards, "ICU" is one more, and no missing number.
  const bool has_named_holder = !readings.others.empty() && has_name_of_holder(column);
  if (!has_named_holder && readings.are_mostly(readings.numbers, part)) {
    column.kind = FieldKind::number;
    merge_equal_numbers(readings, column);
  } else if (readings.are_mostly(readings.dates.dates_in(format.date_order), part)) {
    column.kind = FieldKind::date;
  } else {
    column.kind = readings.fields > 0 ? FieldKind::text : FieldKind::number;
    return;
  }
  column.has_whole_numbers = readings.are_whole;
  column.least = readings.least;
  column.greatest = readings.greatest;
  column.ascends = readings.ascends && readings.others.empty() && column.missing == 0;
  for (const auto& [text, count] : readings.others) {
    missing_texts.insert(text);
    column.stray_texts.push_back(text);
    column.missing += count;
    column.values.erase(text);
  }
}

// Calls `use` for each record, and collects the records with too many or too few fields.
template <class Use>
void for_each_record(TableReader& reader, const Use& use) {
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

// Collects what is known about the columns from one file after another.
struct Profiler {
  CsvProfile profile;
  std::vector<Readings> readings;  // [columns]
  std::set<std::string> missing_texts;
  std::vector<std::string> files;  // that were read

  // Returns the place in the profile of each column of a file, and adds the new ones.
  std::vector<std::size_t> match_columns(const TableReader& reader) {
    std::vector<std::size_t> places(reader.header().size(), kNoColumn);
    for (std::size_t known = 0; known < profile.columns.size(); ++known) {
      ColumnProfile& column = profile.columns[known];
      if (const auto own = reader.find_column(column.name); own && places[*own] == kNoColumn) {
        places[*own] = known;
      } else {
        column.lacking.push_back(reader.path());
      }
      readings[known].previous = Readings{}.previous;
    }
    for (std::size_t own = 0; own < places.size(); ++own) {
      if (places[own] != kNoColumn) continue;
      places[own] = profile.columns.size();
      ColumnProfile& column = profile.columns.emplace_back();
      column.name = reader.header()[own];
      column.lacking = files;
    }
    readings.resize(profile.columns.size());
    return places;
  }

  // Returns the number of its rows.
  std::uint64_t add_file(const std::string& file, const config::TextRequest& request) {
    std::error_code ignored;
    if (std::filesystem::is_other(file, ignored))
      throw UserError(
          fmt::format("{}: is a pipe or a device, which can be read only once; write its data to a file first", file));
    TableReader reader{file, {.text = request}};
    if (files.empty()) record_format(reader, profile.format);
    const std::vector<std::size_t> places = match_columns(reader);
    files.push_back(file);
    std::uint64_t rows = 0;
    for_each_record(reader, [&] {
      ++rows;
      for (std::size_t i = 0; i < places.size(); ++i) {
        ColumnProfile& column = profile.columns[places[i]];
        const std::string_view text = reader.text(i);
        if (text.empty() || config::is_usual_missing_text(text)) {
          ++column.missing;
          if (reader.type(i) == config::CellType::formula_without_value) ++column.formulas_without_value;
          if (!text.empty() && ++column.markers[std::string{text}] == 1) missing_texts.emplace(text);
          continue;
        }
        readings[places[i]].add(text, reader.parse(i, text));
        if (rows <= kRowsWithWarnings) (void)reader.number_with_unit(i);  // refuses an ambiguous decimal mark
        add_value(text, readings[places[i]], column);
      }
    });
    profile.rows += rows;
    profile.rows_of_files.push_back(rows);
    return rows;
  }

  CsvProfile finish() &&;
};

CsvProfile Profiler::finish() && {
  const DateEvidence dates = dates_of(readings);
  const DateOrder order = dates.best_order(dates.depends_on_order() ? DateOrder::day_first : DateOrder::year_first);
  const bool is_order_sure = dates.doubt_of_order(order).empty();
  profile.format.date_order = order;
  for (std::size_t i = 0; i < readings.size(); ++i) {
    ColumnProfile& column = profile.columns[i];
    count_waiting_values(readings[i], column);
    choose_kind(readings[i], profile.format, column, missing_texts);
    if (column.kind != FieldKind::date) continue;
    if (const std::string doubt = readings[i].dates.doubt_of_order(order); !is_order_sure && !doubt.empty())
      column.doubts.push_back(fmt::format("column \"{}\": {}; \"date_order\" sets the order", column.name, doubt));
    if (const std::string doubt = readings[i].dates.doubt_of_century(); !doubt.empty())
      column.doubts.push_back(fmt::format("column \"{}\": {}", column.name, doubt));
  }
  profile.format.missing_texts.assign(missing_texts.begin(), missing_texts.end());
  return std::move(profile);
}

}  // namespace

CsvProfile profile_csv_files(std::span<const std::string> files, const config::TextRequest& request) {
  Profiler profiler;
  for (const std::string& file : files)
    if (profiler.add_file(file, request) == 0) throw UserError(fmt::format("{}: has a header, but no rows", file));
  return std::move(profiler).finish();
}

}  // namespace stakemine::learning
