// SPDX-License-Identifier: Apache-2.0
/// report.html of `stakemine scale`: curves of the simulated network and of the simulator's own speed, with fitted
/// scaling laws. The page is self-contained, like that of a run (page.hpp).
#pragma once

#include "stakemine/report/scale_report.hpp"

#include <ostream>
#include <string_view>

namespace stakemine::report {

void render_scale_page(std::ostream& out, const ScaleReport& report, std::string_view resolved_config,
                       const Manifest& manifest);

}  // namespace stakemine::report
