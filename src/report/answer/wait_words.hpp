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

/// Whether the cause has miners that its words do not name. They must then be shown with their own times.
[[nodiscard]] bool has_unnamed_miners(const experiment::WaitCause& cause);

/// At a time limit, the critical path follows an update that can never come, however many others are late. Returns
/// whether this cause of the whole run is such a fault, although most missing work was late.
[[nodiscard]] bool is_wait_for_time_limit(const experiment::WaitCause& cause, const experiment::Summary& summary);

/// The words for a cause of the whole run. If it is a wait for the time limit, they blame no fault and no miner.
[[nodiscard]] std::string cause_words(const experiment::WaitCause& cause, const experiment::RunResult& result);

struct Activity {
  std::string name;
  std::string column;  ///< of "waits" in summary.json
  double share = 0;
};

/// Divides the critical path by activity, the longest first. \param waited_s returns the time of a column.
[[nodiscard]] std::vector<Activity> critical_path(const std::function<double(const std::string& column)>& waited_s);

}  // namespace stakemine::report
