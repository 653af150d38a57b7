// SPDX-License-Identifier: Apache-2.0
/// The table of features that do not run together. A new feature is a row of features.hpp, and a new conflict is a row
/// of conflicts.cpp. The errors and the table in docs/reference/limits.md follow from them
/// (tests/experiment/feature_pairs_test.cpp).
///
/// Give a new feature an example in `tests/experiment/feature_examples.hpp`; `feature_pairs_test` then runs it with
/// every other feature. With `STAKEMINE_WRITE_PAIRS=1`, that test also prints the table of conflicts for the page on
/// limits.
#pragma once

#include "stakemine/config/reader.hpp"
#include "stakemine/experiment/config.hpp"

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

/// What decides whether a config has a feature.
struct FeatureFacts {
  const ExperimentConfig& config;
  const tasks::Task& task;
  std::size_t item = 0;  ///< the index for "{}" in the feature's pointer
};

struct Feature {
  std::string_view name;
  std::string_view pointer;  ///< where it is refused; "{}" stands for each index of a list
  bool (*is_on)(const FeatureFacts&);
  std::string_view remedy = "remove it";
  std::size_t (*items)(const ExperimentConfig&) = nullptr;  ///< the length of that list
};

/// When a conflict is looked for. All steps but `model` are reported together. After a conflict of `reading`,
/// `privacy` or `tree`, the checks outside this table are left out: they would suggest what is illegal there.
enum class ConflictStep {
  reading,
  privacy,
  allocation,
  tree,
  sections,
  model,  ///< before the task is built; Python has then put in its model
};

enum class ConflictKind {
  not_simulated,  ///< a real network could have both features, but the simulator has no model of that
  contradicts,    ///< no network can have both
};

/// Each of `refused` is an error in a config that has `with`.
struct Conflict {
  ConflictStep step;
  std::vector<const Feature*> refused;
  const Feature* with;
  ConflictKind kind = ConflictKind::not_simulated;
  std::string_view why{};
  std::string_view remedy{};   ///< replaces that of the refused feature
  std::string_view pointer{};  ///< the same
};

[[nodiscard]] std::span<const Conflict> conflicts();

/// Reports the conflicts of all steps but `model`. \return whether the checks outside this table may follow.
[[nodiscard]] bool check_all_conflicts(const ExperimentConfig& config, config::Reader& reader);
/// Reports the conflicts of one step, in one line for each field.
void check_conflicts(ConflictStep step, const ExperimentConfig& config, config::Reader& reader);
/// \throws UserError with them.
void check_conflicts(ConflictStep step, const ExperimentConfig& config);

}  // namespace stakemine::experiment
