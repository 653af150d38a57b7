// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/study/scale.hpp.
#pragma once

#include "stakemine/study/scale.hpp"

#include "fits.hpp"
#include "study.hpp"

namespace stakemine::experiment {

using ScaleOptions [[deprecated("use study::ScaleOptions")]] = study::ScaleOptions;
using ScaleMeasure [[deprecated("use study::ScaleMeasure")]] = study::ScaleMeasure;
using ScaleStudy [[deprecated("use study::ScaleStudy")]] = study::ScaleStudy;
using ScalingKind [[deprecated("use study::ScalingKind")]] = study::ScalingKind;
using ScaleFits [[deprecated("use study::ScaleFits")]] = study::ScaleFits;
using study::fit_scale;
using study::kScaleMeasures;
using study::rescale;
using study::scale_measure_names;

}  // namespace stakemine::experiment
