// SPDX-License-Identifier: Apache-2.0
/// Lists the members of "waits" in summary.json, and those of timeline.json (members_io.hpp).
#pragma once

#include "stakemine/experiment/timeline.hpp"
#include "stakemine/experiment/wait_report.hpp"

#include <cstddef>

namespace stakemine::report {

template <class Io>
void wait_times_of(Io& io, typename Io::template Of<experiment::WaitTimes>& times_s) {
  for (std::size_t kind = 0; kind < times_s.size(); ++kind) io(protocol::kWaitColumns.at(kind), times_s.at(kind));
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::AwaitedMiner>& awaited) {
  io("miner", awaited.miner);
  io("time_s", awaited.time_s);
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
  io.unless_empty("miners", cause.miners);
  bool has_others = cause.other_miners > 0;
  io.only_if(has_others, "other_miners", cause.other_miners);
  io.only_if(has_others, "others_s", cause.others_s);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::SlowestRound>& slowest) {
  io("round", slowest.round);
  io.only_if(slowest.has_miner, "miner", slowest.miner);
  wait_times_of(io, slowest.times_s);
  io("fetch_s", slowest.fetch_s);
  io("exchange_s", slowest.exchange_s);
  io("setup_s", slowest.setup_s);
  io("others_s", slowest.others_s);
  io("cause", slowest.cause);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::WaitReport>& waits) {
  wait_times_of(io, waits.times_s);
  io("absent_s", waits.absent_s);
  io("retry_s", waits.retry_s);
  io("hub_s", waits.hub_s);
  io("fetch_s", waits.fetch_s);
  io("exchange_s", waits.exchange_s);
  io("setup_s", waits.setup_s);
  io("deepest_queue", waits.deepest_queue);
  io("causes", waits.causes);
  io("slowest", waits.slowest);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::Lane>& lane) {
  io("miner", lane.miner);
  io("stake_share", lane.stake_share);
  io("is_awaited", lane.is_awaited);
  io("is_partial", lane.is_partial);
  io("activity", lane.activity);
  io("from_s", lane.from_s);
  io("until_s", lane.until_s);
  io("busy", lane.busy);
  io("parts", lane.parts);
  io("first_shard", lane.first_shard);
  io("shards", lane.shards);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::TimelineRow>& row) {
  io("miner", row.miner);
  io("began_s", row.began_s);
  io("done_s", row.done_s);
  io("arrived_s", row.arrived_s);
  io("paused_s", row.paused_s);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::Timeline>& timeline) {
  io("round", timeline.round);
  io("duration_s", timeline.duration_s);
  io("asked", timeline.asked);
  io("arrived", timeline.arrived);
  io("rows", timeline.rows);
  io("arrivals_s", timeline.arrivals_s);
  io.unless_empty("lanes", timeline.lanes);
  bool has_awaited = timeline.awaited > 0;
  io.only_if(has_awaited, "awaited", timeline.awaited);
  io.only_if(timeline.is_per_core, "is_per_core", timeline.is_per_core);
}

}  // namespace stakemine::report
