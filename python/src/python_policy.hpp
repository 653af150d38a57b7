// SPDX-License-Identifier: Apache-2.0
/// A Python function or object as the scheduling policy of a run.
#pragma once

#include "stakemine/stake/allocation_policy.hpp"

#include "calls.hpp"

namespace stakemine::python {

/// The row for this function, object or class, as yet without its texts and options.
[[nodiscard]] config::Member<stake::AllocationPolicy> policy_row(pybind11::handle code);

}  // namespace stakemine::python
