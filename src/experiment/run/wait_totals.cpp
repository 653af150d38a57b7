// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/wait_totals.hpp"

#include <algorithm>
#include <string>

namespace stakemine::experiment {
namespace {

protocol::WaitPart both_transfers(const protocol::WaitPart& one, const protocol::WaitPart& other) {
  protocol::WaitPart both = one.miner_s > other.miner_s ? one : other;
  both.time_s = one.time_s + other.time_s;
  if (one.miner == other.miner) both.miner_s = one.miner_s + other.miner_s;
  return both;
}

}  // namespace

void WaitTotals::add(const protocol::RoundWaits& waits, double duration_s) {
  using protocol::WaitKind;
  if (++rounds == 1 || duration_s > slowest_s) {
    slowest_round = rounds;
    slowest_s = duration_s;
    slowest = waits;
  }
  for (std::size_t kind = 0; kind < times_s.size(); ++kind) times_s.at(kind) += waits.parts.at(kind).time_s;
  deepest_queue = std::max(deepest_queue, waits.deepest_queue);
  const double shared_s = waits[WaitKind::shared_link].time_s;
  if (shared_s > 0) links.add(waits.link, shared_s, 0);
  if (waits.link == kHubLink) hub_s += shared_s;

  const auto count = [&](WaitSource source, const protocol::WaitPart& part) {
    if (part.time_s <= 0) return;
    OfSource& total = sources.at(static_cast<std::size_t>(source));
    total.time_s += part.time_s;
    if (part.miner) total.miners.add(*part.miner, part.miner_s, waits.work_flop);
  };
  count(WaitSource::computing, waits[WaitKind::compute]);
  // Chunks that share only their miner's own link wait for that miner.
  const double own_s =
      shared_s > 0 && waits.miner && waits.link == "miner " + std::to_string(*waits.miner) ? shared_s : 0;
  const protocol::WaitPart alone = both_transfers(waits[WaitKind::download], waits[WaitKind::upload]);
  count(WaitSource::messages, both_transfers({own_s, waits.miner, own_s}, alone));
  count(waits[WaitKind::paused].miner ? WaitSource::pause : WaitSource::server_pause, waits[WaitKind::paused]);
  const WaitSource failure = waits[WaitKind::timeout].miner ? WaitSource::crash : WaitSource::server_failure;
  count(waits.missing == protocol::WorkOutcome::down ? failure : WaitSource::loss, waits[WaitKind::timeout]);
  // No miner is the cause of the rest.
  count(WaitSource::shared_link, {shared_s - own_s});
  count(WaitSource::queue, {waits[WaitKind::queue].time_s - waits.absent_s});
  count(WaitSource::absence, {waits.absent_s});
  count(WaitSource::coordinator, {waits[WaitKind::coordinator].time_s});
  count(WaitSource::votes, {waits[WaitKind::votes].time_s});
}

void WaitTotals::serialize(Archive& archive) {
  archive(rounds, times_s, hub_s, deepest_queue, links, slowest_round, slowest_s, slowest);
  for (OfSource& source : sources) archive(source);
}

}  // namespace stakemine::experiment
