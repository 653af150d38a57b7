// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/tasks/row_times_stake_workload.hpp.
#pragma once

#include "stakemine/tasks/row_times_stake_workload.hpp"

namespace stakemine::protocol {

using RowTimesStakeWorkload [[deprecated("use tasks::RowTimesStakeWorkload")]] = tasks::RowTimesStakeWorkload;

}  // namespace stakemine::protocol
