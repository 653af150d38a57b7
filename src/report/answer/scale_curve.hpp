// SPDX-License-Identifier: Apache-2.0
/// What a scaling study says about its sizes as they are. The advice follows it, in scale.cpp.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include "report/answer/key_columns.hpp"
#include "report/answer/scale_size.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

[[nodiscard]] std::string limit_name(const study::LimitGain& gain);
/// Names the miniature that has given a gain; empty for the real size.
[[nodiscard]] std::string measured_on(const study::LimitGain& gain);
/// "93 %", or a condition in backticks. Requires a target.
[[nodiscard]] std::string target_words(const ScaleReport& report);
/// The name of ScaleReport::quality in a sentence, such as "accuracy".
[[nodiscard]] std::string quality_label(const ScaleReport& report);

/// Writes the mean of a column over the runs of a size, with its interval.
[[nodiscard]] Clause mean_of_size(const ScaleSize& size, const std::string& column);
/// Writes the time of a round in the unit that the table of the sizes has for it.
[[nodiscard]] Clause round_time_cell(const ScaleReport& report, double time_s);
/// Does the same for the time by which the study decides: that to its target, or else that of a round.
[[nodiscard]] Clause decisive_time_cell(const ScaleReport& report, double time_s,
                                        const std::optional<statistics::Interval>& interval = {});
/// Returns the text of that cell, without an interval.
[[nodiscard]] std::string decided_time(const ScaleReport& report, double time_s);

enum class CurveStage : std::uint8_t {
  measured,  ///< only the trials of the grid count
  tested,    ///< the longer runs count too
};

[[nodiscard]] Findings curve_findings(const ScaleReport& report, CurveStage stage = CurveStage::tested);
/// Returns the findings of the longer runs. They include the verdict on the curve if these runs have changed it.
[[nodiscard]] Findings long_run_findings(const ScaleReport& report);
/// Appends the bottleneck, the decision and the advice. \param folder as in scale_decision.hpp.
[[nodiscard]] Findings with_advice(const ScaleReport& report, Findings findings, const std::string& folder = {});

/// Returns a text such as "10, 100 and 1,000 nodes".
[[nodiscard]] std::string listed_sizes(const std::vector<std::uint64_t>& sizes);

}  // namespace stakemine::report
