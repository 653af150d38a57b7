// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/axis.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/input/units.hpp"

#include "config/value_like.hpp"
#include "input/json/json.hpp"
#include "input/text/known_units.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

constexpr double kMostPoints = 1e6;

bool is_pointer(const std::string& text) {
  return !pointer_tokens(text).empty();
}

void check_axis(const AxisConfig& axis, const ReportError& report_error) {
  const int given = (axis.values.empty() ? 0 : 1) + (axis.range ? 1 : 0) + (axis.linked.empty() ? 0 : 1);
  if (given != 1) {
    report_error("", "expected one of values, range and linked, with at least one value");
    return;
  }
  if (axis.linked.empty() && !is_pointer(axis.pointer))
    report_error("pointer", "expected a JSON pointer, such as \"/network/hub/bandwidth\"");
  if (!axis.linked.empty() && !axis.pointer.empty())
    report_error("pointer", "cannot be combined with linked, which has its own pointers");
  for (const LinkedConfig& linked : axis.linked)
    if (linked.values.size() != axis.linked.front().values.size())
      report_error("linked", fmt::format("has lists with {} and {} values; expected equal lengths",
                                         axis.linked.front().values.size(), linked.values.size()));
  const std::size_t points = axis.range            ? axis.range->count.value_or(RangeConfig::kDefaultCount)
                             : axis.linked.empty() ? axis.values.size()
                                                   : axis.linked.front().values.size();
  if (!axis.labels.empty() && axis.labels.size() != points)
    report_error("labels", fmt::format("{} labels for {} values; expected one for each", axis.labels.size(), points));
}

constexpr std::array kDimensions{Dimension::none, Dimension::duration, Dimension::bandwidth, Dimension::speed,
                                 Dimension::work, Dimension::size,     Dimension::share};

struct Measured {
  double number = 0;
  Dimension dimension = Dimension::none;
};

// Parses a number, or a string with a number and a unit. The unit determines the dimension.
std::optional<Measured> measured(const Value& value) {
  if (value.is_number()) return Measured{value.number(), Dimension::none};
  if (!value.is_string()) return std::nullopt;
  for (const Dimension dimension : kDimensions)
    if (const auto number = parse_quantity(value.string(), dimension)) return Measured{*number, dimension};
  return std::nullopt;
}

std::string percent_text(double share) {
  return fmt::format("{:.15g} %", 100 * share);
}

// In this field a plain number is a count, so a share needs its percent sign. Other fields get a share as a fraction,
// by which stored studies know their runs.
bool needs_percent_sign(std::string_view pointer) {
  return pointer.ends_with("/clients_per_round");
}

Value as_value(double number, Dimension dimension, std::string_view pointer) {
  if (dimension == Dimension::share && needs_percent_sign(pointer)) return percent_text(number);
  if (dimension != Dimension::none) return format_quantity(number, dimension);
  constexpr double kExactIntegers = 0x1p53;
  if (number == std::floor(number) && std::abs(number) < kExactIntegers) {
    if (number >= 0) return static_cast<std::uint64_t>(number);
    return static_cast<std::int64_t>(number);
  }
  return number;
}

bool is_logarithmic(const RangeConfig& range, double from, double to) {
  constexpr double kWide = 10;
  if (range.spacing || range.count) return range.spacing == Spacing::logarithmic;
  return from > 0 && to > 0 && std::max(from, to) / std::min(from, to) > kWide;
}

// Six digits are easy to read and to type again.
double shortened(double number) {
  return std::strtod(fmt::format("{:.6g}", number).c_str(), nullptr);
}

// The ratio or the difference of extreme ends is no normal double. The second formula of each pair needs neither.
double number_between(double from, double to, double share, Spacing spacing) {
  if (spacing == Spacing::logarithmic)
    return std::isnormal(to / from) ? from * std::pow(to / from, share)
                                    : std::pow(from, 1 - share) * std::pow(to, share);
  return std::isfinite(to - from) ? from + (to - from) * share : from * (1 - share) + to * share;
}

double geometric_mean(double a, double b) {
  return std::isnormal(a * b) ? std::sqrt(a * b) : std::sqrt(a) * std::sqrt(b);
}

