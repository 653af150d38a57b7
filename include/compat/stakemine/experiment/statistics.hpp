// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/statistics/statistics.hpp.
#pragma once

#include "stakemine/statistics/statistics.hpp"

namespace stakemine::experiment {

using Interval [[deprecated("use statistics::Interval")]] = statistics::Interval;
using BootstrapKey [[deprecated("use statistics::BootstrapKey")]] = statistics::BootstrapKey;
using statistics::bootstrap_interval;
using statistics::kConfidence;
using statistics::mean;
using statistics::median;
using statistics::standard_deviation;
using statistics::student_interval;
using statistics::student_quantile;

}  // namespace stakemine::experiment
