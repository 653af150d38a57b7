// SPDX-License-Identifier: Apache-2.0
/// Poisoned training data of attackers, and the test rows that show whether the attack succeeded.
#pragma once

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/learning/dataset.hpp"
#include "stakemine/protocol/population.hpp"

#include "learning/data/row_block.hpp"

#include <cstddef>
#include <map>
#include <memory>
#include <vector>

namespace stakemine::tasks {

/// Applies a behaviour's data poisoning to rows. Not thread-safe.
class Poisoner {
 public:
  /// Returns the rows on which a miner with this behaviour trains: only some of them, or with changed labels, or with a
  /// trigger pattern. Valid until the next call. \param classes number of classes.
  [[nodiscard]] learning::LabelledRows of(const adversary::Behavior& behavior, const learning::LabelledRows& rows,
                                          std::size_t classes);

 private:
  learning::RowBlock block_;
  std::vector<std::uint32_t> labels_;
};

/// The poisoned rows of each behaviour whose miners train on a copy of all data. Usually empty.
using SharedPoison = std::map<const adversary::Behavior*, learning::LabelledRows>;

/// Owns the memory to which the rows refer.
struct PoisonedCopies {
  SharedPoison rows;
  std::vector<std::unique_ptr<Poisoner>> owners;
  std::vector<std::unique_ptr<learning::RowBlock>> blocks;
};
[[nodiscard]] PoisonedCopies poisoned_copies(const protocol::Population& population,
                                             const learning::LabelledRows& train, std::size_t classes);

/// The test rows that the first data-poisoning attack of the population wants to be misclassified, with the labels that
/// it wants. Label changes: the rows whose label the attack changes. Trigger: the rows of all classes but the target,
/// with the pattern on them. Empty if there is no such attack or no such row.
class AttackGoal {
 public:
  AttackGoal(const protocol::Population* population, const learning::LabelledRows& test, std::size_t classes);
  [[nodiscard]] const learning::LabelledRows& rows() const { return rows_; }

 private:
  learning::RowBlock block_;
  learning::LabelledRows rows_{};
};

}  // namespace stakemine::tasks
