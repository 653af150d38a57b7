// SPDX-License-Identifier: Apache-2.0
/// Chooses among the finalists of a search on seeds that the search has not used. As in F-Race (Birattari et al.
/// 2002), all entrants run under the same seeds, and a paired test drops them.
#pragma once

#include "study/judge/score.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace stakemine::study {

/// Each lap adds so many seeds.
inline constexpr std::uint64_t kSeedsOfLap = 3;

/// Returns the runs under so many seeds. It returns none if one fails, or if they are vetoed.
using SeedRuns = std::function<std::vector<Probe>(std::uint64_t seeds)>;

struct Entrant {
  double price = 1;             ///< the factor that turns its cost into its score
  std::vector<Probe> screened;  ///< under the seeds of the search
  SeedRuns run;
};

/// Returns the place of the winner; nothing if no entrant has a finite score. \param field the search's best first.
[[nodiscard]] std::optional<std::size_t> race(std::span<const Entrant> field, const Scorer& scorer);

}  // namespace stakemine::study
