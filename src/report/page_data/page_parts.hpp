// SPDX-License-Identifier: Apache-2.0
/// Builds a page from its templates, styles, scripts and data.
#pragma once

#include <ostream>
#include <string_view>

namespace stakemine::report {

/// src/report/page/pages.json lists the files of each page under these names.
enum class PageKind { run, scale, scales, sweep, comparison, stress, incentives, whatif, hub, plan, sizing };

/// Writes one self-contained page. \param data the result of shareable_data() (shared_page.hpp).
void assemble_page(std::ostream& out, PageKind kind, std::string_view data);

}  // namespace stakemine::report
