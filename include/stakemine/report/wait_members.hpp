// SPDX-License-Identifier: Apache-2.0
/// Lists the members of "waits" in summary.json (members_io.hpp).
#pragma once

#include "stakemine/experiment/wait_report.hpp"

#include <cstddef>

namespace stakemine::report {

template <class Io>
void wait_times_of(Io& io, typename Io::template Of<experiment::WaitTimes>& times_s) {
  for (std::size_t kind = 0; kind < times_s.size(); ++kind) io(protocol::kWaitColumns.at(kind), times_s.at(kind));
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::WaitCause>& cause) {
  io("name", cause.name);
  io("time_s", cause.time_s);
  io("share", cause.share);
  io.only_if(cause.has_miner, "miner", cause.miner);
  io.unless_empty("link", cause.link);
  io("relative_speed", cause.relative_speed);
  io("relative_work", cause.relative_work);
  io.unless_empty("cut_off", cause.cut_off);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::SlowestRound>& slowest) {
  io("round", slowest.round);
  io.only_if(slowest.has_miner, "miner", slowest.miner);
  wait_times_of(io, slowest.times_s);
  io("others_s", slowest.others_s);
  io("cause", slowest.cause);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::WaitReport>& waits) {
  wait_times_of(io, waits.times_s);
  io("absent_s", waits.absent_s);
  io("hub_s", waits.hub_s);
  io("deepest_queue", waits.deepest_queue);
  io("causes", waits.causes);
  io("slowest", waits.slowest);
}

}  // namespace stakemine::report
