// SPDX-License-Identifier: Apache-2.0
/// Says the results of /task/compare in words.
#pragma once

#include "stakemine/experiment/joining.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

/// Writes the result of a model by JoiningReport::measure.
[[nodiscard]] std::string joining_figure(const std::string& measure, std::optional<double> value);

/// What a miner is called: "hospital" if the column that names the miners says so, else "miner".
[[nodiscard]] std::string holder_noun(const experiment::JoiningReport& report);

/// Says who gains and who loses by joining, and what pooling would add. The most important sentence is first.
[[nodiscard]] std::vector<std::string> joining_sentences(const experiment::JoiningReport& report);

/// The lines of the closing summary: what the figures mean, those of a few miners, and those of all rows.
[[nodiscard]] std::vector<std::string> joining_lines(const experiment::JoiningReport& report);

}  // namespace stakemine::report
