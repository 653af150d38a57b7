// SPDX-License-Identifier: Apache-2.0
#include "network/readers/link_attributes.hpp"

#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/table_units.hpp"
#include "input/table/written_number.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <optional>
#include <set>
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

// The column without a name in which the first link has a unit of this dimension; empty if there is none.
std::string unnamed_attribute_of(const config::GraphFile& file, config::Dimension dimension) {
  if (file.links.empty()) return {};
  for (const char* const name : {"column_3", "column_4"})
    if (const std::string unit = config::read_written_number(file.links.front().text(name)).unit;
        !unit.empty() && config::in_base_unit(1, unit, dimension))
      return name;
  return {};
}

}  // namespace

std::optional<double> attribute_number(std::string_view text) {
  double number = 0;
  if (text.starts_with('+')) text.remove_prefix(1);
  return config::parse_number(text, number) && std::isfinite(number) ? std::optional{number} : std::nullopt;
}

LinkAttributes::LinkAttributes(const config::GraphFile& file, const TopologyConfig& options) : file_(file) {
  std::set<std::string_view> names;
  for (const config::GraphItem& link : file.links)
    for (const auto& attribute : link.attributes) names.insert(attribute.first);
  names_.assign(names.begin(), names.end());
  find_name(bandwidth_, options.bandwidth_key, config::ColumnRole::link_bandwidth);
  if (bandwidth_.name.empty()) bandwidth_.name = unnamed_attribute_of(file, bandwidth_.dimension);
  find_name(length_, options.length_key, config::ColumnRole::length);
  std::erase(names_, bandwidth_.name);
  std::erase(names_, length_.name);
  find_name(latency_, options.latency_key, config::ColumnRole::latency);
  if (latency_.name.empty()) latency_.name = unnamed_attribute_of(file, latency_.dimension);
  if (latency_.name.empty() && std::ranges::count(names_, "column_3") > 0) latency_.name = "column_3";
  std::erase(names_, latency_.name);
  find_unit(bandwidth_, options.bandwidth_unit, "bit/s");
  find_unit(latency_, options.latency_unit, "ms");
  find_unit(length_, options.length_unit, "km");
  is_round_trip_ = options.round_trip.value_or(config::is_name_of_round_trip(latency_.name));
  if (is_round_trip_ && !options.round_trip)
    remarks_.push_back(
        fmt::format(R"("{}" is halved, unless "round_trip" is false)", config::shown_text(latency_.name)));
  const std::size_t remarks_on_used = remarks_.size();
  for (const std::string_view name : {"packet_loss", "loss", "jitter", "weight", "column_4"})
    if (std::ranges::count(names_, name) > 0) remarks_.push_back(fmt::format(R"("{}" is not used)", name));
  if (latency_.name.empty()) remark_on_unused(latency_, config::ColumnRole::latency);
  if (bandwidth_.name.empty()) remark_on_unused(bandwidth_, config::ColumnRole::link_bandwidth);
  leaves_some_out_ = remarks_.size() > remarks_on_used;
}

void LinkAttributes::remark_on_unused(const Attribute& attribute, config::ColumnRole role) {
  for (const config::ColumnMatch& match : config::columns_for(names_, role))
    if (config::name_key(names_[match.column]) != "linkspeed")
      remarks_.push_back(fmt::format(R"("{}" is not used, unless "{}_key" names it)",
                                     config::shown_text(names_[match.column]), attribute.quantity));
}

// A name that fits only in part needs a unit.
void LinkAttributes::find_name(Attribute& attribute, const std::optional<std::string>& given,
                               config::ColumnRole role) const {
  if (given) {
    const auto found = std::ranges::find(names_, config::name_key(*given), config::name_key);
    if (found == names_.end())
      file_.refuse(
          1, fmt::format(R"(no link has "{}"; set "{}_key" to one of {})", config::shown_text(*given),
                         attribute.quantity, quoted_list(std::vector<std::string_view>(names_.begin(), names_.end()))));
    attribute.name = *found;
    return;
  }
  for (const config::ColumnMatch& match : config::columns_for(names_, role)) {
    if (!match.is_usual && unit_of_attribute(names_[match.column], attribute.dimension).empty()) continue;
    attribute.name = names_[match.column];
    return;
  }
}

void LinkAttributes::find_unit(Attribute& attribute, const std::optional<std::string>& given, std::string_view usual) {
  constexpr double kMinLikely_bps = 1e5, kMinPossible_bps = 9600;
  if (given && !link_value_in_unit(1, *given, attribute.dimension))
    throw UserError(fmt::format(R"("{}_unit" is "{}"; expected a unit such as "{}")", attribute.quantity,
                                config::shown_text(*given), usual));
  attribute.unit = given.value_or(unit_of_attribute(attribute.name, attribute.dimension));
  if (!attribute.unit.empty() || attribute.name.empty()) return;
  attribute.unit = usual;
  const std::string key = config::name_key(attribute.name);
  for (const std::string& name : names_)
    if (const std::string other = config::name_key(name); other == key + "unit" || other == key + "units")
      attribute.name_of_unit = name;
  std::vector<double> bare;
  for (const config::GraphItem& link : file_.links)
    if (const auto number = attribute_number(link.text(attribute.name));
        number > 0.0 && own_unit(link, attribute).empty())
      bare.push_back(*number);
  if (bare.empty() || key == "linkspeedraw") return;
  const std::string remark = fmt::format(R"("{0}" is read as a {1} in {2}, unless "{1}_unit" says otherwise)",
                                         config::shown_text(attribute.name), attribute.quantity, usual);
  const auto [least, largest] = std::ranges::minmax(bare);
  if (attribute.dimension == config::Dimension::bandwidth && (largest <= kMinLikely_bps || least < kMinPossible_bps)) {
    warn_of_input(file_.path, fmt::format("{}; the narrowest link then has only {} bit/s", remark, least));
  } else {
    remarks_.push_back(remark);
  }
}

std::string_view LinkAttributes::own_unit(const config::GraphItem& link, const Attribute& attribute) {
  return attribute.name_of_unit.empty() ? "" : link.text(attribute.name_of_unit);
}

std::optional<double> LinkAttributes::read(const config::GraphItem& link, const Attribute& attribute) const {
  std::string_view text = attribute.name.empty() ? "" : link.text(attribute.name);
  if (config::is_gap(text)) return std::nullopt;
  if (text.starts_with('+')) text.remove_prefix(1);
  double number = -1;
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
  std::string_view unit = config::trimmed({end, text.data() + text.size()});
  if (unit.empty()) unit = own_unit(link, attribute);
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
