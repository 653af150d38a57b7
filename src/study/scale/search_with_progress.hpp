// SPDX-License-Identifier: Apache-2.0
/// Lets the program show more of a search than the installed SearchObserver tells.
#pragma once

#include "study/scale/evaluate/progress.hpp"

namespace stakemine::study {

/// Does the same as search_limits().
LimitSearch search_with_progress(const ScaleStudy& study, Journal& journal, const StudyOptions& options,
                                 const SearchProgress::Observer& observer);

}  // namespace stakemine::study
