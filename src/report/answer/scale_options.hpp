// SPDX-License-Identifier: Apache-2.0
/// Words the end of a scaling study: its best few options, and the decision that follows from the first one.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"

namespace stakemine::report {

/// Adds a table with one line for each option, and their prices. Returns false if there is none.
bool add_options(const ScaleReport& report, Findings& findings);
/// Names the best size with the first option. If that differs from the best size without it, it shows both curves.
void add_decision(const ScaleReport& report, Findings& findings);

// The table of `--verbose` has the same cells.
[[nodiscard]] std::string factor_with_interval(const study::SpeedFactor& factor);
/// \param whole_list says where a long change can be read.
[[nodiscard]] std::string change_text(const std::vector<config::Override>& set, std::string_view whole_list);
[[nodiscard]] Clause before_and_after(std::string_view path, const std::optional<study::BeforeAndAfter>& figure);
[[nodiscard]] Clause lost_work_of_change(const study::Remedy& remedy);
[[nodiscard]] std::string time_to_target_text(const study::AdviceCheck& check);

}  // namespace stakemine::report
