// SPDX-License-Identifier: Apache-2.0
/// report.html: the report of a run as one self-contained page. The page loads nothing from the network: it contains
/// the plotting library (Apache ECharts), the style and the data, and a content security policy forbids other sources.
/// Names that come from a config are always shown as text, never interpreted as markup.
///
/// The page has a size of 1.2 MB plus the data, which take less than 1.5 MB even for 1,000,000 miners and any number of
/// rounds: it shows at most 2,000 miners, 2,000 rounds (selected deterministically) and the first 256 kB of the config.
/// Curves and histograms are computed from all miners.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/report/manifest.hpp"

#include <ostream>
#include <string>
#include <string_view>

namespace stakemine::report {

/// \param resolved_config JSON text, shown unchanged. \param manifest data for the foot of the page; empty members are
/// not shown. Takes O(n log n) time for n miners. Thread-safe.
void render_report(std::ostream& out, const experiment::RunResult& result, std::string_view resolved_config,
                   const Manifest& manifest);
[[nodiscard]] std::string render_report(const experiment::RunResult& result, std::string_view resolved_config,
                                        const Manifest& manifest = {});

}  // namespace stakemine::report
