// SPDX-License-Identifier: Apache-2.0
/// A user's own work in Python. `stakemine/_shard_work.py` is the other half.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include "calls.hpp"

namespace stakemine::python {

/// \param task is "own". \param work a WorkCode.
void put_work(config::Choice<tasks::Task>& task, const Function& work);
/// The final state; None for other tasks.
[[nodiscard]] pybind11::object state_of_work(const experiment::RunResult& result);

}  // namespace stakemine::python