std::vector<Value> values_of(const RangeConfig& range, std::string_view pointer, const std::string& place) {
  const auto from = measured(range.from), to = measured(range.to);
  if (!from || !to || from->dimension != to->dimension)
    throw UserError(
        fmt::format("{}/range: from and to: expected two numbers, or two quantities of the same dimension, such as "
                    "\"1 Gbit/s\" and \"10 Gbit/s\"",
                    place));
  const bool logarithmic = is_logarithmic(range, from->number, to->number);
  if (logarithmic && !(from->number > 0 && to->number > 0))
    throw UserError(fmt::format("{}/range: logarithmic spacing needs ends > 0", place));
  const std::uint64_t count = range.count.value_or(RangeConfig::kDefaultCount);
  std::vector<Value> values;
  for (std::uint64_t k = 0; k < count; ++k) {
    const double share = count == 1 ? 0 : static_cast<double>(k) / static_cast<double>(count - 1);
    double number =
        number_between(from->number, to->number, share, logarithmic ? Spacing::logarithmic : Spacing::linear);
    if (k + 1 == count && k > 0) number = to->number;
    if (k > 0 && k + 1 < count) number = shortened(number);
    values.push_back(as_value(range.whole ? std::round(number) : number, from->dimension, pointer));
  }
  return values;
}

}  // namespace

std::span<const std::pair<std::string_view, Spacing>> enum_names(Spacing) {
  static constexpr std::pair<std::string_view, Spacing> kNames[] = {{"linear", Spacing::linear},
                                                                    {"logarithmic", Spacing::logarithmic}};
  return kNames;
}

const ObjectDescription& RangeConfig::description() {
  static const auto described =
      Description<RangeConfig>("range", "Evenly spaced values.")
          .field("from", &RangeConfig::from, "The first value: a number, or a string with a unit.", {.required = true})
          .field("to", &RangeConfig::to, "The last value, in the same form.", {.required = true})
          .field("count", &RangeConfig::count, "Number of values, including both ends. Default: 5.",
                 {.range = between(1, kMostPoints)})
          .field(
              "spacing", &RangeConfig::spacing,
              "linear: equal differences. logarithmic: equal ratios. Default: linear; without a count, logarithmic if "
              "the ends differ by more than a factor of 10.")
          .field("whole", &RangeConfig::whole, "Whether to round the values to whole numbers.");
  return described;
}

const ObjectDescription& LinkedConfig::description() {
  static const auto described =
      Description<LinkedConfig>("linked", "A field that changes together with others.")
          .field("pointer", &LinkedConfig::pointer, "JSON pointer of the field.", {.required = true})
          .field("values", &LinkedConfig::values, "Its values, one for each point of the axis. null removes the field.",
                 {.required = true})
          .check([](const LinkedConfig& linked, const ReportError& report_error) {
            if (!is_pointer(linked.pointer))
              report_error("pointer", "expected a JSON pointer, such as \"/miners/0/count\"");
            if (linked.values.empty()) report_error("values", "is empty; expected at least one value");
          });
  return described;
}

const ObjectDescription& AxisConfig::description() {
  static const auto described =
      Description<AxisConfig>("axis", "A parameter: one field, or several that change together.")
          .field("name", &AxisConfig::name,
                 "Name in tables and charts. Default: the last part of the pointer, or its whole path if two axes of a "
                 "sweep would have the same name.")
          .field("pointer", &AxisConfig::pointer, "JSON pointer of the field.")
          .field("values", &AxisConfig::values, "The field's values. null removes the field.")
          .field("range", &AxisConfig::range, "Evenly spaced values, instead of a list.")
          .field("linked", &AxisConfig::linked,
                 "Several fields, instead of one. The k-th values of all of them are used together.")
          .field("labels", &AxisConfig::labels, "Labels of the values. Default: the values themselves.")
          .check(check_axis);
  return described;
}

