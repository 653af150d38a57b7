// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/statistics/fits.hpp.
#pragma once

#include "stakemine/statistics/fits.hpp"

#include "statistics.hpp"

namespace stakemine::experiment {

using ScalingPoint [[deprecated("use statistics::ScalingPoint")]] = statistics::ScalingPoint;
using Estimate [[deprecated("use statistics::Estimate")]] = statistics::Estimate;
using UniversalScalability [[deprecated("use statistics::UniversalScalability")]] = statistics::UniversalScalability;
using AmdahlLaw [[deprecated("use statistics::AmdahlLaw")]] = statistics::AmdahlLaw;
using PowerLaw [[deprecated("use statistics::PowerLaw")]] = statistics::PowerLaw;
using statistics::fit_amdahl;
using statistics::fit_power_law;
using statistics::fit_universal_scalability;
using statistics::Fitted;
using statistics::kLargestRelativeError;

}  // namespace stakemine::experiment
