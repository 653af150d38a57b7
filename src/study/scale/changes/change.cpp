// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/change.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/study/limits.hpp"

#include "core/input_transcript.hpp"
#include "input/text/known_units.hpp"
#include "study/judge/time_limits.hpp"
#include "study/scale/changes/relief_finder.hpp"
#include "study/scale/changes/scaled_values.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

// Returns the new value of a switch, a count or a quantity, as `--set` takes it.
config::Value target_value(const FieldChange& changed) {
  if (changed.kind() == ReliefKind::becomes) {
    // A switch is turned off, unless levelling has only lowered its number to a positive target.
    if (changed.target > 0) return config::Value{changed.target};
    return switched_value(changed.field->relief);
  }
  const bool is_count = changed.field->dimension == config::Dimension::none;
  if (is_count) return static_cast<std::uint64_t>(changed.target);
  return quantity_word(changed.target, changed.field->dimension);
}

// Returns the list of `first` without all elements that `fields` remove from it.
config::Override without_elements(const FieldChange& first, std::span<const FieldChange> fields) {
  const config::Value::Array& elements = first.list->array();
  config::Value::Array rest;
  for (std::size_t index = 0; index < elements.size(); ++index) {
    const auto removes_it = [&](const FieldChange& field) {
      return field.list == first.list && field.element == index;
    };
    if (std::ranges::none_of(fields, removes_it)) rest.push_back(elements[index]);
  }
  return {first.path, std::move(rest)};
}

// Says whether the change of a field needs a purchase, or only another design.
AdviceKind kind_of_field(const FieldChange& changed) {
  using enum AdviceKind;
  const std::string& section = changed.path.front();
  switch (changed.kind()) {
    case ReliefKind::becomes: {
      const bool is_property_of_machines = section == "miners" || section == "faults";
      return is_property_of_machines ? purchase : design;
    }
    case ReliefKind::falls: {
      // The times of the protocol are settings. Only a shorter time per message needs a faster coordinator.
      const bool is_setting_of_protocol = section == "protocol" && changed.limit() != name_of(Limit::messages);
      return is_setting_of_protocol ? design : purchase;
    }
    case ReliefKind::rises:  // A size, such as that of a window, is only a setting.
      return changed.field->dimension == config::Dimension::size ? design : purchase;
    case ReliefKind::loses_element:
    case ReliefKind::catches_up:
      return purchase;
    default:
      return design;
  }
}

}  // namespace

AdviceKind advice_kind_of(std::span<const FieldChange> fields) {
  AdviceKind kind = AdviceKind::level;  // the least demanding one
  for (const FieldChange& changed : fields) kind = std::max(kind, kind_of_field(changed));
  return kind;
}

Change within_factor(Change fields, double factor) {
  // Rounds a target as it is printed. A product has a rounding error, which would show in the advice.
  const auto rounded = [](const FieldChange& changed, double value) {
    const config::Dimension dimension = changed.field->dimension;
    const std::string text = config::format_rounded_quantity(value, dimension);
    return config::parse_quantity(text, dimension).value_or(value);
  };
  for (FieldChange& changed : fields) {
    changed.keeps_shape = changed.distribution != nullptr;
    if (changed.current <= 0 || changed.kind() == ReliefKind::becomes) continue;  // No factor applies to these.
    if (kind_of_field(changed) != AdviceKind::purchase) continue;
    const double highest = changed.current * factor;
    const double lowest = changed.current / factor;
    if (changed.target > highest) changed.target = rounded(changed, highest);
    if (changed.target < lowest) changed.target = rounded(changed, lowest);
  }
  return fields;
}

Change of_limit(std::span<const FieldChange> fields, std::string_view limit) {
  Change chosen;
  for (const FieldChange& changed : fields)
    if (changed.limit() == limit) chosen.push_back(changed);
  return chosen;
}

double round_number(int step) {
  constexpr std::array kDigits{"1", "1.25", "1.6", "2", "2.5", "3.2", "4", "5", "6.4", "8"};
  const int index = (step % 10 + 10) % 10;  // from 0 to 9, also for a negative step
  const int exponent = (step - index) / 10;
  // Read the number from its digits, so that it is also written with them.
  const std::string text = fmt::format("{}e{}", kDigits.at(static_cast<std::size_t>(index)), exponent);
  return std::strtod(text.c_str(), nullptr);
}

int step_at_most(double value) {
  // Start above the answer and go down, because round_number(step) is only roughly 10^(step / 10).
  int step = static_cast<int>(std::floor(10 * std::log10(value))) + 2;
  while (round_number(step) > value) --step;
  return step;
}

Change moderated(Change fields, double factor) {
  for (FieldChange& changed : fields) {
    // Skip a number that is not positive or has no unit.
    if (changed.current <= 0 || changed.field->dimension == config::Dimension::none) continue;
    // Divide a falling number by the factor, and round down.
    if (changed.target < changed.current) {
      const double rounded_down = round_number(step_at_most(changed.current / factor));
      changed.target = std::max(changed.target, rounded_down);
      continue;
    }
    // Multiply a rising number by the factor, and round up. A time limit (`shortens`) keeps its target.
    const double wanted = changed.current * factor;
    if (wanted < changed.target && changed.kind() != ReliefKind::shortens) {
      int step = step_at_most(wanted);
      if (round_number(step) < wanted) ++step;
      changed.target = std::min(changed.target, round_number(step));
    }
  }
  return fields;
}

bool is_time_limit(const FieldChange& field) {
  if (field.kind() == ReliefKind::shortens) return true;
  const bool is_duration = field.field->dimension == config::Dimension::duration;
  return is_duration && is_time_limit_field("/" + field.path.back());
}

bool changes_design(const Change& change) {
  const auto is_of_design = [](const FieldChange& field) { return kind_of_field(field) == AdviceKind::design; };
  return std::ranges::any_of(change, is_of_design);
}

bool is_legal(const experiment::ExperimentConfig& config, const Change& change) try {
  const MutedInputNotes muted_notes;  // The user has not written the changed config, and needs no notes on it.
  (void)with_overrides(config, overrides_of(change));
  return true;
} catch (const UserError&) {
  return false;
}

std::vector<config::Override> overrides_of(std::span<const FieldChange> fields) {
  std::vector<config::Override> overrides;
  std::vector<const config::Value*> written_lists;
  for (const FieldChange& changed : fields) {
    if (changed.keeps_shape) {
      const std::vector<config::Override> scaled = scaled_distribution(changed);
      overrides.insert(overrides.end(), scaled.begin(), scaled.end());
    } else if (!changed.set.empty()) {
      overrides.insert(overrides.end(), changed.set.begin(), changed.set.end());
    } else if (changed.list == nullptr) {
      overrides.push_back({changed.path, target_value(changed)});
    } else {
      // Write a list only once, without all the elements that are removed from it.
      const bool is_written = std::ranges::count(written_lists, changed.list.get()) > 0;
      if (is_written) continue;
      written_lists.push_back(changed.list.get());
      overrides.push_back(without_elements(changed, fields));
    }
  }
  return overrides;
}

Change change_of_overrides(const std::vector<config::Override>& set) {
  static const config::FieldOptions kAnyField;
  Change change;
  change.reserve(set.size());
  for (const config::Override& entry : set) change.push_back({.path = entry.path, .field = &kAnyField, .set = {entry}});
  return change;
}

}  // namespace stakemine::study
