// SPDX-License-Identifier: Apache-2.0
#include "system/random/random_config.hpp"

#include "stakemine/core/digest.hpp"

#include "system/random/drawing_rules.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include <fmt/format.h>

namespace stakemine::test {
namespace {

// Numbers that a reader of the config can take in.
double rounded(double value) {
  return std::stod(fmt::format("{:.3g}", value));
}

double uniform(Span span, KeyedRandom& random) {
  return span.low + (span.high - span.low) * random.uniform();
}

std::uint64_t whole(Span span, KeyedRandom& random) {
  return static_cast<std::uint64_t>(span.low) + random.below(static_cast<std::uint64_t>(span.high - span.low) + 1);
}

const Json& one_of(const Json& list, KeyedRandom& random) {
  return list.at(random.below(list.size()));
}

// "s" for the pattern "^[-+0-9.eE]+ ?(s|ns|us)$", the first being the base unit.
std::string base_unit(const Json& schema) {
  const std::string pattern = schema.value("pattern", "");
  const std::size_t begin = pattern.rfind('(') + 1;
  return begin == 0 ? "" : pattern.substr(begin, pattern.find_first_of("|)", begin) - begin);
}

// Usual values, cut to those that the schema allows; now and then one of its bounds, where rules often go wrong.
double draw_number(const Json& schema, const std::string& name, const std::string& unit, KeyedRandom& random) {
  constexpr double kInfinity = std::numeric_limits<double>::infinity();
  constexpr double kWide = 1000;
  constexpr double kBoundShare = 0.08;
  const double low = schema.value("minimum", schema.value("exclusiveMinimum", -kInfinity));
  const double high = schema.value("maximum", schema.value("exclusiveMaximum", kInfinity));
  if (random.uniform() < kBoundShare) {
    if (schema.contains("minimum") && low == 0) return low;
    if (schema.contains("maximum") && high <= 1) return high;
  }
  if (const auto range = drawn_range(name)) return rounded(uniform(*range, random));
  double value = 0;
  if (unit.empty() && high - low <= kWide) {
    value = uniform({low, high}, random);
  } else {
    const Span usual = usual_range(unit);
    double position = random.uniform();
    if (name.ends_with(".minimum")) position /= 2;
    if (name.ends_with(".maximum")) position = (1 + position) / 2;
    value = usual.low * std::pow(usual.high / usual.low, position);
    if (low > 0) value = std::max(value, low * 1.01);
  }
  value = rounded(value);
  return value > low && value < high ? value : uniform({std::max(low, 0.0), std::min(high, 1.0)}, random);
}

std::uint64_t draw_whole(const Json& schema, const std::string& name, KeyedRandom& random) {
  if (const auto range = drawn_range(name)) return whole(*range, random);
  constexpr double kMostAboveLeast = 8;
  const double low = schema.value("minimum", 0.0);
  return whole({low, std::min(low + kMostAboveLeast, schema.value("maximum", low + kMostAboveLeast))}, random);
}

bool may_follow_stake(const std::string& name) {
  return std::ranges::any_of(std::array{"speed", "bandwidth", "upload", "download", "capacity"},
                             [&](const std::string& key) { return name == "miner_group." + key; });
}

std::string last_index(const std::string& pointer) {
  const std::string list = pointer.substr(0, pointer.rfind('/'));
  return list.substr(list.rfind('/') + 1);
}

}  // namespace

RandomConfig::RandomConfig(const ConfigSchema& schema, std::uint64_t seed, std::uint64_t case_number,
                           std::uint64_t draft)
    : schema_(schema), seed_(seed), draft_key_(hash_text(fmt::format("{} {}", case_number, draft))) {
  config_ = draw(schema.root(), {});
  match_consensus();
  match_protocol();
  match_data();
  match_privacy();
  match_service();
  place_nodes();
}

KeyedRandom RandomConfig::random_at(const std::string& pointer) const {
  return {seed_, Purpose::test, hash_text(pointer) + redrawn_, draft_key_};
}

Json RandomConfig::draw(const SchemaNode& node, const Place& place) const {
  KeyedRandom random = random_at(place.pointer);
  std::vector<SchemaNode> simple, objects;
  for (const SchemaNode& form : schema_.forms(node))
    (form.schema->contains("properties") ? objects : simple).push_back(form);
  // The schema offers "by_stake" for every quantity, but only the hardware of miners may have it.
  if (!objects.empty() && objects.back().name == "distribution.by_stake") {
    const bool follows = may_follow_stake(node.name) && is_given(objects.back().name, place.pointer + "/by_stake");
    objects.erase(follows ? objects.begin() : objects.end() - 1, follows ? objects.end() - 1 : objects.end());
  }
  // A bare name stands for a member of a family, a number for a distribution.
  const bool has_names = !simple.empty() && simple.front().schema->contains("enum");
  const double object_share = simple.empty() ? 1 : has_names ? 0.9 : 0.35;
  std::string unit = place.unit;
  for (const SchemaNode& form : simple)
    if (form.schema->value("pattern", "").starts_with("^[")) unit = base_unit(*form.schema);
  if (!objects.empty() && random.uniform() < object_share)
    return draw_object(objects[random.below(objects.size())], {place.pointer, unit});
  // A part of a distribution that is no quantity, such as the exponent of a tail.
  const auto is_text = [](const SchemaNode& form) { return form.schema->value("type", "") == "string"; };
  if (std::ranges::none_of(simple, is_text)) unit.clear();

  const SchemaNode& form = simple.front();
  const Json& schema = *form.schema;
  if (schema.contains("enum")) return one_of(schema.at("enum"), random);
  if (schema.contains("const")) return schema.at("const");
  const std::string type = schema.value("type", "");
  if (type == "boolean") return random.below(2) == 1;
  if (type == "integer") return draw_whole(schema, form.name, random);
  if (type == "array") return draw_list(form, place);
  if (type == "string") return draw_text(form, place, random);
  const double value = draw_number(schema, form.name, unit, random);
  constexpr double kShareWithUnit = 0.3;
  if (unit.empty() || random.uniform() >= kShareWithUnit) return value;
  return unit == "%" ? fmt::format("{} %", 100 * value) : fmt::format("{} {}", value, unit);
}

Json RandomConfig::draw_object(const SchemaNode& form, const Place& place) const {
  Json object = Json::object();
  for (const auto& [key, schema] : form.schema->at("properties").items()) {
    if (schema.contains("deprecated")) continue;
    const SchemaNode field = ConfigSchema::field(form, key);
    const std::string pointer = place.pointer + "/" + key;
    if (key == "type" && schema.contains("const")) {
      object[key] = schema.at("const");
    } else if (ConfigSchema::is_required(form, key) || is_given(field.name, pointer)) {
      object[key] = draw(field, {pointer, place.unit});
    }
  }
  return object;
}

bool RandomConfig::is_given(const std::string& name, const std::string& pointer) const {
  return random_at(pointer + " is given").uniform() < presence(name);
}

bool RandomConfig::has_validators() const {
  return is_given("config.validators", "/validators");
}

std::uint64_t RandomConfig::list_length(const std::string& name, const std::string& pointer) const {
  constexpr Span kUsual{1, 3};
  KeyedRandom random = random_at(pointer + " has length");
  return whole(drawn_range(name).value_or(kUsual), random);
}

Json RandomConfig::draw_list(const SchemaNode& form, const Place& place) const {
  Json list = Json::array();
  const std::uint64_t length = list_length(form.name, place.pointer);
  for (std::uint64_t i = 0; i < length; ++i)
    list.push_back(draw(ConfigSchema::element(form), {fmt::format("{}/{}", place.pointer, i), place.unit}));
  return list;
}

std::string RandomConfig::draw_text(const SchemaNode& form, const Place& place, KeyedRandom& random) const {
  const auto named = [&](const char* kind, const char* list) {
    const std::uint64_t length = list_length(fmt::format("config.{}", kind), list);
    return fmt::format("{}{}", kind, random.below(length));
  };
  const TextRule rule = text_rule(form.name);
  switch (rule.kind) {
    case TextKind::own_name:
      return rule.text + last_index(place.pointer);
    case TextKind::miner_group:
      return named("miners", "/miners");
    case TextKind::group:
      return has_validators() && random.below(3) == 0 ? named("validators", "/validators") : named("miners", "/miners");
    case TextKind::place:
      return fmt::format("place{}", random.below(3));
    case TextKind::column_of_nodes:
      return place.unit == "flop/s"  ? "speed"
             : place.unit == "s"     ? "latency"
             : place.unit == "bit/s" ? "bandwidth"
                                     : "stake";
    case TextKind::fixed:
      return rule.text;
    case TextKind::word:
      break;
  }
  return fmt::format("word{}", random.below(3));
}

RandomConfig::Spot RandomConfig::find(const Json::json_pointer& pointer) {
  std::vector<std::string> keys;
  for (Json::json_pointer at = pointer; !at.empty(); at.pop_back()) keys.insert(keys.begin(), at.back());
  SchemaNode node = schema_.root();
  Json* value = &config_;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const std::string& key = keys[i];
    const bool is_last = i + 1 == keys.size();
    if (value->is_array()) {
      for (const SchemaNode& form : schema_.forms(node))
        if (form.schema->contains("items")) node = ConfigSchema::element(form);
      if (std::stoul(key) >= value->size()) return {};
      if (is_last) return {value, node, Necessity::optional};
      value = &value->at(std::stoul(key));
      continue;
    }
    const SchemaNode form = schema_.object_form(node, *value);
    if (form.schema == nullptr) return {};
    if (value->is_string()) *value = {{"type", *value}};
    node = ConfigSchema::field(form, key);
    if (node.schema == nullptr) return {};
    if (is_last) return {value, node, ConfigSchema::is_required(form, key) ? Necessity::required : Necessity::optional};
    if (!value->contains(key)) (*value)[key] = Json::object();
    value = &value->at(key);
  }
  return {};
}

