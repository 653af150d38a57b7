// SPDX-License-Identifier: Apache-2.0
/// Measures what the strategies that a search has chosen gain, on seeds that it has not used, and for which members.
///
/// This is the end of the search for a deviation (search.hpp), which has these steps:
///
/// 1. The search tries five values for each numeric option of a strategy, for a random member and the largest. It
///    measures each candidate in 4 pairs of runs, and the best quarter in 16.
/// 2. It refines the best candidate twice, unless the deviation clearly loses.
/// 3. It tries the best behaviour with 2, 8 and 32 identities. While nothing gains, the smallest and the largest miner
///    try every behaviour with 4 and 32, and the ways to save work also with 256.
/// 4. The extreme members (`src/game/members.hpp`) get their own search for leaving and for each way to save work.
/// 5. If the end of a built-in range does best, the range grows (`src/game/range_ends.hpp`). If the strategy gains
///    within its range already, only the table of deviations shows the wider value.
/// 6. The best candidate is certified under new seeds, in 16, 64, 256 and 1,024 pairs, until it has a verdict and a
///    narrow interval (`src/game/measure.cpp`).
/// 7. If members differ, each tries that candidate, unless a random member of more than 16 gains already.
#pragma once

#include "game/search.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::game {

/// Numbers of pairs in the two steps of a search.
inline constexpr std::uint64_t kFirstPairs = 4, kSecondPairs = 16;

/// Runs candidates under the search's seeds until each has `pairs` pairs, and estimates their gains. One whose gain is
/// the same in all pairs so far gets no more.
void extend(PairedRuns& runs, std::span<Candidate* const> candidates, std::uint64_t pairs, double tolerance);

/// The estimate of the search; −∞ if there is none.
[[nodiscard]] double gain_of(const Candidate& candidate);
/// Whether the search has found a loss that is too large to be chance.
[[nodiscard]] bool clearly_loses(const Candidate& candidate);
/// Lists a candidate with the gain that the search has measured. Such a row never says that it is profitable.
void log_search(const Candidate& candidate, std::vector<GainRow>& tried);

/// \param best the best candidate for each option and kind of member. \return as find_best_strategies(); a candidate
/// whose gain cannot be measured has Measured::failure.
[[nodiscard]] std::vector<Candidate> certify(const SearchTask& task, std::vector<Candidate> best, PairedRuns& runs,
                                             std::vector<GainRow>& tried);

}  // namespace stakemine::game
