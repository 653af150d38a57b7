// SPDX-License-Identifier: Apache-2.0
/// The changes of a config that may make it faster. They follow from the descriptions of its fields; only the settings
/// (settings.hpp) know fields by name. A field's *relief* (config/relief.hpp) says which change of it may help, and its
/// *limit* names the bottleneck that this change relieves, such as "latency". A *switch* is a field whose relief, of
/// the kind `becomes`, turns an option off.
#pragma once

#include "stakemine/config/reader.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/study/limit_search.hpp"

#include "study/runs/changes.hpp"

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::study {

inline constexpr double kLargestPurchase = 10;  ///< times the written value

/// A change of one field.
struct FieldChange {
  std::vector<std::string> path;
  const config::FieldOptions* field = nullptr;
  double current = 0;     ///< for a number: its value, or the median if it is drawn
  double target = 0;      ///< the value that replaces it
  bool is_drawn = false;  ///< whether the config gives a distribution, and not one number
  /// For an element that is removed: its list and its index.
  std::shared_ptr<const config::Value> list = nullptr;
  std::size_t element = 0;
  std::shared_ptr<const config::Value> distribution = nullptr;  ///< of a drawn number
  bool keeps_shape = false;             ///< whether that distribution is multiplied, and not replaced by the target
  std::vector<config::Override> set{};  ///< if there are any, these values are the change, and belong together
  std::string_view caution{};           ///< a drawback, besides that which its relief names

  [[nodiscard]] config::Relief::Kind kind() const { return field->relief.kind; }
  [[nodiscard]] std::string_view limit() const { return field->relief.limit; }
};
using Change = std::vector<FieldChange>;

/// A field of one element of a list, such as the speed of a group, with the furthest target. For a switch, `current` is
/// its number, or else 1 while it is on.
struct Peer {
  FieldChange change;
  double weight = 1;       ///< the miners of a group; otherwise 1
  double list_weight = 1;  ///< of all elements, also of those that leave the field out; 0 outside a list
};
/// All numbers and switches with a relief, also those that are at their target.
[[nodiscard]] std::vector<Peer> peers_of(const experiment::ExperimentConfig& config);

/// All changes of a config, in the order of its fields, each with the furthest target: 1 ns, or 10^15 bit/s. A time
/// limit keeps its value as the target.
[[nodiscard]] Change reliefs_of(const experiment::ExperimentConfig& config);
/// The speeds of all groups of miners, each with a target of 1,000 times its value.
[[nodiscard]] Change faster_miners(const experiment::ExperimentConfig& config);
/// The numbers of parts that multiply a limit, such as servers, also where the config leaves them out. They are not
/// among the other changes, and their targets equal their values.
[[nodiscard]] Change multipliers_of(const experiment::ExperimentConfig& config);
/// Returns those of the fields that belong to this limit.
[[nodiscard]] Change of_limit(std::span<const FieldChange> fields, std::string_view limit);

/// Returns the most demanding kind of advice among the fields of a change. A change of a number counts as a purchase
/// here; levelling.hpp finds those that only bring one group to the level of the others.
[[nodiscard]] AdviceKind advice_kind_of(std::span<const FieldChange> fields);
/// The same changes, of which each purchase changes its number by at most `factor`, and each
/// distribution keeps its shape.
[[nodiscard]] Change within_factor(Change fields, double factor);
/// The same changes with round targets that change each number by at least `factor`, but go no further than before.
/// A time limit that was made longer stays so, because a shorter one would lose updates.
[[nodiscard]] Change moderated(Change fields, double factor);
/// Ten round numbers for each power of ten: 1 at step 0, 1.25 at step 1, 10 at step 10.
[[nodiscard]] double round_number(int step);
/// The last step whose number is at most `value`, which is positive.
[[nodiscard]] int step_at_most(double value);

/// Whether the field is a deadline or a timeout, by its relief or by its name.
[[nodiscard]] bool is_time_limit(const FieldChange& field);
/// Whether any field is of AdviceKind::design.
[[nodiscard]] bool changes_design(const Change& change);
/// Whether the config is legal with this change.
[[nodiscard]] bool is_legal(const experiment::ExperimentConfig& config, const Change& change);

/// The values for `--set`.
[[nodiscard]] std::vector<config::Override> overrides_of(std::span<const FieldChange> fields);
/// Returns a change with these values, which belongs to no limit.
[[nodiscard]] Change change_of_overrides(const std::vector<config::Override>& set);

}  // namespace stakemine::study
