// SPDX-License-Identifier: Apache-2.0
#include "stakemine/input/units.hpp"

#include "stakemine/core/assert.hpp"

#include "input/table/table_units.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/known_units.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <span>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

struct Unit {
  std::string_view name;
  double scale;
  bool is_written = true;  // whether format_quantity() uses it
};

constexpr std::array kDuration{
    Unit{"s", 1},     Unit{"ns", 1e-9},       Unit{"us", 1e-6},       Unit{"µs", 1e-6, false},
    Unit{"ms", 1e-3}, Unit{"min", 60, false}, Unit{"h", 3600, false}, Unit{"d", 86400, false}};
constexpr std::array kBandwidth{Unit{"bit/s", 1},         Unit{"kbit/s", 1e3},      Unit{"Mbit/s", 1e6},
                                Unit{"Gbit/s", 1e9},      Unit{"Tbit/s", 1e12},     Unit{"B/s", 8, false},
                                Unit{"kB/s", 8e3, false}, Unit{"MB/s", 8e6, false}, Unit{"GB/s", 8e9, false}};
constexpr std::array kSpeed{Unit{"flop/s", 1},    Unit{"kflop/s", 1e3},  Unit{"Mflop/s", 1e6},
                            Unit{"Gflop/s", 1e9}, Unit{"Tflop/s", 1e12}, Unit{"Pflop/s", 1e15}};
constexpr std::array kWork{Unit{"flop", 1},    Unit{"kflop", 1e3},  Unit{"Mflop", 1e6},
                           Unit{"Gflop", 1e9}, Unit{"Tflop", 1e12}, Unit{"Pflop", 1e15}};
constexpr std::array kSize{Unit{"B", 1},
                           Unit{"kB", 1e3},
                           Unit{"MB", 1e6},
                           Unit{"GB", 1e9},
                           Unit{"TB", 1e12},
                           Unit{"KiB", 1024, false},
                           Unit{"MiB", 1048576, false},
                           Unit{"GiB", 1073741824, false},
                           Unit{"TiB", 1099511627776, false}};
constexpr std::array kShare{Unit{"", 1}, Unit{"%", 0.01, false}};
constexpr std::array kNone{Unit{"", 1}};

std::span<const Unit> units_of(Dimension dimension) {
  switch (dimension) {
    case Dimension::duration:
      return kDuration;
    case Dimension::bandwidth:
      return kBandwidth;
    case Dimension::speed:
      return kSpeed;
    case Dimension::work:
      return kWork;
    case Dimension::size:
      return kSize;
    case Dimension::share:
      return kShare;
    case Dimension::none:
      return kNone;
    case Dimension::inherited:
      break;
  }
  STAKEMINE_ASSERT(false, "a dimension must be resolved before it is used");
  return kNone;
}

// Gives "1e-3" of a second the same bits as 0.001: a scale below one is applied by dividing by its exact reciprocal.
double scaled(double number, double scale) {
  return scale >= 1 ? number * scale : number / std::round(1 / scale);
}

// The largest unit in which the number is at least 1.
const Unit& unit_to_write(double value, Dimension dimension) {
  const Unit* best = &units_of(dimension).front();
  for (const Unit& unit : units_of(dimension)) {
    const bool larger = unit.scale > best->scale || std::abs(value) < best->scale;
    if (unit.is_written && larger && unit.scale <= std::abs(value)) best = &unit;
  }
  return *best;
}

double number_in_unit(double value, const Unit& unit) {
  return unit.scale >= 1 ? value / unit.scale : value * std::round(1 / unit.scale);
}

