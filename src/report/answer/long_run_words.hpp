// SPDX-License-Identifier: Apache-2.0
/// Says what longer runs have shown about the answer of a study.
#pragma once

#include "report/answer/finding.hpp"
#include "study/judge/long_run.hpp"

#include <memory>
#include <string>
#include <vector>

namespace stakemine::report {

using study::NamedLongRun;

/// Warns of the first of these runs that has failed or whose figures differ. A footnote says if the runs have ended
/// before the outages settle. \param rounds_option such as "use `--rounds {}`". \return whether it has warned.
/// \param round_unit_s the unit of a round's time, as for in_time_unit(); 0 chooses it by the value.
bool add_long_runs(Findings& findings, const std::vector<NamedLongRun>& runs, std::string_view rounds_option,
                   double round_unit_s = 0);

inline constexpr std::string_view kRoundsByFlag = "use `--rounds {}`", kRoundsInFile = "set `/rounds` to {}";

/// Says that the longer runs have ended before the outages settled. It is empty if they have not.
[[nodiscard]] Clause unsettled_outages(const study::LongRun& run);

}  // namespace stakemine::report
