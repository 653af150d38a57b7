// SPDX-License-Identifier: Apache-2.0
/// What a folder stores about a graph.
#pragma once

#include "stakemine/experiment/graph_report.hpp"

#include <iosfwd>
#include <span>

namespace stakemine::report {

void write_links_csv(std::ostream& out, std::span<const experiment::LinkReport> links);

}  // namespace stakemine::report
