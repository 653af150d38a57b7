// SPDX-License-Identifier: Apache-2.0
#include "input/table/quantity_cells.hpp"

#include "core/input_notes.hpp"
#include "input/table/processor_count.hpp"
#include "input/table/table_units.hpp"
#include "input/table/written_number.hpp"
#include "input/text/known_units.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// Takes digits, perhaps with a fraction.
std::optional<double> take_plain_number(std::string_view& text) {
  if (text.empty() || text.front() < '0' || text.front() > '9') return std::nullopt;
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return error == std::errc{} ? std::optional{number} : std::nullopt;
}

// Reads a time such as "3:04:05". If it has only two numbers, the last one counts in `short_unit_s`.
std::optional<double> seconds_of_clock(std::string_view text, double short_unit_s) {
  double total = 0;
  for (int part = 0; part < 3; ++part) {
    const std::optional<double> number = take_plain_number(text);
    if (!number || (part > 0 && *number >= 60)) return std::nullopt;
    total = 60 * total + *number;
    if (text.empty() && part > 0) return part == 1 ? total * short_unit_s : total;
    if (!text.starts_with(':') || *number != std::floor(*number)) return std::nullopt;
    text.remove_prefix(1);
  }
  return std::nullopt;
}

// Python writes the numbers of PyTorch and NumPy as "tensor(1.5)" and "np.float64(1.5)".
std::optional<double> number_of_python(std::string_view text) {
  if (!text.ends_with(')') || (!text.starts_with("tensor(") && !text.starts_with("np."))) return std::nullopt;
  text.remove_suffix(1);
  double number = 0;
  const bool is_number = parse_number(text.substr(text.find('(') + 1), number) && std::isfinite(number);
  return is_number ? std::optional{number} : std::nullopt;
}

// Explorers of chains shorten amounts to "850K" or "1.2M".
std::optional<double> factor_of_amount(std::string_view unit) {
  if (unit == "k" || unit == "K") return 1e3;
  if (unit == "M") return 1e6;
  return unit == "B" ? std::optional{1e9} : std::nullopt;
}

// Returns the unit in the column's name. If the table also has "time_max", then "time_min" is a minimum, and its "min"
// is not a unit.
std::string unit_of_column(const TableReader& table, std::size_t column, Dimension dimension) {
  const std::string& name = table.header()[column];
  const std::string key = name_key(name);
  const auto is_maximum = [&](const std::string& other) {
    return name_key(other) == key.substr(0, key.size() - 3) + "max";
  };
  return key.ends_with("min") && std::ranges::any_of(table.header(), is_maximum) ? "" : unit_in_name(name, dimension);
}

}  // namespace

std::optional<double> seconds_of_parts(std::string_view text, double short_unit_s) {
  double total = 0;
  while (!text.empty()) {
    const std::string_view rest = text;
    const std::optional<double> number = take_plain_number(text);
    if (!number) return std::nullopt;
    if (text.starts_with(':')) {
      const std::optional<double> clock = seconds_of_clock(rest, total > 0 ? 60 : short_unit_s);
      return clock ? std::optional{total + *clock} : std::nullopt;
    }
    const std::size_t end = std::min(text.find_first_of("0123456789"), text.size());
    std::string_view unit = trimmed(text.substr(0, end));
    text.remove_prefix(end);
    if (unit.ends_with(',')) unit.remove_suffix(1);
    if (unit == "m") unit = "min";
    if (unit == "-" && text.find(':') <= 2) unit = "d";
    const std::optional<double> part = in_base_unit(*number, unit, Dimension::duration);
    if (!part) return std::nullopt;
    total += *part;
  }
  return total;
}

bool is_gap(std::string_view text) {
  return text.empty() || is_usual_missing_text(text);
}

bool is_address(std::string_view text) {
  constexpr std::size_t kShortest = 32, kLongest = 132;
  if (text.size() < kShortest || text.size() > kLongest) return false;
  const auto digits = std::ranges::count_if(text, [](char byte) { return byte >= '0' && byte <= '9'; });
  const auto letters = std::ranges::count_if(text, [](char byte) {
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') || byte == '+' || byte == '/' || byte == '=';
  });
  return digits > 0 && letters > 0 && digits + letters == std::ssize(text);
}

bool is_coin(std::string_view text) {
  constexpr std::array<std::string_view, 7> kCoins{"stake", "wei", "gwei", "lamports", "lovelace", "rao", "inj"};
  constexpr std::string_view kSmallParts = "una";  // micro, nano and atto
  const std::size_t end = text.find_first_not_of("0123456789.");
  if (end == 0 || end == std::string_view::npos) return false;
  const std::string_view unit = text.substr(end);
  if (!std::ranges::all_of(unit, [](char byte) { return byte >= 'a' && byte <= 'z'; })) return false;
  const bool is_hexadecimal = unit.find_first_not_of("abcdef") == std::string_view::npos;
  return std::ranges::count(kCoins, unit) > 0 ||
         (unit.size() > 3 && kSmallParts.find(unit.front()) != std::string_view::npos && !is_hexadecimal);
}