Axis make_axis(const AxisConfig& config, const std::string& place) {
  std::vector<LinkedConfig> linked = config.linked;
  if (linked.empty())
    linked.push_back({config.pointer, config.range ? values_of(*config.range, config.pointer, place) : config.values});
  Axis axis;
  axis.name = config.name.empty() ? pointer_tokens(linked.front().pointer).back() : config.name;
  axis.points.resize(linked.front().values.size());
  std::optional<Dimension> dimension;
  bool alike = linked.size() == 1;
  for (std::size_t k = 0; k < axis.points.size(); ++k) {
    AxisPoint& point = axis.points[k];
    for (const LinkedConfig& part : linked) {
      point.changes.push_back({pointer_tokens(part.pointer), part.values[k]});
      point.label += (point.label.empty() ? "" : " / ") + label_of(part.values[k]);
    }
    if (!config.labels.empty()) point.label = config.labels[k];
    // For linked values, labels that are numbers determine the positions of the points in charts.
    const Value position = config.labels.empty() ? linked.front().values[k] : Value{point.label};
    const auto found = measured(in_digits(position, linked.front().pointer));
    alike = (alike || !config.labels.empty()) && found && found->dimension == dimension.value_or(found->dimension);
    if (!alike) continue;
    dimension = found->dimension;
    point.number = found->number;
  }
  if (!alike) {
    for (AxisPoint& point : axis.points) point.number.reset();
  } else if (dimension) {
    axis.unit = *dimension == Dimension::share ? "share" : std::string{base_unit(*dimension)};
  }
  return axis;
}

std::optional<Value> halfway(const AxisConfig& config, const Value& a, const Value& b) {
  const auto first = measured(a), second = measured(b);
  if (!config.range || !first || !second) return std::nullopt;
  const auto from = measured(config.range->from), to = measured(config.range->to);
  const bool is_geometric =
      from && to && is_logarithmic(*config.range, from->number, to->number) && first->number > 0 && second->number > 0;
  double middle =
      is_geometric ? geometric_mean(first->number, second->number) : std::midpoint(first->number, second->number);
  middle = config.range->whole ? std::round(middle) : shortened(middle);
  if (middle == first->number || middle == second->number) return std::nullopt;
  return as_value(middle, first->dimension, config.pointer);
}

Value value_like(double number, const Value& example) {
  const Dimension dimension = measured(example).value_or(Measured{}).dimension;
  if (dimension == Dimension::none) return number;
  return dimension == Dimension::share ? percent_text(number) : fmt::format("{} {}", number, base_unit(dimension));
}

Value in_large_unit(const Value& value) {
  const auto [number, dimension] = measured(value).value_or(Measured{});
  if (dimension == Dimension::none || dimension == Dimension::share) return value;
  constexpr std::size_t kNoisyLength = 18;  // as in "596.1990000000001 ms"
  if (value.string().size() < kNoisyLength && !value.string().ends_with(fmt::format(" {}", base_unit(dimension))))
    return value;
  // Some sizes must stay whole numbers of bytes.
  return dimension == Dimension::size ? format_quantity(number, dimension) : format_rounded_quantity(number, dimension);
}

Value in_digits(const Value& value, std::string_view pointer) {
  if (!value.is_string() || !pointer.ends_with("/parameters")) return value;
  const std::optional<double> count = parse_short_count(value.string());
  return count ? as_value(*count, Dimension::none, pointer) : value;
}

std::string label_of(const Value& value) {
  return value.is_string() ? value.string() : to_json(value);
}

double number_in_base_unit(const Value& value) {
  return measured(value).value_or(Measured{}).number;
}

std::optional<bool> is_range_of_whole_numbers(const Value& from, const Value& to,
                                              const std::function<void(const Value&)>& read) {
  const double low = std::min(number_in_base_unit(from), number_in_base_unit(to));
  const double high = std::max(number_in_base_unit(from), number_in_base_unit(to));
  const bool is_share = measured(from).value_or(Measured{}).dimension == Dimension::share;
  if (is_share || low == high || low != std::floor(low) || high != std::floor(high)) return false;
  const auto accepts = [&](double number) {
    try {
      read(value_like(number, from));
      return true;
    } catch (const UserError&) {
      return false;
    }
  };
  for (const double whole : {low, high - 1}) {
    if (accepts(whole + 0.5)) return false;
    if (accepts(whole) && accepts(whole + 1)) return true;
  }
  return std::nullopt;
}

}  // namespace stakemine::config
