// SPDX-License-Identifier: Apache-2.0
/// The data of the pages that show the designs of a sweep file with a goal.
#pragma once

#include "stakemine/input/json_writer.hpp"
#include "stakemine/report/manifest.hpp"

#include "report/answer/designs.hpp"

#include <ostream>

namespace stakemine::report {

/// Writes the member "trade_off" of the object that is open. Its figures must be among the page's "figures".
void write_trade_off(config::JsonWriter& json, const DesignStudy& designs);

/// Writes the page of a plan over a sweep file.
void render_sizing_page(std::ostream& out, const DesignStudy& designs, const Manifest& manifest);
/// The page of a plan of one field. \param resolved_config the network with the preferred end of the range.
void render_field_page(std::ostream& out, const DesignStudy& designs, std::string_view resolved_config,
                       const Manifest& manifest);

}  // namespace stakemine::report
