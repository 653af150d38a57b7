// SPDX-License-Identifier: Apache-2.0
/// Gives each hospital's rows to the miner that has its name.
#pragma once

#include "stakemine/learning/placement.hpp"
#include "stakemine/protocol/population.hpp"

namespace stakemine::tasks {

/// Changes a partition by the values of a column, so that a value goes to the miner or the group with that name. Case,
/// punctuation and further words may differ, if only one name fits. The other values go to the other holders in their
/// order, with a note or a warning if these have names. Any other partition stays as it is.
void give_rows_by_name(const protocol::Population& miners, learning::Dataset& data, learning::Partition& partition);

}  // namespace stakemine::tasks
