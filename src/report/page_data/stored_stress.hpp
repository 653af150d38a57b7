// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "stakemine/report/manifest.hpp"

#include <iosfwd>
#include <string>
#include <vector>

namespace stakemine::report {

/// Writes one page with the cells of several stress tests. \throws UserError if a folder is something else.
void render_stress_comparison(std::ostream& out, const std::vector<std::string>& folders, const Manifest& manifest);

}  // namespace stakemine::report
