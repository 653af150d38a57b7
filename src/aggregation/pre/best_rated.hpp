// SPDX-License-Identifier: Apache-2.0
/// The selection of the step "best_rated". Peers that fetch updates need it before they have any.
#pragma once

#include "stakemine/core/ids.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::aggregation {

/// Returns the indices of the `count` rows whose senders have the largest positive ratings, ascending. Rows without
/// weight are left out. \param ratings by sender, 0 beyond its end. \param tie_seed orders equal ratings.
[[nodiscard]] std::vector<std::size_t> best_rated_rows(std::span<const MinerIndex> senders,
                                                       std::span<const double> weights, std::span<const double> ratings,
                                                       std::size_t count, std::uint64_t tie_seed);

}  // namespace stakemine::aggregation
