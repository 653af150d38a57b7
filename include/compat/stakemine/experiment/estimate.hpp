// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/study/estimate.hpp.
#pragma once

#include "stakemine/core/free_memory.hpp"
#include "stakemine/study/estimate.hpp"

#include "task.hpp"

namespace stakemine::experiment {

using CellEstimate [[deprecated("use study::CellEstimate")]] = study::CellEstimate;
using stakemine::usable_memory_bytes;
using study::estimate;

}  // namespace stakemine::experiment
