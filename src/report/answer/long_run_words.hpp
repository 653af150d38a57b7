// SPDX-License-Identifier: Apache-2.0
/// Says what longer runs have shown about the answer of a study.
#pragma once

#include "report/answer/finding.hpp"
#include "study/judge/long_run.hpp"

#include <memory>
#include <string>
#include <vector>

namespace stakemine::report {

struct NamedLongRun {
  std::string name;                           ///< such as "100 nodes"; empty for the only answer of a study
  std::shared_ptr<const study::LongRun> run;  ///< may be null
  bool changes_verdict = false;               ///< if so, a drift within the printed interval is worth a warning too
};

/// Warns of the first of these runs that has failed or whose figures differ. A footnote says if the runs have ended
/// before the outages settle. \param rounds_option such as "use `--rounds {}`". \return whether it has warned.
bool add_long_runs(Findings& findings, const std::vector<NamedLongRun>& runs, std::string_view rounds_option);

inline constexpr std::string_view kRoundsByFlag = "use `--rounds {}`", kRoundsInFile = "set `/rounds` to {}";

}  // namespace stakemine::report