// Reads the other spellings of a unit, such as "sec", "mbps" or "GFLOP", unless they have two meanings.
std::optional<double> scale_by_spelling(double number, std::string_view unit, Dimension dimension) {
  const std::string key = spelling_key(unit);
  if (dimension == Dimension::share && key == "percent") return scale_by_unit(number, "%", dimension);
  using Word = std::pair<std::string_view, std::string_view>;
  for (const auto& [word, symbol] : {Word{"byte", "B"}, Word{"kilobyte", "kB"}, Word{"megabyte", "MB"},
                                     Word{"gigabyte", "GB"}, Word{"terabyte", "TB"}})
    if (key == word || key == std::string{word} + "s") return scale_by_unit(number, symbol, dimension);
  // Who writes "mb/s" does not mind the case of letters, which tells bits from bytes. "3D" is no duration.
  const bool lacks_case = unit.find_first_of("mgt") == 0 && unit.substr(1).starts_with("b/s");
  return lacks_case || unit.size() < 2 ? std::nullopt : in_base_unit(number, unit, dimension);
}

}  // namespace

std::optional<double> parse_quantity(std::string_view text, Dimension dimension) {
  text = trimmed(text);
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || !std::isfinite(number)) return std::nullopt;
  const std::string_view unit = trimmed(text.substr(static_cast<std::size_t>(end - text.data())));
  const std::optional<double> exact = scale_by_unit(number, unit, dimension);
  return exact ? exact : scale_by_spelling(number, unit, dimension);
}

std::optional<double> scale_by_unit(double number, std::string_view unit, Dimension dimension) {
  const auto units = units_of(dimension);
  const auto found = std::ranges::find(units, unit, &Unit::name);
  if (found == units.end()) return std::nullopt;
  const double value = scaled(number, found->scale);
  return std::isfinite(value) ? std::optional{value} : std::nullopt;
}

std::optional<double> parse_short_count(std::string_view text) {
  const std::size_t letter = std::string_view{"kKmMbBtT"}.find(text.empty() ? ' ' : text.back());
  if (letter == std::string_view::npos) return std::nullopt;
  text.remove_suffix(1);
  if (text.ends_with(' ')) text.remove_suffix(1);
  // Reading "4.1e9" is exact, and multiplying 4.1 by 1e9 is not.
  const auto count = parse_quantity(fmt::format("{}e{}", text, 3 * (letter / 2 + 1)), Dimension::none);
  return count && *count == std::floor(*count) ? count : std::nullopt;
}

std::string format_quantity(double value, Dimension dimension) {
  const auto text = [&](const Unit& unit) {
    const double number = number_in_unit(value, unit);
    return unit.name.empty() ? fmt::format("{}", number) : fmt::format("{} {}", number, unit.name);
  };
  const std::string short_text = text(unit_to_write(value, dimension));
  return parse_quantity(short_text, dimension) == value ? short_text : text(units_of(dimension).front());
}

std::string format_rounded_quantity(double value, Dimension dimension) {
  const Unit& unit = unit_to_write(value, dimension);
  return fmt::format("{:.12g}{}{}", number_in_unit(value, unit), unit.name.empty() ? "" : " ", unit.name);
}

std::string_view base_unit(Dimension dimension) {
  return units_of(dimension).front().name;
}

std::vector<std::string_view> unit_names(Dimension dimension) {
  std::vector<std::string_view> names;
  for (const Unit& unit : units_of(dimension))
    if (!unit.name.empty()) names.push_back(unit.name);
  return names;
}

std::string_view quantity_hint(Dimension dimension) {
  switch (dimension) {
    case Dimension::duration:
      return "a duration in seconds or with a unit, such as \"25ms\"";
    case Dimension::bandwidth:
      return "a bandwidth in bit/s or with a unit, such as \"50 Mbit/s\"";
    case Dimension::speed:
      return "a speed in flop/s or with a unit, such as \"2 Gflop/s\"";
    case Dimension::work:
      return "an amount of work in flop or with a unit, such as \"250 Mflop\"";
    case Dimension::size:
      return "a size in bytes or with a unit, such as \"250 kB\"";
    case Dimension::share:
      return "a share from 0 to 1, or such as \"20 %\"";
    case Dimension::none:
    case Dimension::inherited:
      break;
  }
  return "a number";
}

}  // namespace stakemine::config
