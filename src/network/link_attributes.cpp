// SPDX-License-Identifier: Apache-2.0
#include "network/link_attributes.hpp"

#include "stakemine/config/cell_text.hpp"
#include "stakemine/config/table_units.hpp"
#include "stakemine/core/input_notes.hpp"
#include "stakemine/core/nearest_name.hpp"

#include "config/table/quantity_column.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace stakemine::network {
namespace {

std::optional<double> link_value_in_unit(double number, std::string_view unit, config::Dimension dimension) {
  if (dimension != config::Dimension::none) return config::in_base_unit(number, unit, dimension);
  for (const auto& [name, km] : {std::pair{"km", 1.0}, {"m", 1e-3}, {"mi", 1.609344}, {"miles", 1.609344}})
    if (config::name_key(unit) == name) return number * km;
  return std::nullopt;
}

std::string unit_of_attribute(std::string_view name, config::Dimension dimension) {
  if (dimension != config::Dimension::none) return config::unit_in_name(name, dimension);
  const std::vector<std::string> words = config::words_of_name(name);
  return !words.empty() && link_value_in_unit(1, words.back(), dimension) ? words.back() : "";
}

}  // namespace

std::optional<double> attribute_number(std::string_view text) {
  double number = 0;
  return config::parse_number(text, number) && std::isfinite(number) ? std::optional{number} : std::nullopt;
}

LinkAttributes::LinkAttributes(const config::GraphFile& file, const TopologyConfig& options) : file_(file) {
  for (const config::GraphItem& link : file.links)
    for (const auto& attribute : link.attributes) names_.insert(attribute.first);
  find_name(bandwidth_, options.bandwidth_key, {"linkspeedraw", "bandwidth", "capacity", "bw", "speed"});
  find_name(length_, options.length_key, {"dist", "distance", "length"});
  names_.erase(bandwidth_.name);
  names_.erase(length_.name);
  find_name(latency_, options.latency_key, {"latency", "delay", "rtt", "ping", "ms", "column3"});
  names_.erase(latency_.name);
  find_unit(bandwidth_, options.bandwidth_unit, "bit/s");
  find_unit(latency_, options.latency_unit, "ms");
  find_unit(length_, options.length_unit, "km");
  is_round_trip_ = options.round_trip.value_or(config::is_name_of_round_trip(latency_.name));
  if (is_round_trip_ && !options.round_trip)
    remarks_.push_back(
        fmt::format(R"("{}" is halved, unless "round_trip" is false)", config::shown_text(latency_.name)));
  for (const std::string_view name : {"packet_loss", "loss", "jitter", "weight", "column_4"})
    if (names_.contains(name)) remarks_.push_back(fmt::format(R"("{}" is not used)", name));
  if (!latency_.name.empty()) return;
  for (const std::string_view name : names_)
    if (const std::string key = config::name_key(name);
        key.find("delay") != std::string::npos || key.find("latency") != std::string::npos)
      remarks_.push_back(fmt::format(R"("{}" is not used, unless "latency_key" names it)", config::shown_text(name)));
}

void LinkAttributes::find_name(Attribute& attribute, const std::optional<std::string>& given,
                               std::initializer_list<std::string_view> usual) const {
  const std::string given_key = config::name_key(given.value_or(""));
  for (const std::string_view wanted : given ? std::vector<std::string_view>{given_key} : std::vector(usual))
    for (const std::string_view name : names_) {
      const std::string key = config::name_key(name);
      if (key != wanted && (given || !key.starts_with(wanted) || unit_of_attribute(name, attribute.dimension).empty()))
        continue;
      attribute.name = name;
      return;
    }
  if (given)
    file_.refuse(1, fmt::format(R"(no link has "{}"; set "{}_key" to one of {})", config::shown_text(*given),
                                attribute.quantity, quoted_list(std::vector(names_.begin(), names_.end()))));
}

void LinkAttributes::find_unit(Attribute& attribute, const std::optional<std::string>& given, std::string_view usual) {
  constexpr double kLeastLikely_bps = 1e5;
  if (given && !link_value_in_unit(1, *given, attribute.dimension))
    throw UserError(fmt::format(R"("{}_unit" is "{}"; expected a unit such as "{}")", attribute.quantity,
                                config::shown_text(*given), usual));
  attribute.unit = given.value_or(unit_of_attribute(attribute.name, attribute.dimension));
  if (!attribute.unit.empty() || attribute.name.empty()) return;
  attribute.unit = usual;
  double largest = 0;
  for (const config::GraphItem& link : file_.links)
    largest = std::max(largest, attribute_number(link.text(attribute.name)).value_or(0));
  if (largest == 0 || config::name_key(attribute.name) == "linkspeedraw") return;
  const std::string remark = fmt::format(R"("{0}" is read as a {1} in {2}, unless "{1}_unit" says otherwise)",
                                         config::shown_text(attribute.name), attribute.quantity, usual);
  if (attribute.dimension == config::Dimension::bandwidth && largest <= kLeastLikely_bps)
    return warn_of_input(file_.path, fmt::format("{}; the widest link then has only {} bit/s", remark, largest));
  remarks_.push_back(remark);
}

std::optional<double> LinkAttributes::read(const config::GraphItem& link, const Attribute& attribute) const {
  const std::string_view text = attribute.name.empty() ? "" : link.text(attribute.name);
  if (text.empty() || config::is_usual_missing_text(text)) return std::nullopt;
  double number = -1;
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
  const std::string_view unit = config::trimmed({end, text.data() + text.size()});
  const double value =
      link_value_in_unit(number, unit.empty() ? attribute.unit : unit, attribute.dimension).value_or(-1);
  const bool may_be_zero = attribute.dimension != config::Dimension::bandwidth;
  if (std::isfinite(value) && (value >= std::numeric_limits<double>::min() || (value == 0 && may_be_zero)))
    return value;
  file_.refuse(
      link.line,
      fmt::format(R"("{0}" is "{1}"; expected a {2} {3} 0, such as "5 {4}", or name another attribute as "{2}_key")",
                  config::shown_text(attribute.name), config::shown_text(text), attribute.quantity,
                  may_be_zero ? "≥" : ">", attribute.unit));
}

std::optional<double> LinkAttributes::bandwidth_bps(const config::GraphItem& link) const {
  if (const auto value = read(link, bandwidth_)) return value;
  // The Topology Zoo also writes a number and its prefix apart.
  const std::optional<double> speed = attribute_number(link.text("LinkSpeed"));
  if (!speed || *speed <= 0 || link.text("LinkSpeedUnits").empty()) return std::nullopt;
  return config::in_base_unit(*speed, fmt::format("{}bit/s", link.text("LinkSpeedUnits")), bandwidth_.dimension);
}

std::optional<double> LinkAttributes::latency_s(const config::GraphItem& link) const {
  const std::optional<double> value = read(link, latency_);
  return value && is_round_trip_ ? *value / 2 : value;
}

std::optional<double> LinkAttributes::length_km(const config::GraphItem& link) const {
  return read(link, length_);
}

}  // namespace stakemine::network
