// SPDX-License-Identifier: Apache-2.0
/// Combines the settings of one size into designs. It simulates nothing.
#pragma once

#include "study/scale/changes/settings.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::study {

/// Holds what a design makes of the config as written.
struct AppliedDesign {
  struct Entry {
    SettingKey setting;
    SettingValue value;
  };
  std::vector<Entry> entries{};  ///< the design's values that apply, in the order of the table
  Change change{};               ///< its fitted time limits are still multiples of a round
  std::string text{};            ///< is equal for designs that give equal configs
  DesignRole role = DesignRole::setting;
  bool has_queue = false;
  bool has_heartbeats = false;
  bool has_tree = false;
  double needed_budget = 0;  ///< of a study that can afford to simulate it
};

/// Holds a design that differs from another one in one main value, and in its *companions*: the values of other
/// settings that are set along with it.
struct Neighbour {
  ScaleDesign design;
  NamedValues step;            ///< the values that differ, the main one first
  AdviceGroup group;           ///< of the main value
  double min_s_per_miner = 0;  ///< of the main value
};

class SettingMenu {
 public:
  explicit SettingMenu(WrittenSize size) : size_(std::move(size)), rows_(settings_of(size_)) {}
  SettingMenu(const SettingMenu&) = delete;
  SettingMenu& operator=(const SettingMenu&) = delete;

  /// Returns what the design makes of the config, from a cache.
  /// Asserts that each value is in the list of its setting, wherever that applies and has a ValueList::fixed.
  [[nodiscard]] const AppliedDesign& apply(const ScaleDesign& design);
  [[nodiscard]] bool is_legal(const ScaleDesign& design);
  /// Sets these values, but leaves out the last ones until the config is legal. Returns nothing if not even the first
  /// value is legal.
  [[nodiscard]] std::optional<ScaleDesign> with(const ScaleDesign& design, NamedValues values);
  /// Lists the legal designs that have another value of one setting. Each resulting config appears once.
  [[nodiscard]] std::vector<Neighbour> neighbours(const ScaleDesign& design);

  /// Sets all settings to their defaults, as far as that is legal and keeps the job.
  [[nodiscard]] ScaleDesign with_defaults(const ScaleDesign& design);
  /// Returns the last value that adds hardware in the list of each setting: the most servers, all shared links, and a
  /// large tree.
  [[nodiscard]] NamedValues most_hardware(const ScaleDesign& design) const;

  /// Returns the gain that a design must bring to be worth its nodes, and the settings in which it differs from the
  /// start of the climb.
  [[nodiscard]] double required_gain(const ScaleDesign& design, const ScaleDesign& start);

 private:
  /// Returns all values of all settings, as they are in this design.
  [[nodiscard]] std::vector<AppliedDesign::Entry> all_values(const ScaleDesign& design) const;

  WrittenSize size_;
  std::vector<SettingRow> rows_;  // They refer to `size_`.
  std::map<ScaleDesign, AppliedDesign> applied_;
  std::map<std::string, bool> is_legal_;  // by AppliedDesign::text
};

}  // namespace stakemine::study
