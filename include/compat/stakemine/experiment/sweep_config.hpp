// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/study/sweep_config.hpp.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/study/sweep_config.hpp"

namespace stakemine::experiment {

using Spacing [[deprecated("use config::Spacing")]] = config::Spacing;
using RangeConfig [[deprecated("use config::RangeConfig")]] = config::RangeConfig;
using LinkedConfig [[deprecated("use config::LinkedConfig")]] = config::LinkedConfig;
using AxisConfig [[deprecated("use config::AxisConfig")]] = config::AxisConfig;
using MetricConfig [[deprecated("use study::MetricConfig")]] = study::MetricConfig;
using KeepRuns [[deprecated("use study::KeepRuns")]] = study::KeepRuns;
using SweepConfig [[deprecated("use study::SweepConfig")]] = study::SweepConfig;
using study::is_sweep_file;
using study::read_sweep_config;
using study::write_sweep_config;

}  // namespace stakemine::experiment
