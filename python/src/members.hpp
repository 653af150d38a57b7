// SPDX-License-Identifier: Apache-2.0
/// Makes rules in Python members of their families. `stakemine/_members.py` is the other half.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"

#include "calls.hpp"

namespace stakemine::python {

/// \param rule a Rule of `_rule.py`.
[[nodiscard]] config::Choice<aggregation::Aggregator> choose_aggregation(const Function& rule);

/// Adds add_member and main, and lets the reader of configs find the rules.
void bind_members(pybind11::module_& module);

}  // namespace stakemine::python
