// SPDX-License-Identifier: Apache-2.0
/// Lists the members of "response_time" in summary.json (members_io.hpp).
#pragma once

#include "stakemine/experiment/service_report.hpp"

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::OfferedLoad>& load) {
  io("part", load.part);
  io("factor", load.factor);
  io.only_if(load.has_miner, "miner", load.miner);
  io("overloaded_miners", load.overloaded_miners);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::ServiceReport>& service) {
  io("requests", service.requests);
  io("lost_requests", service.lost_requests);
  io("mean_s", service.mean_s);
  io("p50_s", service.p50_s);
  io("p95_s", service.p95_s);
  io("p99_s", service.p99_s);
  io("utilisation", service.utilisation);
  io("max_utilisation", service.max_utilisation);
  io("waiting_share", service.waiting_share);
  io("load", service.load);
  io("quantiles_s", service.quantiles_s);
  io("backlog_round", service.backlog_round);
  io("backlog_interval_s", service.backlog_interval_s);
  io("backlog", service.backlog);
}

}  // namespace stakemine::report
