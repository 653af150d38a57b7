// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/tasks/task.hpp.
#pragma once

#include "stakemine/tasks/task.hpp"

namespace stakemine::experiment {

using TaskRequest [[deprecated("use tasks::TaskRequest")]] = tasks::TaskRequest;
using MemoryNeed [[deprecated("use tasks::MemoryNeed")]] = tasks::MemoryNeed;
using TaskNeeds [[deprecated("use tasks::TaskNeeds")]] = tasks::TaskNeeds;
using Task [[deprecated("use tasks::Task")]] = tasks::Task;
using LearningTask [[deprecated("use tasks::LearningTask")]] = tasks::LearningTask;
using SyntheticTask [[deprecated("use tasks::SyntheticTask")]] = tasks::SyntheticTask;
using RowTimesStakeTask [[deprecated("use tasks::RowTimesStakeTask")]] = tasks::RowTimesStakeTask;

}  // namespace stakemine::experiment
