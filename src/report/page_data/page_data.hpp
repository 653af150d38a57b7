// SPDX-License-Identifier: Apache-2.0
/// Creates the data of a run's report.html, which page/page.js reads.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/report/manifest.hpp"

#include <string>
#include <string_view>

namespace stakemine::report {

/// One JSON document without '<', so that it can stand in a script element.
[[nodiscard]] std::string page_data(const experiment::RunResult& result, std::string_view resolved_config,
                                    const Manifest& manifest);

}  // namespace stakemine::report
