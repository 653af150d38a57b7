// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/setting_menu.hpp"

#include "stakemine/core/assert.hpp"

#include "study/judge/score.hpp"
#include "study/scale/changes/setting_values.hpp"

#include <algorithm>
#include <cmath>
#include <set>

namespace stakemine::study {
namespace {

ScaleDesign with_values(ScaleDesign design, const NamedValues& values) {
  for (const auto& [setting, value] : values) design.values[setting] = value;
  return design;
}

// Whether the design has this value. If it does not name the setting, it has the written value, whose change is empty.
bool has_value(const ScaleDesign& design, const AppliedDesign::Entry& entry) {
  const auto chosen = design.values.find(entry.setting);
  if (chosen == design.values.end()) return entry.value.change.empty();
  return chosen->second == entry.value.name;
}

// Returns the value that the design has chosen in this row; nothing if it has chosen none, or if that does not apply.
std::optional<SettingValue> chosen_value(const SettingRow& row, const Draft& draft) {
  const std::string_view name = draft.chosen(row.setting);
  if (name.empty()) return std::nullopt;
  SettingValues values = row.values(draft);
  const auto value = std::ranges::find(values, name, &SettingValue::name);
  if (value != values.end()) return std::move(*value);
  const bool may_lack_value = values.empty() || row.list == ValueList::varying;
  STAKEMINE_ASSERT(may_lack_value, "a design names a value that its setting has");
  return std::nullopt;
}

}  // namespace

const AppliedDesign& SettingMenu::apply(const ScaleDesign& design) {
  const auto [cached, is_new] = applied_.try_emplace(design);
  AppliedDesign& applied = cached->second;
  if (!is_new) return applied;

  // Add up the chosen values, row by row.
  Draft draft{size_, design};
  for (const SettingRow& row : rows_) {
    std::optional<SettingValue> value = chosen_value(row, draft);
    if (!value) continue;
    draft.add(value->change);
    applied.change = std::move(applied.change) + value->change;
    if (!value->change.empty()) applied.role = std::max(applied.role, value->role);
    applied.entries.push_back({row.setting, std::move(*value)});
  }
  applied.text = text_of_changes(overrides_of(applied.change));
  applied.has_queue = draft.queue().has_value();
  applied.has_heartbeats = applied.has_queue && draft.queue()->heartbeat;
  applied.has_tree = draft.has_tree();
  if (!applied.change.empty()) applied.needed_budget = needed_budget(draft);
  return applied;
}

bool SettingMenu::is_legal(const ScaleDesign& design) {
  const AppliedDesign& applied = apply(design);
  const auto [cached, is_new] = is_legal_.try_emplace(applied.text);
  if (is_new) cached->second = study::is_legal(size_.config, applied.change);
  return cached->second;
}

std::optional<ScaleDesign> SettingMenu::with(const ScaleDesign& design, NamedValues values) {
  while (!values.empty()) {
    ScaleDesign changed = with_values(design, values);
    if (is_legal(changed)) return changed;
    values.pop_back();
  }
  return std::nullopt;
}

std::vector<AppliedDesign::Entry> SettingMenu::all_values(const ScaleDesign& design) const {
  std::vector<AppliedDesign::Entry> entries;
  Draft draft{size_, design};
  for (const SettingRow& row : rows_) {
    for (SettingValue& value : row.values(draft)) {
      if (value.name == draft.chosen(row.setting)) draft.add(value.change);  // The rows below must see it.
      entries.push_back({row.setting, std::move(value)});
    }
  }
  return entries;
}

std::vector<Neighbour> SettingMenu::neighbours(const ScaleDesign& design) {
  std::vector<Neighbour> found;
  std::set<std::string> known_configs{apply(design).text};
  for (const AppliedDesign::Entry& entry : all_values(design)) {
    if (has_value(design, entry)) continue;
    const auto& [setting, value] = entry;
    // Try the value with each of its alternative lists of companions. A value without companions has one empty list.
    for (const NamedValues& companions : value.companions) {
      NamedValues step{{setting, value.name}};
      step.insert(step.end(), companions.begin(), companions.end());
      const std::optional<ScaleDesign> changed = with(design, step);
      if (!changed) continue;  // The value is illegal here.
      const bool is_new = known_configs.insert(apply(*changed).text).second;
      if (!is_new) continue;
      found.push_back({.design = *changed,
                       .step = step,
                       .group = value.group.value_or(setting),
                       .min_s_per_miner = value.min_s_per_miner});
    }
  }
  return found;
}

// Set all defaults at once, because some are only legal together, such as the hub and no sums.
ScaleDesign SettingMenu::with_defaults(const ScaleDesign& design) {
  NamedValues defaults;
  for (const auto& [setting, value] : all_values(design)) {
    const bool keeps_job_and_machines = value.role == DesignRole::setting;
    const bool changes_written_value = !design.values.contains(setting) && !value.change.empty();
    if (value.is_default && keeps_job_and_machines && changes_written_value) defaults.push_back({setting, value.name});
  }
  return with(design, defaults).value_or(design);
}

NamedValues SettingMenu::most_hardware(const ScaleDesign& design) const {
  NamedValues most;
  for (const auto& [setting, value] : all_values(design)) {
    if (value.role != DesignRole::hardware || value.change.empty()) continue;
    const bool has_earlier_value = !most.empty() && most.back().setting == setting;
    if (has_earlier_value) most.pop_back();
    most.push_back({setting, value.name});
  }
  return most;
}

double SettingMenu::required_gain(const ScaleDesign& design, const ScaleDesign& start) {
  // Count the changes, each of which must gain kGainPerChange. Ten times the nodes count as one change.
  double changes = std::log10(static_cast<double>(design.nodes));
  for (const AppliedDesign::Entry& entry : apply(design).entries) {
    const SettingValue& value = entry.value;
    if (value.is_protection) {
      // A protection against rare faults lowers the required gain. It does so even if the start has it too.
      const bool is_added_to_written = !value.change.empty();
      if (is_added_to_written) changes -= value.counted_changes;
    } else if (!has_value(start, entry)) {
      changes += value.counted_changes;
    }
  }
  return std::pow(kGainPerChange, changes);
}

}  // namespace stakemine::study
