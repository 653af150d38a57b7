// SPDX-License-Identifier: Apache-2.0
/// Says what each condition of a goal costs.
///
/// A design that is better than the answer may meet the goal on the seeds of the search, and still be *rejected*: it
/// has failed on new seeds or on slower hardware, or it has even less slack than one that has. Such a design counts as
/// missing the conditions that failed in those checks.
///
/// The *criteria* of a design are its objective, followed by the figure of each requirement. Its *standing* orders it
/// among the others, and the lower one is better.
#pragma once

#include "study/judge/design_check.hpp"
#include "study/judge/goal.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace stakemine::study {

struct TradeOff {
  /// Whether the chosen design is within 1 % of the limit, or a clearly better one misses only this requirement.
  bool binds = false;
  /// The best designs that meet the goal if the limit is moved by kLimitStep.
  std::optional<std::size_t> looser{}, tighter{};
};

/// \param result has a chosen design that meets the goal. \return [requirements]
[[nodiscard]] std::vector<TradeOff> trade_offs_of(const Goal& goal, const SearchResult& result);

}  // namespace stakemine::study
