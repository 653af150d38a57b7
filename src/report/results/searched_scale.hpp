// SPDX-License-Identifier: Apache-2.0
/// Makes the report of a scaling study whose search has just ended, without repeating that search from the records.
#pragma once

#include "stakemine/report/scale_report.hpp"

namespace stakemine::report {

/// \param search must equal study::found_limits() of these records.
[[nodiscard]] ScaleReport make_scale_report(const study::ScaleStudy& study, std::vector<study::TrialRecord> records,
                                            study::LimitSearch search);

}  // namespace stakemine::report
