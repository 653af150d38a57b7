// SPDX-License-Identifier: Apache-2.0
/// The validators: nodes that rate updates and vote on aggregates. Their numbers follow those of the miners: validator
/// v is actor 1 + miners + v and network node miners + v.
#pragma once

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/consensus/rater.hpp"
#include "stakemine/core/ids.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// How a validator measures the quality of an update.
enum class EvaluationMethod {
  loss_improvement,  ///< decrease of the loss on a random sample of test rows if only this update changes the model
  similarity,        ///< cosine of the angle between the update and the round's aggregate
  /// The number of samples if the update was computed correctly, else 0. The simulator knows whether it was and does
  /// not compute it again.
  recomputation,
};
[[nodiscard]] std::span<const std::pair<std::string_view, EvaluationMethod>> enum_names(EvaluationMethod);

/// What a dishonest validator does when it leads a round.
struct LeaderConduct {
  std::shared_ptr<const adversary::Behavior> forges{};  ///< may be null
  std::vector<std::string> censors{};                   ///< names of groups of miners
};

struct ValidatorGroup {
  std::string name;
  std::uint32_t first = 0, count = 0;
  std::shared_ptr<const consensus::Rater> rater;
  std::string rater_name;
  std::optional<std::uint32_t> favoured;  ///< the group of miners that it favours
  EvaluationMethod evaluation = EvaluationMethod::recomputation;
  double noise = 0;                     ///< standard deviation of the ratings' noise, relative to their mean
  std::uint64_t rows = 0;               ///< number of test rows for loss_improvement
  std::optional<std::uint64_t> sample;  ///< number of updates that each rates in an epoch; absent: all
  double evaluation_s = 0;              ///< time to evaluate one update
  double evaluation_cost = 0;           ///< cost of evaluating one update, in units of money; not booked in the ledger
  std::uint64_t first_member = 0;       ///< index of its first validator in the config's group, if that is divided
  std::optional<LeaderConduct> as_leader{};  ///< absent: it leads and checks honestly
};

/// The columns have one entry per validator. Immutable during a run.
struct ValidatorPopulation {
  std::vector<ValidatorGroup> groups;
  std::vector<std::uint32_t> group;        ///< index into groups
  std::vector<std::uint64_t> stake_units;  ///< in the units of the miners' table

  [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(group.size()); }
  [[nodiscard]] const ValidatorGroup& group_of(std::uint32_t validator) const { return groups[group[validator]]; }
};

}  // namespace stakemine::protocol
