// SPDX-License-Identifier: Apache-2.0
/// Ranks repeat each other's decisions, so they must compute the same bits from the same input.
#pragma once

#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/ranks.hpp"

#include <vector>

namespace stakemine::report {

/// Collective. \param hashes those of this rank's input. \throws UserError if a rank has another input, program,
/// processor or C library.
void check_same_ranks(Ranks& ranks, std::vector<NamedHash> hashes);

}  // namespace stakemine::report
