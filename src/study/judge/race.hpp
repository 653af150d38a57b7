// SPDX-License-Identifier: Apache-2.0
/// Chooses among the finalists of a search on seeds that the search has not used. As in F-Race (Birattari et al.
/// 2002), all entrants run under the same seeds, and a paired test drops them.
///
/// Every entrant starts, and each lap adds seeds. A race ends when one entrant is left, or after four laps. As long as
/// a random fault has struck none of the leader's runs, nobody is dropped, and the race goes on for up to twelve seeds.
#pragma once

#include "study/judge/score.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace stakemine::study {

/// A lap adds at most so many seeds.
inline constexpr std::uint64_t kSeedsOfLap = 3;

/// Returns the runs under so many seeds. It returns none if one fails.
using SeedRuns = std::function<std::vector<Probe>(std::uint64_t seeds)>;

struct Entrant {
  double required_gain = 1;     ///< multiplies its effective time, as a penalty for its changes and nodes
  std::vector<Probe> screened;  ///< under the seeds of the search
  SeedRuns run;
  /// The seeds of a lap that the budget allows it, at least 1. A lap has the fewest among those who are still racing.
  std::uint64_t seeds_of_lap = kSeedsOfLap;
};

/// Returns the index of the winner; nothing if no entrant has a finite effective time. The earlier entrant wins a tie.
[[nodiscard]] std::optional<std::size_t> race(std::span<const Entrant> field, const Scorer& scorer);

/// False if a random fault of the config has struck none of these runs.
[[nodiscard]] bool has_observed_faults(std::span<const Probe> runs);

/// Whether the rival has lost under every seed of the search, and by more than the favourite's luck there. This runs
/// the favourite's first lap, and none of the rival.
[[nodiscard]] bool has_lost_screening(const Entrant& rival, const Entrant& favourite, const Scorer& scorer);

}  // namespace stakemine::study