bool is_measurement(std::string_view text) {
  const WrittenNumber number = read_written_number(text);
  return number.exists() && !number.unit.empty() &&
         std::ranges::any_of(std::array{Dimension::duration, Dimension::bandwidth, Dimension::speed},
                             [&](Dimension dimension) { return in_base_unit(1, number.unit, dimension).has_value(); });
}

std::optional<double> measured_number(std::string_view text) {
  const WrittenNumber number = read_written_number(text);
  if (!number.unit.empty() && !is_measurement(text)) return std::nullopt;
  return number.with_point ? number.with_point : number.with_comma;
}

std::optional<double> stand_in_of(const Value& missing, const CellRule& cell) {
  if (missing.is_string() && missing.string() == "median") return std::nullopt;
  std::optional<double> value;
  if (missing.is_number()) value = missing.number();
  if (missing.is_string()) value = parse_quantity(missing.string(), cell.dimension);
  if (value && cell.range.contains(*value)) return value;
  throw UserError(fmt::format(R"("missing" is not legal; expected "median", or {} {})", quantity_hint(cell.dimension),
                              cell.range.text(cell.dimension)));
}

double median_of(std::vector<double> values) {
  if (values.empty()) return 0;
  const auto middle = values.begin() + static_cast<std::ptrdiff_t>(values.size() / 2);
  std::ranges::nth_element(values, middle);
  return *middle;
}

void LineList::add(std::uint64_t line) {
  constexpr std::size_t kShownLines = 5;
  if (size_++ < kShownLines) first_.push_back(line);
}

void LineList::append(const LineList& later) {
  for (const std::uint64_t line : later.first_) add(line);
  size_ += later.size_ - later.first_.size();
}

std::string LineList::text() const {
  std::string text = size_ == 1 ? "line " : "lines ";
  for (std::size_t i = 0; i < first_.size(); ++i) {
    if (i > 0) text += i + 1 == size_ ? " and " : ", ";
    text += std::to_string(first_[i]);
  }
  return size_ > first_.size() ? fmt::format("{} and {} more", text, size_ - first_.size()) : text;
}

std::optional<std::size_t> column_of_units(const TableReader& table, std::size_t column, Dimension dimension) {
  constexpr std::size_t kNear = 4;
  if (dimension == Dimension::none || dimension == Dimension::share) return std::nullopt;
  const std::vector<std::string>& header = table.header();
  const std::string column_key = name_key(header[column]);
  for (std::size_t other = column - std::min(column, kNear); other < std::min(header.size(), column + kNear); ++other) {
    const std::string key = name_key(header[other]);
    // A table often has several times, each in another unit. So a plain "unit" applies only to the time directly before
    // it.
    const bool may_be_plain = dimension != Dimension::duration || other == column + 1;
    const auto is_name = [&](const char* word) { return key == column_key + word || (may_be_plain && key == word); };
    const auto has_unit = [&](const auto& row) {
      return !row[other].empty() && in_base_unit(1, row[other], dimension).has_value();
    };
    if (std::ranges::any_of(std::array{"unit", "units", "metric"}, is_name) &&
        2 * std::ranges::count_if(table.sample(), has_unit) > std::ssize(table.sample()))
      return other;
  }
  return std::nullopt;
}

QuantityCells::QuantityCells(const TableReader& table, std::size_t column, Dimension dimension,
                             const std::optional<std::string>& unit)
    : table_(table),
      column_(column),
      dimension_(dimension),
      unit_(unit ? *unit : unit_of_column(table, column, dimension)),
      must_tell_unit_(!unit && !unit_.empty() && in_base_unit(1, unit_, dimension) != 1.0),
      counts_processors_(dimension == Dimension::speed && unit && !unit->empty()) {
  for (const ColumnRole role : {ColumnRole::cores, ColumnRole::gpus})
    if (counts_processors_ && column_for(std::span{table.header()}.subspan(column, 1), role)) processors_ = role;
  if (!unit_.empty()) check_unit(table.path(), unit_, dimension);
  const std::optional<std::size_t> units = column_of_units(table, column, dimension);
  if (!unit && unit_.empty()) units_ = units;
  if (units && unit && !unit->empty())
    warn_of_input(table.path(),
                  fmt::format(R"(column "{}" is read in {}, as "unit" says; without that key, "{}" gives its units)",
                              shown_text(table.header()[column]), *unit, shown_text(table.header()[*units])));
}

std::string QuantityCells::unit_beside_cell() const {
  if (!units_ || is_gap(table_.text(*units_))) return {};
  const std::string_view unit = table_.text(*units_);
  if (in_base_unit(1, unit, dimension_)) return std::string{unit};
  throw table_.error(*units_, fmt::format(R"("{}" is not legal; expected a unit such as "{}")", shown_text(unit),
                                          base_unit(dimension_)));
}

