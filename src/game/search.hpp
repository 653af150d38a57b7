// SPDX-License-Identifier: Apache-2.0
/// Searches for the best strategies in a network, and measures what they gain on seeds that the search has not used.
#pragma once

#include "stakemine/game/report.hpp"

#include "game/measure.hpp"
#include "game/options.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::game {

/// A strategy with fixed parameters, and what it gains.
struct Candidate {
  std::size_t option = 0;
  std::vector<config::AxisPoint> points;  ///< one for each axis of the option
  std::vector<config::Override> changes;  ///< of the member's description
  Deviation deviation;
  std::vector<Pair> pairs;        ///< of the search
  Measured measured;              ///< the certified gain
  bool any_member_gains = false;  ///< whether the strategy is profitable for a random member
  std::vector<StrategyPart> parts{};
  std::vector<config::AxisConfig> axes{};  ///< of the option; empty if it is derived
  bool is_derived = false;                 ///< see Option
  std::uint64_t members_tried = 0;         ///< see GainRow
  std::vector<Deviation> gaining{};
  /// The same deviation beyond the end of a built-in range, if it certainly gains there too, and more. Only the table
  /// shows it: the later parts of a study would take many times as long with hundreds of identities for each member.
  std::optional<GainRow> widened{};
};

enum class SearchGoal {
  table,     ///< the gain of every deviation
  any_gain,  ///< a profitable strategy, if possible the best; the search ends when it has one
};

struct SearchTask {
  const experiment::ExperimentConfig* rules = nullptr;  ///< in which every group has its own strategy
  std::shared_ptr<const Setting> setting;
  std::vector<Option> options;
  double tolerance = 0;
  std::uint64_t most_pairs = 1024;
  /// The members that may deviate, ascending, for the groups in which not all may.
  std::map<std::string, std::vector<std::uint64_t>> eligible{};
  /// Gets the result of the search each time before its gains are measured with more pairs. May be empty.
  std::function<void(const std::vector<Candidate>& best)> found_so_far{};
  SearchGoal goal = SearchGoal::table;
  bool derives_options = true;                 ///< see Option::is_derived
  std::vector<Untried>* impossible = nullptr;  ///< receives the built-in options that are left out; may be null
};

/// Each option is searched for a random member and, if stakes differ, for the largest. If members differ, the best
/// strategy is then tried for each of them. \param tried receives all
/// strategies that were tried. \return for each option the best strategy, and the member that gains more; without
/// options that are impossible. \throws Interrupted, and UserError if an option of the config is impossible.
[[nodiscard]] std::vector<Candidate> find_best_strategies(const SearchTask& task, PairedRuns& runs,
                                                          std::vector<GainRow>& tried);

[[nodiscard]] bool is_profitable(const Candidate& candidate);
[[nodiscard]] bool is_undecided(const Candidate& candidate);

/// Whether the strategy changes what the member does, and not only its number of identities or the like.
[[nodiscard]] bool changes_behavior(const Candidate& candidate);

/// Puts those that gain most first.
void sort_by_gain(std::vector<Candidate>& candidates);

[[nodiscard]] GainRow row_of(const Candidate& candidate);

}  // namespace stakemine::game
