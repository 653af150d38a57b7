// SPDX-License-Identifier: Apache-2.0
/// Chooses the members of a group that deviate.
///
/// In the printed names, "member 9" has the index 9 in its group, counted from 0, and "rank 3 by stake" has the third
/// largest stake.
#pragma once

#include "stakemine/core/random.hpp"

#include "game/paired_runs.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::game {

/// In a group of up to so many members that differ, each is tried. A larger one is divided into strata.
inline constexpr std::uint64_t kMaxSingleMembers = 64;

[[nodiscard]] std::uint64_t owners_of(const experiment::ExperimentConfig& config, std::string_view group);
/// The number of identities of each member that deviates.
[[nodiscard]] std::uint64_t identities_of(const Deviation& deviation);
[[nodiscard]] bool stakes_differ(const experiment::ExperimentConfig& config, std::string_view group);

/// Returns the same deviation for each member or stratum of its group; nothing if the members are alike. Members keep
/// their numbers if the config lists their differences. If these are drawn anew for each seed, they are ranked.
[[nodiscard]] std::vector<Deviation> for_each_member(const experiment::ExperimentConfig& config,
                                                     const Deviation& deviation);

/// Returns the same deviation for the smallest miner of its group, or for the smallest stratum; nothing for validators
/// and for equal stakes.
[[nodiscard]] std::optional<Deviation> for_smallest_miner(const experiment::ExperimentConfig& config,
                                                          const Deviation& deviation);

/// Returns the members at both ends of each property that differs within a group, such as speed or bandwidth, and the
/// smallest miner. Only the fields that choose the members are set. A property counts as drawn if the two seeds give
/// different values.
[[nodiscard]] std::vector<Deviation> extreme_members(const experiment::ExperimentConfig& config,
                                                     const std::string& group, std::uint64_t seed,
                                                     std::uint64_t other_seed);

/// The same for a member of each region or place of a graph, if the group is in several. Of many, it takes those in
/// which honest members earn least and most. \param config has places. \param profits [owners]
[[nodiscard]] std::vector<Deviation> members_by_region(const experiment::ExperimentConfig& config,
                                                       const std::string& group, std::span<const double> profits);

/// [owners] the property by which a deviation chooses its members, under this seed; empty if it has none.
[[nodiscard]] std::vector<double> property_of_owners(const Deviation& deviation, std::uint64_t seed);

/// "random", "largest", "member 9", "members in asia", "rank 3 by stake" or "ranks 9 to 16 by cost".
[[nodiscard]] std::string member_name(const Deviation& deviation);

/// The owners of a group in the run without a deviation.
struct OwnerFigures {
  std::span<const double> stake, pay, profit;
  std::span<const double> property{};  ///< see property_of_owners()
};

struct ChosenMembers {
  std::vector<std::uint64_t> members;  ///< ascending
  double weight = 1;                   ///< see Pair
};

/// \param taken members that already deviate in this run.
[[nodiscard]] ChosenMembers choose_members(const Deviation& deviation, std::uint64_t count, const OwnerFigures& owners,
                                           KeyedRandom random, const std::set<std::uint64_t>& taken);

[[nodiscard]] double sum_of(std::span<const double> column, std::span<const std::uint64_t> members);

}  // namespace stakemine::game
