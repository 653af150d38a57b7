// SPDX-License-Identifier: Apache-2.0
/// The files of the pages that `stakemine hub` serves. They share styles and scripts with the other pages.
#pragma once

#include <string>

namespace stakemine::report {

struct HubPage {
  std::string html, style, script;  ///< html is a format string with the fields {root} and {screen}
};

[[nodiscard]] const HubPage& hub_page();

}  // namespace stakemine::report
