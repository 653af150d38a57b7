// SPDX-License-Identifier: Apache-2.0
#include "experiment/tally/wait_totals.hpp"

#include "protocol/waits/own_link.hpp"

#include <algorithm>
#include <numeric>
#include <string>

namespace stakemine::experiment {
namespace {

protocol::WaitPart both_transfers(const protocol::WaitPart& first, const protocol::WaitPart& second) {
  protocol::WaitPart both = first.miner_s > second.miner_s ? first : second;
  both.time_s = first.time_s + second.time_s;
  if (first.miner == second.miner) both.miner_s = first.miner_s + second.miner_s;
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
  retry_s += waits.retry_s;
  fetch_s += waits.fetch_s;
  exchange_s += waits.exchange_s;
  deepest_queue = std::max(deepest_queue, waits.deepest_queue);
  const double shared_s = waits[WaitKind::shared_link].time_s;
  if (shared_s > 0) links.add(waits.link, shared_s, 0);
  if (waits.link == kHubLink) hub_s += shared_s;

  const auto count = [&](WaitSource source, const protocol::WaitPart& part) {
    if (part.time_s <= 0) return;
    OfSource& total = sources.at(static_cast<std::size_t>(source));
    total.time_s += part.time_s;
    if (!part.miner) return;
    auto& entry = total.miners.add(*part.miner, part.miner_s, waits.work_flop);
    if (part.miner == waits.straggler) entry.straggling_s += part.miner_s;
  };
  count(WaitSource::computing, waits[WaitKind::compute]);
  // Chunks that share only their miner's own link wait for that miner.
  const std::optional<MinerIndex> owner = protocol::owner_of_link(waits.link);
  const double own_link_s = owner ? shared_s : 0;
  const bool is_of_last = own_link_s > 0 && owner == waits.miner;
  const protocol::WaitPart alone = both_transfers(waits[WaitKind::download], waits[WaitKind::upload]);
  count(WaitSource::messages, both_transfers({own_link_s, waits.miner, is_of_last ? own_link_s : 0}, alone));
  count(waits[WaitKind::paused].miner ? WaitSource::pause : WaitSource::server_pause, waits[WaitKind::paused]);
  const WaitSource failure = waits[WaitKind::timeout].miner ? WaitSource::crash : WaitSource::server_failure;
  if (waits.cut) {
    count(WaitSource::cut, {waits[WaitKind::timeout].time_s});
    cuts.add(*waits.cut, waits[WaitKind::timeout].time_s, 0);
  } else {
    count(waits.missing == protocol::WorkOutcome::down ? failure : WaitSource::loss, waits[WaitKind::timeout]);
  }
  // No miner is the cause of the rest.
  count(WaitSource::shared_link, {shared_s - own_link_s});
  count(WaitSource::queue, {waits[WaitKind::queue].time_s - waits.absent_s});
  count(WaitSource::absence, {waits.absent_s});
  count(WaitSource::coordinator, {waits[WaitKind::coordinator].time_s});
  count(WaitSource::votes, {waits[WaitKind::votes].time_s});
}

void WaitTotals::add_assignment(protocol::RoundWaits waits) {
  using enum protocol::WaitKind;
  for (const protocol::WaitKind kind : {download, compute, upload}) waits[kind].miner.reset();
  add(waits, 0);
}

WaitTotals WaitTotals::in_proportions_of(WaitTotals assignments) const {
  using protocol::WaitKind;
  const auto add_time = [](WaitTotals& totals, WaitSource source, WaitKind kind, double time_s) {
    totals.sources.at(static_cast<std::size_t>(source)).time_s += time_s;
    totals.times_s.at(static_cast<std::size_t>(kind)) += time_s;
  };
  const auto sum_s = [](const WaitTimes& times) { return std::accumulate(times.begin(), times.end(), 0.0); };
  // The last miner of a round waits for its votes and audits, and so does each update that arrives meanwhile.
  const double votes_s = (*this)[WaitSource::votes].time_s, coordinator_s = (*this)[WaitSource::coordinator].time_s;
  const double held_s = assignments[WaitSource::coordinator].time_s;
  const double held_by_votes_s = votes_s > 0 ? held_s * (votes_s / (votes_s + coordinator_s)) : 0;
  add_time(assignments, WaitSource::votes, WaitKind::votes, votes_s + held_by_votes_s);
  add_time(assignments, WaitSource::coordinator, WaitKind::coordinator, coordinator_s - held_by_votes_s);
  if (sum_s(assignments.times_s) <= 0) return *this;

  const double absent_s = (*this)[WaitSource::absence].time_s;
  const double factor = (sum_s(times_s) - absent_s) / sum_s(assignments.times_s);
  for (double& time_s : assignments.times_s) time_s *= factor;
  for (OfSource& source : assignments.sources) {
    source.time_s *= factor;
    source.miners.scale(factor);
  }
  assignments.links.scale(factor);
  assignments.cuts.scale(factor);
  assignments.hub_s *= factor;
  add_time(assignments, WaitSource::absence, WaitKind::queue, absent_s);
  return assignments;
}

void WaitTotals::serialize(Archive& archive) {
  archive(rounds, times_s, hub_s, retry_s, fetch_s, exchange_s, deepest_queue, links, cuts);
  archive(slowest_round, slowest_s, slowest);
  for (OfSource& source : sources) archive(source);
}

}  // namespace stakemine::experiment
