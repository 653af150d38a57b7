// SPDX-License-Identifier: Apache-2.0
/// Writes, reads and describes waits.csv, which has the critical path of each round.
#pragma once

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
};
/// The kinds in the order in which a round usually meets them, for tables, charts and the trace.
inline constexpr std::array<LabelledWait, protocol::kWaitColumns.size()> kLabelledWaits{{
    {protocol::WaitKind::download, "download"},
    {protocol::WaitKind::compute, "computing"},
    {protocol::WaitKind::paused, "pause"},
    {protocol::WaitKind::timeout, "timeout"},
    {protocol::WaitKind::upload, "upload"},
    {protocol::WaitKind::shared_link, "shared link"},
    {protocol::WaitKind::queue, "queue"},
    {protocol::WaitKind::coordinator, "coordinator's work"},
    {protocol::WaitKind::votes, "votes"},
}};

/// Calls `see` for each row of the run's table, and not at all if it has none. \throws UserError if it is damaged.
void read_waits_csv(const std::filesystem::path& directory,
                    const std::function<void(Round, const protocol::RoundWaits&)>& see);

}  // namespace stakemine::report
