// SPDX-License-Identifier: Apache-2.0
/// The words for what a round waits for.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <functional>
#include <string>
#include <vector>

namespace stakemine::report {

/// Such as "miner 12 (flaky)": with its own name, or with that of its group if there are several.
[[nodiscard]] std::string miner_words(const experiment::MinerTable& miners, MinerIndex miner);

/// Words that follow "waits for", such as "a pause of miner 12 (flaky)".
[[nodiscard]] std::string cause_words(const experiment::WaitCause& cause, const experiment::MinerTable& miners);

/// The words for a cause of the whole run. At a time limit, the critical path follows an update that can never come,
/// however many others are late. If most missing work was late, the words therefore blame no fault.
[[nodiscard]] std::string cause_words(const experiment::WaitCause& cause, const experiment::RunResult& result);

struct Activity {
  std::string name;
  std::string column;  ///< of "waits" in summary.json
  double share = 0;
};

/// Divides the critical path by activity, the longest first. \param waited_s returns the time of a column.
[[nodiscard]] std::vector<Activity> critical_path(const std::function<double(const std::string& column)>& waited_s);

}  // namespace stakemine::report
