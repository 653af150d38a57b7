// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/sliders.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/hub/amount.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::tools::hub {
namespace {

using config::Dimension;
using config::Value;

constexpr const char* kLinkLatency = "/network/link/latency";

// The sizes of a slider in base units, from that of the unchanged config.
using Sizes = std::function<std::vector<double>(double unchanged)>;

struct SliderField {
  std::string pointer;
  Dimension dimension = Dimension::none;
  Sizes sizes;
};

Sizes fixed(std::vector<double> sizes) {
  return [sizes = std::move(sizes)](double) { return sizes; };
}

Sizes multiples(std::vector<double> factors) {
  return [factors = std::move(factors)](double base) {
    std::vector<double> sizes = factors;
    for (double& size : sizes) size = std::stod(fmt::format("{:.2g}", size * (base > 0 ? base : 1)));
    return sizes;
  };
}

Sizes counts(std::vector<double> factors, std::vector<double> others = {}) {
  return [factors = std::move(factors), others = std::move(others)](double base) {
    std::vector<double> sizes = others;
    for (const double factor : factors) sizes.push_back(std::max(1.0, std::round(factor * base)));
    return sizes;
  };
}

std::string text_at(const Value& config, const std::string& pointer) {
  const Value* const value = value_at(config, pointer);
  return value != nullptr && value->is_string() ? value->string() : "";
}

std::string type_at(const Value& config, const std::string& pointer) {
  const std::string bare = text_at(config, pointer);
  return bare.empty() ? text_at(config, pointer + "/type") : bare;
}

// The pointer of a quantity, or of the number that sets the size of its distribution.
std::string pointer_of_size(const Value& config, const std::string& pointer) {
  for (const char* const parameter : {"/median", "/mean", "/maximum"})
    if (value_at(config, pointer + parameter) != nullptr) return pointer + parameter;
  return pointer;
}

bool is_honest(const Value& group) {
  const std::string behavior = type_at(group, "/behavior");
  return behavior.empty() || behavior == "honest";
}

double honest_miners(const Value& group) {
  const Value* const count = group.find("count");
  if (!is_honest(group)) return 0;
  return count != nullptr && count->is_number() ? count->number() : 1;
}

bool lacks_latency(const Value& group) {
  const Value* const latency = group.find("latency");
  return latency == nullptr || latency->is_null();
}

// The config may lack some of them.
std::vector<SliderField> wanted_fields(const Value& config) {
  const Value::Array& groups = config.find("miners")->array();
  const auto pointer_of = [&](auto group) { return fmt::format("/miners/{}", group - groups.begin()); };
  const std::string largest = pointer_of(std::ranges::max_element(groups, {}, honest_miners));
  const std::string attackers = pointer_of(std::ranges::find_if_not(groups, is_honest));
  const std::string exchange = type_at(config, "/exchange");
  const std::string latency = std::ranges::any_of(groups, lacks_latency) ? kLinkLatency : largest + "/latency";
  std::vector<SliderField> fields;
  if (exchange != "all_reduce" && exchange != "gossip")
    fields.push_back(
        {"/network/hub/bandwidth", Dimension::bandwidth, fixed({1e6, 2e6, 5e6, 1e7, 2e7, 5e7, 1e8, 1e9, 1e10})});
  fields.push_back({pointer_of_size(config, latency), Dimension::duration, fixed({0.001, 0.005, 0.025, 0.1, 0.25, 1})});
  fields.push_back({"/task/training/local_epochs", Dimension::none, fixed({1, 2, 5, 10, 20, 50})});
  fields.push_back({"/task/training/learning_rate", Dimension::none, multiples({0.1, 0.2, 0.5, 2, 5, 10})});
  fields.push_back({attackers + "/count", Dimension::none, counts({0.5, 1.5, 2, 3}, {1, 2, 4, 8, 16})});
  if (largest != attackers)
    fields.push_back({largest + "/count", Dimension::none, counts({0.001, 0.01, 0.1, 0.5, 2, 3, 5, 10})});
  fields.push_back(
      {pointer_of_size(config, largest + "/upload"), Dimension::bandwidth, fixed({1e6, 5e6, 2e7, 1e8, 1e9})});
  fields.push_back({"/exchange/aggregators", Dimension::none, counts({0.01, 0.1, 0.5, 2, 4})});
  fields.push_back({"/protocol/deadline", Dimension::duration, multiples({0.25, 0.5, 2, 4})});
  return fields;
}

Value as_written(double size, Dimension dimension) {
  if (dimension != Dimension::none) return config::format_quantity(size, dimension);
  constexpr double kLargestWhole = 1e15;
  const bool is_whole = size == std::floor(size) && size >= 0 && size < kLargestWhole;
  return is_whole ? Value{static_cast<std::uint64_t>(size)} : Value{size};
}

// A resolved config leaves an unwritten latency out. Only a star assumes one; the paths of other networks have their
// own.
std::optional<double> size_in(const Value& resolved, const std::string& pointer) {
  constexpr double kAssumedLatency_s = 0.02;
  const Value* const value = value_at(resolved, pointer);
  if (value == nullptr && pointer == kLinkLatency)
    return type_at(resolved, "/network") == "star" ? kAssumedLatency_s : 0;
  const auto amount = value != nullptr ? amount_of(*value) : std::nullopt;
  return amount ? std::optional{amount->number} : std::nullopt;
}

std::vector<double> sizes_of_slider(const SliderField& field, double now, double before,
                                    const std::function<bool(double)>& is_valid) {
  std::vector<double> sizes = field.sizes(before > 0 ? before : now);
  sizes.push_back(now);
  sizes.push_back(before);
  std::ranges::sort(sizes);
  sizes.erase(std::ranges::unique(sizes).begin(), sizes.end());
  while (sizes.back() != now && !is_valid(sizes.back())) sizes.pop_back();
  while (sizes.front() != now && !is_valid(sizes.front())) sizes.erase(sizes.begin());
  return sizes;
}

}  // namespace

Value sliders_of(const ConfigText& config, const Value& resolved, const Value& unchanged, const std::stop_token& stop) {
  const Value written = config.document();
  Value::Array sliders;
  for (const SliderField& field : wanted_fields(resolved)) {
    const std::optional<double> now = size_in(resolved, field.pointer);
    if (!now) continue;
    const Value* const old_value = unchanged.find(field.pointer);
    const double before = (old_value != nullptr ? amount_of(*old_value) : std::nullopt).value_or(Amount{*now}).number;
    const std::vector<std::string> path = config::pointer_tokens(field.pointer);
    const std::vector<double> sizes = sizes_of_slider(field, *now, before, [&](double size) {
      return !stop.stop_requested() && config.is_valid_with({path, as_written(size, field.dimension)});
    });
    if (sizes.size() < 2) continue;
    Value::Array values;
    for (const double size : sizes) values.push_back(as_written(size, field.dimension));
    const auto index_of = [&](double size) { return std::int64_t{std::ranges::find(sizes, size) - sizes.begin()}; };
    sliders.push_back(
        Value::make_object({{"pointer", field.pointer},
                            {"group", path[0] == "miners" ? text_at(resolved, "/miners/" + path[1] + "/name") : ""},
                            {"values", std::move(values)},
                            {"position", index_of(*now)},
                            {"own", index_of(before)},
                            {"is_written", value_at(written, field.pointer) != nullptr}}));
  }
  return sliders;
}

}  // namespace stakemine::tools::hub
