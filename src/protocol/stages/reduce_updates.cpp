// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/reduce_updates.hpp"

#include "stakemine/network/region_hops.hpp"
#include "stakemine/network/ring.hpp"

#include "network/carried_bytes.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace stakemine::protocol {
namespace {

network::PeerLink link_of(const Population& population, MinerIndex miner) {
  constexpr double kBitsPerByte = 8;
  const double down_bps = population.bandwidth_bps[miner];
  return {.upload_Bps = (population.upload_bps.empty() ? down_bps : population.upload_bps[miner]) / kBitsPerByte,
          .download_Bps = down_bps / kBitsPerByte,
          .latency_s = population.latency_s[miner]};
}

}  // namespace

ReduceUpdates::ReduceUpdates(RunParts& parts)
    : parts_(parts), rules_(parts.setup.exchange.pattern.make()->ring_rules().value()) {
  if (const auto* const options = parts.setup.exchange.pattern.options_as<network::GossipOptions>())
    gossip_.emplace(*options, parts.setup.seed, parts.population.size());
}

std::optional<Request> ReduceUpdates::begin(RoundState& round, engine::Context& context) {
  const std::vector<MinerIndex>& miners = round.plan.miner;
  if (miners.empty()) return std::nullopt;
  first_ = kNever;
  for (const MinerIndex miner : miners) first_ = std::min(first_, parts_.clocks->departure(miner));
  // If a miner is missing, the others have not known until now who the members are.
  const VirtualTime earliest = miners.size() < round.assignments.size() ? context.now() : first_;
  std::vector<std::size_t> kept;
  for (const auto& group : gossip_ ? gossip_->groups(round.number, miners) : network::GossipGroups{miners})
    exchange_in_ring(round, members_of(round, group, earliest), kept);
  if (kept.size() == miners.size()) return std::nullopt;
  std::ranges::sort(kept);
  keep_updates(round.plan, round.updates, kept);
  return std::nullopt;
}

std::vector<ReduceUpdates::Member> ReduceUpdates::members_of(const RoundState& round,
                                                             std::span<const MinerIndex> miners,
                                                             VirtualTime earliest) const {
  std::vector<Member> members;
  for (const MinerIndex miner : miners) {
    const auto update = std::ranges::lower_bound(round.plan.miner, miner) - round.plan.miner.begin();
    members.push_back({miner, static_cast<std::size_t>(update), std::max(earliest, parts_.clocks->departure(miner))});
  }
  const network::Availability* const outages = parts_.setup.availability;
  const std::optional<Duration> deadline = parts_.setup.protocol.deadline();
  if (outages == nullptr || !deadline) return members;
  for (Member& member : members) {
    const VirtualTime departure = parts_.clocks->departure(member.miner);
    member.fails = outages->fails_at(member.miner, departure);
    const VirtualTime pauses = outages->down_at(member.miner, network::WhenDown::pause, departure);
    if (pauses < member.fails && outages->after_pauses(member.miner, pauses, {}) == kNever) {
      member.fails = pauses;  // To the others, an endless pause looks like a crash.
    }
    member.noticed = std::max(earliest, std::min(outages->down_at(member.miner, network::WhenDown::leave, departure),
                                                 later(member.fails, *deadline)));
  }
  return members;
}

std::vector<VirtualTime> ReduceUpdates::finish_times(std::span<const Member> members) const {
  std::vector<MinerIndex> miners;
  std::vector<network::PeerLink> links;
  std::vector<double> ready_s, pause_s;
  const network::TcpConnections& tcp = parts_.setup.tcp;
  for (const Member& member : members) {
    miners.push_back(member.miner);
    links.push_back(link_of(parts_.population, member.miner));
    ready_s.push_back(seconds(member.ready - first_));
    if (!tcp.pause_s.empty()) pause_s.push_back(tcp.pause_s[member.miner]);
  }
  const std::vector<double> bytes(miners.size(), static_cast<double>(parts_.workload.update_message_bytes()));
  const network::RegionHops* const regions = parts_.setup.region_hops;
  const std::vector<network::RingHop> hops =
      regions != nullptr ? regions->of_ring(miners) : std::vector<network::RingHop>{};
  const network::ExchangeCost cost = network::cost_of_ring(
      {.links = links, .bytes = bytes, .ready_s = ready_s, .hops = hops, .tcp = {tcp.config, pause_s}}, rules_);
  std::vector<VirtualTime> finish;
  for (const double finish_s : cost.finish_s) finish.push_back(later(first_, duration_from_seconds(finish_s)));
  if (parts_.setup.availability == nullptr) return finish;
  const VirtualTime all_ready = std::ranges::max(members, {}, &Member::ready).ready;
  Duration delay{};  // The member that pauses longest decides.
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (finish[i] <= all_ready) continue;
    const VirtualTime end = parts_.setup.availability->after_pauses(miners[i], all_ready, finish[i] - all_ready);
    if (end != kNever) delay = std::max(delay, end - finish[i]);
  }
  for (VirtualTime& time : finish) time = later(time, delay);
  return finish;
}

void ReduceUpdates::exchange_in_ring(RoundState& round, std::vector<Member> members, std::vector<std::size_t>& kept) {
  while (!members.empty()) {
    const std::vector<VirtualTime> finish = finish_times(members);
    VirtualTime breaks = kNever;
    // A member is needed until the next one has its last piece.
    for (std::size_t i = 0; i < members.size(); ++i)
      if (members[i].fails < std::max(finish[i], finish[(i + 1) % members.size()]))
        breaks = std::min(breaks, members[i].fails);
    const VirtualTime all_ready = std::ranges::max(members, {}, &Member::ready).ready;
    count_traffic(round, members.size(), network::carried_share(all_ready, std::ranges::max(finish), breaks));
    if (breaks == kNever) {
      for (std::size_t i = 0; i < members.size(); ++i) {
        parts_.clocks->receive(round.number, members[i].miner, finish[i]);
        parts_.book.revise(round, members[i].update, {WorkOutcome::counted, finish[i], finish[i]});
        kept.push_back(members[i].update);
      }
      return;
    }
    const VirtualTime again = std::ranges::min(members, {}, &Member::noticed).noticed;
    for (Member& member : members) {
      if (member.noticed == again) {
        const bool is_down = parts_.faults.fails_at(member.miner, member.fails) <= again;
        parts_.book.revise(round, member.update, {is_down ? WorkOutcome::down : WorkOutcome::late, kNever, again});
      }
      member.ready = std::max(member.ready, again);
    }
    std::erase_if(members, [&](const Member& member) { return member.noticed == again; });
    parts_.clocks->last_until(again);
  }
}

void ReduceUpdates::count_traffic(RoundState& round, std::size_t members, double share) const {
  const double steps = share * static_cast<double>(network::ring_steps(members, rules_));
  const auto count = static_cast<double>(members), bytes = static_cast<double>(parts_.workload.update_message_bytes());
  round.record.metrics.add(kMessages, std::ceil(steps) * count);
  round.record.metrics.add(kBytes, std::round(steps * (rules_.adds_up ? 1 : count) * bytes));
}

}  // namespace stakemine::protocol
