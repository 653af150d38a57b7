// SPDX-License-Identifier: Apache-2.0
/// The members "coordinator", "dispatch" and "imbalance" of summary.json (members_io.hpp).
#pragma once

#include "stakemine/experiment/coordinator_report.hpp"
#include "stakemine/experiment/wait_report.hpp"

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::CoordinatorReport>& coordinator) {
  io("messages_per_second", coordinator.messages_per_s);
  io("utilisation", coordinator.utilisation);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::DispatchReport>& dispatch) {
  io("chunks", dispatch.chunks);
  io("stolen_shards", dispatch.stolen_shards);
  io("backup_shards", dispatch.backup_shards);
  io("work_moved", dispatch.work_moved);
  io("pay_moved", dispatch.pay_moved);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::LoadImbalance>& imbalance) {
  io("mismatch", imbalance.mismatch);
  io("rounding", imbalance.rounding);
}

}  // namespace stakemine::report
