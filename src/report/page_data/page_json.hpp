// SPDX-License-Identifier: Apache-2.0
/// Writes the parts of the data that several pages share.
#pragma once

#include "stakemine/config/json_writer.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/report/manifest.hpp"

#include <set>
#include <string>
#include <string_view>

namespace stakemine::report {

struct Answer;
class Findings;

/// Writes the timeline of one round, for the page and for timeline.json. A time at which nothing happened has no key.
void write_timeline(config::JsonWriter& json, const experiment::Timeline& timeline);

/// Writes the answer with which the page begins, as members of the object that is open.
void write_page_answer(config::JsonWriter& json, const Answer& answer);
/// The same for a result with findings, which become the members "findings" and "result".
void write_page_findings(config::JsonWriter& json, const Findings& findings);
/// Writes the member "figures": an object with the description of each of these paths (result_figures.hpp).
void write_page_figures(config::JsonWriter& json, const std::set<std::string>& paths,
                        const std::string& currency = {});
/// Writes the text of the config, or its first 256 kB, as members of the object that is open.
void write_page_config(config::JsonWriter& json, std::string_view text);
/// Writes the build, the time and the command that created the page, also as members of the open object.
void write_page_origin(config::JsonWriter& json, const Manifest& manifest);

/// Replaces every '<' of a JSON document by \u003c, so that it can stand in a script element.
[[nodiscard]] std::string without_markup(const std::string& json);

}  // namespace stakemine::report
