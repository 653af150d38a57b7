// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/setting_menu.hpp"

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

bool has_value(const ScaleDesign& design, const AppliedDesign::Entry& entry) {
  const auto own = design.values.find(entry.setting);
  return own != design.values.end() ? own->second == entry.value.name : entry.value.change.empty();
}

}  // namespace

const AppliedDesign& SettingMenu::apply(const ScaleDesign& design) {
  const auto [place, is_new] = applied_.try_emplace(design);
  AppliedDesign& applied = place->second;
  if (!is_new) return applied;
  Draft draft{size_, design};
  for (const Setting& setting : settings_) {
    if (draft.chosen(setting.name).empty()) continue;
    SettingValues values = setting.values(draft);
    const auto value = std::ranges::find(values, draft.chosen(setting.name), &SettingValue::name);
    if (value == values.end()) continue;
    draft.add(value->change);
    applied.change = std::move(applied.change) + value->change;
    if (!value->change.empty()) applied.role = std::max(applied.role, value->role);
    applied.entries.push_back({setting.name, std::move(*value)});
  }
  applied.text = text_of_changes(overrides_of(applied.change));
  applied.has_queue = draft.queue().has_value();
  applied.has_heartbeats = applied.has_queue && draft.queue()->heartbeat;
  applied.needed_budget = applied.change.empty() ? 0 : needed_budget(draft);
  return applied;
}

bool SettingMenu::is_legal(const ScaleDesign& design) {
  const AppliedDesign& applied = apply(design);
  const auto [place, is_new] = is_legal_.try_emplace(applied.text);
  if (is_new) place->second = study::is_legal(size_.config, applied.change);
  return place->second;
}

std::optional<ScaleDesign> SettingMenu::with(const ScaleDesign& design, NamedValues values) {
  for (; !values.empty(); values.pop_back())
    if (ScaleDesign changed = with_values(design, values); is_legal(changed)) return changed;
  return std::nullopt;
}

std::vector<AppliedDesign::Entry> SettingMenu::all_values(const ScaleDesign& design) const {
  std::vector<AppliedDesign::Entry> entries;
  Draft draft{size_, design};
  for (const Setting& setting : settings_)
    for (SettingValue& value : setting.values(draft)) {
      if (value.name == draft.chosen(setting.name)) draft.add(value.change);
      entries.push_back({setting.name, std::move(value)});
    }
  return entries;
}

std::vector<Neighbour> SettingMenu::neighbours(const ScaleDesign& design) {
  std::vector<Neighbour> found;
  std::set<std::string> known{apply(design).text};
  for (const AppliedDesign::Entry& entry : all_values(design)) {
    if (has_value(design, entry)) continue;
    const auto& [setting, value] = entry;
    for (NamedValues step : value.companions) {
      step.insert(step.begin(), {setting, value.name});
      if (const std::optional<ScaleDesign> other = with(design, step); other && known.insert(apply(*other).text).second)
        found.push_back({*other, step, value.group.empty() ? setting : value.group, value.least_s_of_miner});
    }
  }
  return found;
}

// Some defaults are only legal together, such as the hub and no sums.
ScaleDesign SettingMenu::with_defaults(const ScaleDesign& design) {
  NamedValues defaults;
  for (const auto& [setting, value] : all_values(design))
    if (value.is_default && value.role == DesignRole::setting && !value.change.empty() &&
        !design.values.contains(setting))
      defaults.push_back({setting, value.name});
  return with(design, defaults).value_or(design);
}

NamedValues SettingMenu::most_hardware(const ScaleDesign& design) const {
  NamedValues most;
  for (const auto& [setting, value] : all_values(design)) {
    if (value.role != DesignRole::hardware || value.change.empty()) continue;
    if (!most.empty() && most.back().setting == setting) most.pop_back();
    most.push_back({setting, value.name});
  }
  return most;
}

double SettingMenu::price(const ScaleDesign& design, const ScaleDesign& start) {
  double steps = std::log10(static_cast<double>(design.nodes));
  for (const AppliedDesign::Entry& entry : apply(design).entries) {
    const bool is_protection = entry.value.steps < 0;  // It is welcome from every start.
    if (is_protection ? !entry.value.change.empty() : !has_value(start, entry)) steps += entry.value.steps;
  }
  return std::pow(kPriceOfStep, steps);
}

}  // namespace stakemine::study
