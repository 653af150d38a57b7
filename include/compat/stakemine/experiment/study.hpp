// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/study/study.hpp.
#pragma once

#include "stakemine/study/study.hpp"

#include "estimate.hpp"

namespace stakemine::experiment {

using Trial [[deprecated("use study::Trial")]] = study::Trial;
using TrialCost [[deprecated("use study::TrialCost")]] = study::TrialCost;
using TrialRecord [[deprecated("use study::TrialRecord")]] = study::TrialRecord;
using Study [[deprecated("use study::Study")]] = study::Study;
using TrialObserver [[deprecated("use study::TrialObserver")]] = study::TrialObserver;
using StudyOptions [[deprecated("use study::StudyOptions")]] = study::StudyOptions;
using study::check_cells;
using study::run_study;

}  // namespace stakemine::experiment
