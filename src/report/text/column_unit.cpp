// SPDX-License-Identifier: Apache-2.0
#include "report/text/column_unit.hpp"

#include "stakemine/config/csv.hpp"

#include "report/text/plain_number.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>

namespace stakemine::report {
namespace {

struct WrittenUnit {
  std::string_view name;
  double size = 1;
  bool is_time = false;
};

constexpr auto kWrittenUnits = std::to_array<WrittenUnit>({{"ns", 1e-9, true},
                                                           {"µs", 1e-6, true},
                                                           {"ms", 1e-3, true},
                                                           {"s", 1, true},
                                                           {"min", 60, true},
                                                           {"h", 3600, true},
                                                           {"d", 86400, true},
                                                           {"bytes", 1},
                                                           {"kB", 1e3},
                                                           {"MB", 1e6},
                                                           {"GB", 1e9},
                                                           {"TB", 1e12},
                                                           {"PB", 1e15},
                                                           {"EB", 1e18}});

// A number with its unit, or a duration of two parts such as "8 min 17 s".
struct WrittenQuantity {
  std::size_t begin = 0, end = 0;  // in its cell
  const WrittenUnit *large = nullptr, *small = nullptr;
  double value = 0, step = 0;  // in seconds or bytes; the step is that of the last digit that is known
};

const WrittenUnit* written_unit(std::string_view name) {
  const auto* const found = std::ranges::find(kWrittenUnits, name == "byte" ? "bytes" : name, &WrittenUnit::name);
  return found == kWrittenUnits.end() ? nullptr : found;
}

std::optional<WrittenQuantity> quantity_at(std::string_view cell, std::size_t begin) {
  const std::size_t space = cell.find_first_not_of("0123456789,.", begin);
  if (space == begin || space == std::string_view::npos || cell[space] != ' ') return std::nullopt;
  const std::size_t end = std::min(cell.find_first_of(" ,;)", space + 1), cell.size());
  const WrittenUnit* const unit = written_unit(cell.substr(space + 1, end - space - 1));
  std::string digits{cell.substr(begin, space - begin)};
  std::erase(digits, ',');
  double number = 0;
  if (unit == nullptr || !config::parse_number(digits, number)) return std::nullopt;
  const std::size_t point = std::min(digits.find('.'), digits.size() - 1);
  double step = std::pow(10.0, -static_cast<double>(digits.size() - 1 - point));
  // A number has three digits, although zeros at its end are not written.
  if (number > 0) step = std::min(step, first_digit_of(number) / 100);
  return WrittenQuantity{begin, end, unit, unit, number * unit->size, step * unit->size};
}

std::vector<WrittenQuantity> quantities_in(std::string_view cell) {
  std::vector<WrittenQuantity> found;
  if (!begins_with_number(cell)) return found;
  for (std::size_t at = 0; at < cell.size(); ++at) {
    const std::string_view before = cell.substr(0, at);
    const bool begins_word = at == 0 || before.ends_with("−") || std::string_view{" (+-"}.find(before.back()) < 4;
    const auto one =
        begins_word && !before.ends_with("e-") && !before.ends_with("e+") ? quantity_at(cell, at) : std::nullopt;
    if (!one) continue;
    if (!found.empty() && found.back().end + 1 == at && found.back().small == one->large + 1) {
      WrittenQuantity& first = found.back();
      first = {first.begin, one->end, first.large, one->small, first.value + one->value, one->small->size};
    } else {
      found.push_back(*one);
    }
  }
  return found;
}

}  // namespace

ColumnUnit::ColumnUnit(std::span<const std::string> cells) {
  const WrittenUnit *least = nullptr, *most = nullptr;
  for (const std::string& cell : cells)
    for (const WrittenQuantity& one : quantities_in(cell)) {
      least = least == nullptr ? one.small : std::min(least, one.small);
      most = most == nullptr ? one.large : std::max(most, one.large);
    }
  if (least == most || least->is_time != most->is_time) return;
  const auto length_in = [&](const WrittenUnit& unit) {
    name_ = unit.name;
    std::size_t length = 0;
    for (const std::string& cell : cells) length += width_of_text(convert(cell));
    return length;
  };
  name_ = std::ranges::min_element(least, most + 1, {}, length_in)->name;
}

std::string ColumnUnit::convert(std::string_view cell) const {
  const WrittenUnit* const unit = written_unit(name_);
  if (unit == nullptr) return std::string{cell};
  std::string text;
  std::size_t copied = 0;
  for (const WrittenQuantity& one : quantities_in(cell)) {
    if (one.large == unit && one.small == unit) continue;
    constexpr double kRoundingError = 1e-9;
    const double digit = std::pow(10.0, std::ceil(std::log10(one.step / unit->size) - kRoundingError));
    text.append(cell.substr(copied, one.begin - copied));
    text.append(without_final_zeros(plain_number(one.value / unit->size, digit))).append(" ").append(name_);
    copied = one.end;
  }
  return text.append(cell.substr(copied));
}

std::vector<ColumnUnit> units_of_columns(const TextRows& rows) {
  if (rows.empty()) return {};
  std::vector<ColumnUnit> units(rows.front().size());
  for (std::size_t column = naming_columns(rows); column < units.size(); ++column) {
    std::vector<std::string> cells;
    for (const std::vector<std::string>& row : rows) cells.push_back(row[column]);
    units[column] = ColumnUnit{cells};
  }
  return units;
}

TextRows in_column_units(TextRows rows) {
  const std::vector<ColumnUnit> units = units_of_columns(rows);
  for (std::vector<std::string>& row : rows)
    for (std::size_t column = 0; column < row.size(); ++column) row[column] = units[column].convert(row[column]);
  return rows;
}

}  // namespace stakemine::report
