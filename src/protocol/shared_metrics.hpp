// SPDX-License-Identifier: Apache-2.0
/// Metrics that more than one source fills.
#pragma once

#include "stakemine/protocol/round_metrics.hpp"

namespace stakemine::protocol {

inline const MetricId kAcceptedResults{"accepted_results"};
inline const MetricId kAcceptedWrong{"accepted_wrong"};
inline const MetricId kBytes{"bytes"};
inline const MetricId kCheckedShards{"checked_shards"};
inline const MetricId kCheckingS{"checking_s"};
inline const MetricId kCommitLatencyS{"commit_latency_s"};
inline const MetricId kLateMessages{"late_messages"};
inline const MetricId kLostShards{"lost_shards"};
inline const MetricId kMessages{"messages"};
inline const MetricId kParticipants{"participants"};
inline const MetricId kReassignedShards{"reassigned_shards"};
inline const MetricId kResults{"results"};
inline const MetricId kRightRejected{"right_rejected"};
inline const MetricId kShards{"shards"};
inline const MetricId kUpdated{"updated"};
inline const MetricId kWrongCaught{"wrong_caught"};
inline const MetricId kWrongResults{"wrong_results"};

}  // namespace stakemine::protocol
