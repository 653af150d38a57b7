// SPDX-License-Identifier: Apache-2.0
/// Gives each hospital's rows to the miner that has its name.
#pragma once

#include "stakemine/learning/placement.hpp"
#include "stakemine/protocol/population.hpp"

namespace stakemine::tasks {

/// If the partition divides the rows by the values of a column, gives the rows of each value to the miner or group
/// with that name. Case, punctuation and further words may differ, provided that only one name fits. Values without
/// such a name go to the remaining holders in their order, with a note or a warning if these holders have names.
/// Any other partition stays as it is.
void give_rows_by_name(const protocol::Population& miners, learning::Dataset& data, learning::Partition& partition);

}  // namespace stakemine::tasks
