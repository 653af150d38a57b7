// SPDX-License-Identifier: Apache-2.0
/// The words for what a round waits for.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"

#include <string>

namespace stakemine::report {

/// Such as "miner 12 (flaky)": with its own name, or with that of its group if there are several.
[[nodiscard]] std::string miner_words(const experiment::MinerTable& miners, MinerIndex miner);

/// Words that follow "waits for", such as "a pause of miner 12 (flaky)".
[[nodiscard]] std::string cause_words(const experiment::WaitCause& cause, const experiment::MinerTable& miners);

/// "With 128 nodes, a round waits mostly for …"; empty if the study has not recorded it.
[[nodiscard]] Clause waits_of_largest_size(const ScaleReport& report);

}  // namespace stakemine::report
