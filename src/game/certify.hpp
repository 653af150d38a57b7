// SPDX-License-Identifier: Apache-2.0
/// Measures what the strategies that a search has chosen gain, on seeds that it has not used, and for which members.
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