bool RandomConfig::repair_at(const Json::json_pointer& pointer) {
  ++redrawn_;
  const Spot spot = find(pointer);
  if (spot.around == nullptr) return false;
  if (spot.around->is_array()) {
    spot.around->erase(std::stoul(pointer.back()));
  } else if (spot.around->contains(pointer.back()) && spot.necessity == Necessity::optional) {
    spot.around->erase(pointer.back());
  } else {
    (*spot.around)[pointer.back()] = draw(spot.node, {pointer.to_string(), ""});
  }
  return true;
}

bool RandomConfig::repair(const std::vector<std::string>& refusal) {
  bool has_changed = false;
  for (const std::string& line : refusal) {
    const std::size_t begin = line.find(": /");
    if (begin == std::string::npos) continue;
    const std::string text = line.substr(begin + 2, line.find(": ", begin + 2) - begin - 2);
    Json::json_pointer pointer{text};
    if (pointer.back() == "type") pointer.pop_back();
    // What is refused again and again is wrong further up.
    for (int times = refusals_[text]++ / 2; times > 0 && !pointer.empty(); --times) pointer.pop_back();
    if (pointer.empty()) return false;
    has_changed = repair_at(pointer) || has_changed;
  }
  return has_changed;
}

}  // namespace stakemine::test
