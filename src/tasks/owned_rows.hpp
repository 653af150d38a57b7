// SPDX-License-Identifier: Apache-2.0
/// Places rows with the miners' owners, so that further identities bring no further data.
#pragma once

#include "stakemine/learning/placement.hpp"
#include "stakemine/tasks/task.hpp"

namespace stakemine::tasks {

/// As Placement::place. If miners hold the rows, each owner gets those of one miner, and deals them to its identities.
/// A column that has a value for each identity places the rows directly.
[[nodiscard]] learning::Partition place_with_owners(const learning::Placement& placement, const TaskRequest& request,
                                                    learning::Dataset& data);

}  // namespace stakemine::tasks
