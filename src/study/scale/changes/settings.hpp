// SPDX-License-Identifier: Apache-2.0
/// Lists the settings among which `scale` decides. Each is a row of one table (settings.cpp), with a list of values
/// that does not depend on the value in the user's config. A value may be a rule, so that chunks, deadlines and
/// aggregators follow the size.
///
/// To add a setting, give it an enumerator (scale_design.hpp), write a function that lists its values, give it a row in
/// the table, and add a case to tests/study/starting_settings_test.py. The words for its fields belong in
/// report/answer/change_names.cpp.
#pragma once

#include "stakemine/study/limits.hpp"

#include "study/runs/scale_record.hpp"
#include "study/scale/changes/change.hpp"
#include "study/scale/changes/scale_design.hpp"

#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace stakemine::study {

/// Says in which line of the answer a value may appear. A design has the last role among those of its values.
enum class DesignRole : std::uint8_t {
  setting,    ///< it keeps the machines, the job and the checks
  hardware,   ///< it adds servers, aggregators or shared links
  trade_off,  ///< it changes the job, or drops a part of it
  levelling,  ///< it brings the weakest machines or links to the level of the typical one
};

/// Says which time of a run without faults and stragglers a time limit is a multiple of.
enum class FittedTo : std::uint8_t {
  nothing,
  round,
  silence,     ///< a sixth of a round
  validators,  ///< the time that those which answer need for the ratings and votes of an epoch
};

/// Groups the values that are alternatives. The advice lists only the best of a group for each DesignRole. A group is a
/// whole setting, or has a name.
using AdviceGroup = std::variant<SettingKey, std::string>;

struct SettingValue {
  std::string name;  ///< is the same at every size
  Change change;     ///< is empty if the config as written has this value
  bool is_default = false;
  DesignRole role = DesignRole::setting;
  /// The value counts as so many changes, each of which must gain kGainPerChange.
  double counted_changes = 1;
  /// A protection helps against faults that may be in none of the runs. So it need not gain anything: a design without
  /// it must be better by its `counted_changes`.
  bool is_protection = false;
  /// *Companions* are values of other settings that are set along with this one, because some settings only gain
  /// together. The value is tried once with each of these lists; the default, one empty list, tries it alone. The last
  /// values of a list are left out if the config is illegal with them.
  std::vector<NamedValues> companions{{}};
  std::vector<std::string_view> relieves{};  ///< the limits that may explain its gain, besides that of its fields
  std::optional<AdviceGroup> group{};        ///< absent: that of its setting
  FittedTo fitted_to = FittedTo::nothing;    ///< its first field is then a time limit, whose target is a multiple
  double min_s_per_miner = 0;  ///< a round with this value takes at least so long for each miner with work
};
using SettingValues = std::vector<SettingValue>;

/// Holds the changes that runs of the largest size have shown to be needed.
struct LimitingFields {
  Change shared_links{};  ///< that limit it
  Change time_limits{};   ///< with longer values, if no update arrives within the written ones
};

/// Describes one size as written.
struct WrittenSize {
  experiment::ExperimentConfig config;
  Probe run;
  Change reliefs;  ///< reliefs_of() the config
  LimitingFields limiting;
  bool has_target = false;
  /// The latency of new aggregators, which follows the study's base config. Absent if this size has the same default.
  std::optional<double> aggregator_latency_s{};
};

/// Shows a setting the design in which it stands: the config as written, with the changes of the rows above it.
class Draft {
 public:
  Draft(const WrittenSize& size, const ScaleDesign& design) : size_(&size), design_(&design) {}
  /// Notes the change of a row, so that the rows below see it.
  void add(const Change& change);

  [[nodiscard]] const WrittenSize& size() const { return *size_; }
  [[nodiscard]] const experiment::ExperimentConfig& written() const { return size_->config; }
  /// Returns the name of the design's value of any setting; empty if that is as written.
  [[nodiscard]] std::string_view chosen(const SettingKey& setting) const;
  /// Returns the value that a row above has given to this field; null if none has.
  [[nodiscard]] const config::Value* changed(std::string_view pointer) const;

  /// Whether the coordinator hands out shards. Otherwise, the miners hold the data.
  [[nodiscard]] bool has_shards() const;
  /// Returns the number of shards in a round.
  [[nodiscard]] double shards() const;
  /// Returns the rules of the queue, if there is one. Only `queue`, `chunk` and `heartbeat` follow the rows above.
  [[nodiscard]] std::optional<protocol::DispatchConfig> queue() const;
  [[nodiscard]] bool has_deadline() const;
  [[nodiscard]] bool has_tree() const;
  [[nodiscard]] bool notices_leave() const;

 private:
  const WrittenSize* size_;
  const ScaleDesign* design_;
  std::vector<config::Override> set_;
};

enum class ValueList : std::uint8_t {
  fixed,    ///< wherever the setting applies, it has all its values
  varying,  ///< some values exist only for some sizes or designs
};

struct SettingRow {
  SettingKey setting;
  /// Returns no values if the setting does not apply.
  std::function<SettingValues(const Draft&)> values;
  ValueList list = ValueList::fixed;
};
/// Returns the table, with further rows for the fields of this config that name a relief which costs nothing.
[[nodiscard]] std::vector<SettingRow> settings_of(const WrittenSize& size);

/// Returns a change that sets these JSON pointers together. A null value, `{}`, removes its key.
/// \param field is static, and only labels the change for the advice. Its relief is config::becomes("", limit,
/// caution): the limit names the bottleneck that the change relieves, and the caution its drawback.
[[nodiscard]] Change set_fields(const config::FieldOptions& field,
                                std::initializer_list<std::pair<std::string_view, config::Value>> values);
/// Returns a change of one field, which is empty if the config as written has that value.
template <class Type>
[[nodiscard]] Change set_field(const config::FieldOptions& field, std::string_view pointer, Type written, Type value) {
  return written == value ? Change{} : set_fields(field, {{pointer, value}});
}
/// Appends the fields of a change that the first one does not set.
[[nodiscard]] Change operator+(Change change, const Change& addition);

}  // namespace stakemine::study