std::optional<double> QuantityCells::in_base(const NumberWithUnit& number) const {
  const std::string& unit = number.unit.empty() ? unit_ : number.unit;
  return unit.empty() ? number.number : in_base_unit(number.number, unit, dimension_);
}

std::optional<double> QuantityCells::duration_in(std::string_view text) const {
  if (dimension_ != Dimension::duration || text.empty()) return std::nullopt;
  // sacct cuts a time of ten days or more, as in "10-02:03:+". The lost seconds are less than 0.01 % of it.
  if (const std::size_t dash = text.find('-'); dash <= 3 && text.ends_with('+') && text.size() > dash + 6)
    text = text.substr(0, dash + 6);
  return seconds_of_parts(text, in_base_unit(1, unit_, dimension_) == 3600.0 ? 60 : 1);
}

std::optional<double> QuantityCells::speed_of_processors() {
  const std::string_view text = table_.text(column_);
  const std::optional<ProcessorCount> processors = read_processor_count(text);
  if (!processors) return std::nullopt;
  if (!std::exchange(has_told_processors_, true))
    note_input(table_.path(), fmt::format(R"(column "{}": its cells are read as numbers of processors, so "{}" is {})",
                                          shown_text(table_.header()[column_]), shown_text(text), processors->count));
  return in_base({processors->count});
}

std::optional<double> QuantityCells::value() {
  std::optional<NumberWithUnit> cell = table_.number_with_unit(column_);
  if (const auto number = cell ? std::nullopt : number_of_python(table_.text(column_))) cell = NumberWithUnit{*number};
  if (cell && cell->unit.empty()) cell->unit = unit_beside_cell();
  is_bare_ = cell && cell->unit.empty();
  if (cell && !is_bare_ && dimension_ == Dimension::none) {
    const std::optional<double> factor = factor_of_amount(cell->unit);
    return factor ? cell->number * *factor : table_.number(column_);
  }
  if (is_bare_ && std::exchange(must_tell_unit_, false))
    note_input(table_.path(),
               fmt::format(R"(column "{}": its numbers are read in {}, as its name says; "unit" sets another)",
                           shown_text(table_.header()[column_]), unit_));
  if (const std::optional<double> number = cell ? in_base(*cell) : std::nullopt) return number;
  if (counts_processors_) return speed_of_processors();
  const std::string_view text = table_.text(column_);
  const std::optional<double> seconds = duration_in(text);
  if (seconds && unit_.empty() && std::ranges::count(text, ':') == 1 &&
      text.find_first_of("-. ") == std::string::npos && !std::exchange(has_told_clock_, true))
    warn_of_input(table_.path(), fmt::format(R"(column "{}": times such as {} are read as minutes and seconds; for )"
                                             R"(hours and minutes, set "unit": "h")",
                                             shown_text(table_.header()[column_]), shown_text(text)));
  return seconds;
}

bool QuantityCells::is_missing(const Range& legal) {
  const std::string_view text = table_.text(column_);
  if (is_gap(text) || std::ranges::none_of(text, [](char byte) { return byte >= '0' && byte <= '9'; })) return true;
  if (processors_ && !is_measurement(text) && !processors_in_cell(text, *processors_)) return true;
  const std::optional<double> number = value();
  return number && *number <= 0 && !legal.contains(*number);
}

std::vector<double> QuantityCells::sample() const {
  std::vector<double> values;
  std::size_t filled = 0;
  for (const std::vector<std::string>& row : table_.sample()) {
    const std::string& text = row[column_];
    if (is_gap(text)) continue;
    ++filled;
    WrittenNumber written = read_written_number(text);
    if (units_ && written.unit.empty()) written.unit = row[*units_];
    std::optional<double> number = table_.parse(column_, text);
    if (!number) number = number_of_python(text);
    if (const auto factor = dimension_ == Dimension::none ? factor_of_amount(written.unit) : std::nullopt)
      number = *factor * written.with_point.value_or(written.with_comma.value_or(0));
    if (!number && dimension_ != Dimension::none) number = written.with_point ? written.with_point : written.with_comma;
    if (number && dimension_ != Dimension::none) number = in_base({*number, written.unit});
    if (!number) number = duration_in(text);
    if (number) values.push_back(*number);
  }
  if (2 * values.size() <= filled) values.clear();
  return values;
}

bool QuantityCells::sample_lacks_unit() const {
  return unit_.empty() && !units_ && std::ranges::any_of(table_.sample(), [&](const std::vector<std::string>& row) {
           const WrittenNumber written = read_written_number(row[column_]);
           return (written.exists() && written.unit.empty()) || number_of_python(row[column_]);
         });
}

}  // namespace stakemine::config
