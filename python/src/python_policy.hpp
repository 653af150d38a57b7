// SPDX-License-Identifier: Apache-2.0
/// A Python function or object as the scheduling policy of a run.
#pragma once

#include "stakemine/stake/allocation_policy.hpp"

#include "calls.hpp"

namespace stakemine::python {

/// Needs the interpreter's lock. It sizes chunks if the object has a method `chunk`.
[[nodiscard]] config::Choice<stake::AllocationPolicy> choose_policy(const Function& function);

}  // namespace stakemine::python
