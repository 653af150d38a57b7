// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/tasks/synthetic_workload.hpp.
#pragma once

#include "stakemine/tasks/synthetic_workload.hpp"

namespace stakemine::protocol {

using SyntheticShape [[deprecated("use tasks::SyntheticShape")]] = tasks::SyntheticShape;
using SyntheticWorkload [[deprecated("use tasks::SyntheticWorkload")]] = tasks::SyntheticWorkload;

}  // namespace stakemine::protocol
