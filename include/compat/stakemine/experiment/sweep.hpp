// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/study/sweep.hpp.
#pragma once

#include "stakemine/study/sweep.hpp"

#include "study.hpp"
#include "sweep_config.hpp"

namespace stakemine::experiment {

using AxisPoint [[deprecated("use config::AxisPoint")]] = config::AxisPoint;
using SweepAxis [[deprecated("use config::Axis")]] = config::Axis;
using Meter [[deprecated("use study::Meter")]] = study::Meter;
using Sweep [[deprecated("use study::Sweep")]] = study::Sweep;

}  // namespace stakemine::experiment
