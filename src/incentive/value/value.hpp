// SPDX-License-Identifier: Apache-2.0
/// Measures the value of each of n players in a cooperative game. v(S) is the value of coalition S; the marginal
/// contribution of player i to S (without i) is v(S ∪ i) − v(S).
///
/// Pure functions; thread-safe. They throw UserError naming `weights`, `quota`, `players` or `values`, before large
/// memory is allocated.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::incentive {

/// `shapley`: the mean marginal contribution over all orders of arrival (Shapley 1953). `banzhaf`: the mean over the
/// 2^(n−1) coalitions of the other players, not normalised (Banzhaf 1965). `leave_one_out`: the marginal contribution
/// to all other players together.
enum class ValueMethod { shapley, banzhaf, leave_one_out };
[[nodiscard]] std::span<const std::pair<std::string_view, ValueMethod>> enum_names(ValueMethod);

inline constexpr std::size_t kMostTablePlayers = 24;
inline constexpr std::size_t kMostVoters = 1000;

/// Values of a game with at most kMostTablePlayers players, given the values of all coalitions: values[mask], where bit
/// i of the mask is player i. Values must be finite; values[0] need not be 0. O(n 2^n) time, 2^n numbers of memory.
[[nodiscard]] std::vector<double> table_game_values(std::size_t players, std::span<const double> values,
                                                    ValueMethod method);

/// Values of a vote that is won (v = 1) by coalitions whose weights reach the quota. For each player it counts the
/// coalitions, by weight (and size), that win only with this player. Players are only added to the counts, never
/// removed, so no precision is lost: O(log n) knapsack steps per player (generating functions: Mann and Shapley 1962).
/// Weights are first divided by their greatest common divisor, and a quota above half of the total is replaced by its
/// mirror image. Games with huge weights and at most 24 players are enumerated. So are games whose numbers have more
/// than nine decimals or 53 bits; there the quota has a tolerance of 1e-12, since three times 1/3 is not exactly 1 in
/// floating point.
/// \param weights at most kMostVoters, finite, ≥ 0. \param quota finite, ≥ 0; with 0 every coalition wins and all
/// values are 0. \throws UserError if it would take more than about 10^10 additions or 2^24 numbers.
[[nodiscard]] std::vector<double> weighted_voting_values(std::span<const double> weights, double quota,
                                                         ValueMethod method);

}  // namespace stakemine::incentive
