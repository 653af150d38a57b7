// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/tasks/learning_workload.hpp.
#pragma once

#include "stakemine/tasks/learning_workload.hpp"

#include "poisoned_rows.hpp"

namespace stakemine::protocol {

using LearningWorkload [[deprecated("use tasks::LearningWorkload")]] = tasks::LearningWorkload;

}  // namespace stakemine::protocol
