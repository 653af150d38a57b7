// SPDX-License-Identifier: Apache-2.0
/// Writes, reads and describes waits.csv, which has the critical path of each round.
#pragma once

#include "stakemine/experiment/wait_report.hpp"
#include "stakemine/protocol/round_record.hpp"

#include <array>
#include <filesystem>
#include <functional>
#include <string_view>

namespace stakemine::report {

inline constexpr const char* kWaitsName = "waits.csv";

struct LabelledWait {
  protocol::WaitKind kind;
  std::string_view label;
  double time_s = 0;
};
using LabelledWaits = std::array<LabelledWait, protocol::kWaitColumns.size() + 3>;
/// The times in the order in which a round usually meets them, for tables and the trace. They add up to the whole.
[[nodiscard]] LabelledWaits labelled_waits(const experiment::WaitTimes& times_s, double fetch_s, double exchange_s,
                                           double setup_s);
[[nodiscard]] LabelledWaits labelled_waits(const protocol::RoundWaits& waits);

/// Calls `see` for each row of the run's table, and not at all if it has none. \throws UserError if it is damaged.
void read_waits_csv(const std::filesystem::path& directory,
                    const std::function<void(Round, const protocol::RoundWaits&)>& see);

}  // namespace stakemine::report
