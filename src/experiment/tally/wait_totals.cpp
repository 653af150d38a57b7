// SPDX-License-Identifier: Apache-2.0
#include "experiment/tally/wait_totals.hpp"

#include "protocol/waits/own_link.hpp"

#include <algorithm>
#include <numeric>
#include <string>

namespace stakemine::experiment {
namespace {

using protocol::WaitKind;
using protocol::WaitShare;

// Adds the share of the latest round to a source, and to its miner there.
void add_to_source(WaitTotals& totals, WaitSource source, const WaitShare& share, std::optional<MinerIndex> straggler) {
  totals[source].time_s += share.time_s;
  if (!share.miner) return;
  MinerWaits& own = totals[source].miners[*share.miner];
  own.time_s += share.time_s;
  own.work_flop += share.work_flop;
  if (share.purpose == protocol::WorkPurpose::check) own.check_s += share.time_s;
  if (share.miner == straggler) own.straggling_s += share.time_s;
  if (own.last_round != totals.rounds) ++own.rounds;
  own.last_round = totals.rounds;
}

void add_timeout(WaitTotals& totals, WaitShare share, const protocol::RoundWaits& waits) {
  using enum protocol::WorkOutcome;
  // A timeout without a reason of its own, such as probes that find nobody, has the reason of the longest one.
  const bool lacks_reason = !share.miner && !share.cut && share.missing == lost;
  bool is_of_miners = share.miner.has_value();
  if (lacks_reason) {
    share.missing = waits.missing;
    share.cut = waits.cut;
    is_of_miners = waits[WaitKind::timeout].miner.has_value();
  }
  if (share.cut) {
    totals[WaitSource::cut].time_s += share.time_s;
    totals.cuts.add(*share.cut, share.time_s);
    return;
  }
  const WaitSource failure = is_of_miners ? WaitSource::crash : WaitSource::server_failure;
  add_to_source(totals, share.missing == down ? failure : WaitSource::loss, share, waits.straggler);
}

void add_share(WaitTotals& totals, const WaitShare& share, const protocol::RoundWaits& waits) {
  switch (share.kind) {
    case WaitKind::compute:
      // The miner that repeats the work is not to blame for it.
      if (share.purpose == protocol::WorkPurpose::retry) {
        totals[WaitSource::retry].time_s += share.time_s;
      } else {
        add_to_source(totals, WaitSource::computing, share, waits.straggler);
      }
      break;
    case WaitKind::download:
    case WaitKind::upload: {
      const bool is_setup = share.purpose == protocol::WorkPurpose::setup;
      add_to_source(totals, is_setup ? WaitSource::setup : WaitSource::messages, share, waits.straggler);
      break;
    }
    case WaitKind::paused:
      add_to_source(totals, share.miner ? WaitSource::pause : WaitSource::server_pause, share, waits.straggler);
      break;
    case WaitKind::timeout:
      add_timeout(totals, share, waits);
      break;
    case WaitKind::queue:
    case WaitKind::shared_link:
    case WaitKind::coordinator:
    case WaitKind::votes:
      break;  // These have no miner, and add_common_waits() adds them.
  }
}

void add_common_waits(WaitTotals& totals, const protocol::RoundWaits& waits) {
  totals[WaitSource::queue].time_s += waits[WaitKind::queue].time_s - waits.absent_s;
  totals[WaitSource::absence].time_s += waits.absent_s;
  totals[WaitSource::coordinator].time_s += waits[WaitKind::coordinator].time_s;
  totals[WaitSource::votes].time_s += waits[WaitKind::votes].time_s;
  const double shared_s = waits[WaitKind::shared_link].time_s;
  if (shared_s <= 0) return;
  totals.links.add(waits.link, shared_s);
  if (waits.link == kHubLink) totals.hub_s += shared_s;
  const std::optional<MinerIndex> owner = protocol::owner_of_link(waits.link);
  if (!owner) {
    totals[WaitSource::shared_link].time_s += shared_s;
    return;
  }
  // Chunks that share only their miner's own link wait for that miner.
  WaitShare on_own_link{.kind = WaitKind::shared_link, .time_s = shared_s};
  if (owner == waits.miner) on_own_link.miner = owner;
  add_to_source(totals, WaitSource::messages, on_own_link, waits.straggler);
}

// Returns only the time of checks.
WaitTotals::OfSource checks_in(const WaitTotals::OfSource& source) {
  WaitTotals::OfSource checks;
  for (const auto& [miner, own] : source.miners) {
    if (own.check_s <= 0) continue;
    checks.time_s += own.check_s;
    checks.miners[miner] = {.time_s = own.check_s, .check_s = own.check_s, .rounds = own.rounds};
  }
  return checks;
}

void scale_sources(WaitTotals& totals, double factor) {
  for (WaitTotals::OfSource& source : totals.sources) {
    source.time_s *= factor;
    for (auto& [miner, own] : source.miners) own.time_s *= factor;
  }
  totals.links.scale(factor);
  totals.cuts.scale(factor);
}

}  // namespace

std::optional<MinerIndex> WaitTotals::OfSource::longest() const {
  if (miners.empty()) return std::nullopt;
  return std::ranges::max_element(miners, {}, [](const auto& entry) { return entry.second.time_s; })->first;
}

void WaitTotals::add(const protocol::RoundWaits& waits, double duration_s, std::span<const WaitShare> shares) {
  if (++rounds == 1 || duration_s > slowest_s) {
    slowest_round = rounds;
    slowest_s = duration_s;
    slowest = waits;
    slowest_shares.assign(shares.begin(), shares.end());
  }
  for (std::size_t kind = 0; kind < times_s.size(); ++kind) times_s.at(kind) += waits.parts.at(kind).time_s;
  retry_s += waits.retry_s;
  setup_s += waits.setup_s;
  fetch_s += waits.fetch_s;
  exchange_s += waits.exchange_s;
  deepest_queue = std::max(deepest_queue, waits.deepest_queue);
  for (const WaitShare& share : shares) add_share(*this, share, waits);
  add_common_waits(*this, waits);
  // The transfers of a miner carry the work that it computes.
  std::map<MinerIndex, MinerWaits>& senders = (*this)[WaitSource::messages].miners;
  for (const WaitShare& share : shares) {
    if (!share.miner || share.work_flop == 0) continue;
    const auto sender = senders.find(*share.miner);
    if (sender != senders.end() && sender->second.last_round == rounds) sender->second.work_flop += share.work_flop;
  }
}

WaitTotals WaitTotals::in_proportions_of(WaitTotals assignments) const {
  const auto add_time = [](WaitTotals& totals, WaitSource source, WaitKind kind, double time_s) {
    totals[source].time_s += time_s;
    totals.times_s.at(static_cast<std::size_t>(kind)) += time_s;
  };
  const auto sum_s = [](const WaitTimes& times) { return std::accumulate(times.begin(), times.end(), 0.0); };
  // The last miner of a round waits for its votes and audits, and so does each update that arrives meanwhile.
  const double votes_s = (*this)[WaitSource::votes].time_s, coordinator_s = (*this)[WaitSource::coordinator].time_s;
  const double held_s = assignments[WaitSource::coordinator].time_s;
  const double held_by_votes_s = votes_s > 0 ? held_s * (votes_s / (votes_s + coordinator_s)) : 0;
  add_time(assignments, WaitSource::votes, WaitKind::votes, votes_s + held_by_votes_s);
  add_time(assignments, WaitSource::coordinator, WaitKind::coordinator, coordinator_s - held_by_votes_s);
  const double assignments_s = sum_s(assignments.times_s);
  if (assignments_s <= 0) return *this;

  const double absent_s = (*this)[WaitSource::absence].time_s;
  const double present_s = sum_s(times_s) - absent_s;
  const double factor = present_s / assignments_s;
  for (double& time_s : assignments.times_s) time_s *= factor;
  assignments.hub_s *= factor;

  // A miner that waits for its checkers has no assignment, so only the rounds show that wait.
  const OfSource computing = checks_in((*this)[WaitSource::computing]);
  const OfSource messages = checks_in((*this)[WaitSource::messages]);
  scale_sources(assignments, std::max(0.0, present_s - computing.time_s - messages.time_s) / assignments_s);
  assignments[WaitSource::computing].time_s += computing.time_s;
  assignments[WaitSource::computing].miners = computing.miners;
  assignments[WaitSource::messages].time_s += messages.time_s;
  assignments[WaitSource::messages].miners = messages.miners;
  add_time(assignments, WaitSource::absence, WaitKind::queue, absent_s);
  return assignments;
}

void WaitTotals::serialize(Archive& archive) {
  archive(rounds, times_s, hub_s, retry_s, fetch_s, exchange_s, setup_s, deepest_queue, links, cuts);
  archive(slowest_round, slowest_s, slowest, slowest_shares);
  for (OfSource& source : sources) archive(source);
}

}  // namespace stakemine::experiment
