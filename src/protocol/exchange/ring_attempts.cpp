// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/ring_attempts.hpp"

#include "stakemine/core/interruption.hpp"
#include "stakemine/network/region_hops.hpp"
#include "stakemine/network/ring.hpp"

#include "network/carried_bytes.hpp"
#include "network/fluid_units.hpp"
#include "network/rings/piece_hop.hpp"

#include <algorithm>
#include <numeric>

namespace stakemine::protocol {
namespace {

class RingWalk {
 public:
  RingWalk(const RunParts& parts, const RingPattern& pattern, const RingStart& start)
      : setup_(parts.setup),
        pattern_(pattern),
        start_(start),
        count_(start.miners.size()),
        has_faults_(setup_.messages != nullptr && setup_.messages->concern_peers()),
        bytes_(count_, static_cast<double>(parts.workload.update_message_bytes())) {
    const Population& all = parts.population;
    const std::vector<double>& up_bps = all.upload_bps.empty() ? all.bandwidth_bps : all.upload_bps;
    for (const MinerIndex miner : start.miners) {
      links_.push_back({.upload_Bps = up_bps[miner] / network::kBitsPerByte,
                        .download_Bps = all.bandwidth_bps[miner] / network::kBitsPerByte,
                        .latency_s = all.latency_s[miner]});
      if (!setup_.tcp.pause_s.empty()) pause_s_.push_back(setup_.tcp.pause_s[miner]);
    }
  }

  RingAttempt run() && {
    const std::vector<double> finish_s = has_faults_ || pattern_.sends_slices
                                             ? follow_pieces()
                                             : network::cost_of_ring(exchange_at(1), pattern_.rules).finish_s;
    for (std::size_t i = 0; i < count_; ++i)
      attempt_.finish.push_back(attempt_.loss.stops == kNever ? time_at(std::max(finish_s[i], start_.ready_s[i]))
                                                              : kNever);
    return std::move(attempt_);
  }

 private:
  [[nodiscard]] VirtualTime time_at(double time_s) const { return later(start_.origin, duration_from_seconds(time_s)); }
  [[nodiscard]] std::uint64_t steps() const { return network::ring_steps(count_, pattern_.rules); }

  // It is valid until the next call.
  network::Exchange exchange_at(std::size_t distance) {
    if (setup_.region_hops != nullptr)
      between_ = setup_.region_hops->of_step(start_.miners, distance, start_.other_crossings);
    return {.links = links_,
            .bytes = bytes_,
            .ready_s = start_.ready_s,
            .hops = between_,
            .tcp = {setup_.tcp.config, pause_s_}};
  }

  // This is the recurrence of network::ring_times(), with a sender and a fate for each piece.
  std::vector<double> follow_pieces() {
    // Numbers of this size belong to no request.
    constexpr std::uint64_t kOfRing = std::uint64_t{1} << 61;
    first_message_ =
        kOfRing +
        KeyedRandom{setup_.seed, Purpose::message_fault, kOfRing + start_.attempt, start_.round}.below(kOfRing);
    std::vector<std::uint32_t> places(count_);
    std::iota(places.begin(), places.end(), 0U);
    std::vector<double> received_s(count_), sent_s(count_), next_s(count_);
    std::vector<network::PieceHop> hops;
    for (std::uint64_t step = 0; step < steps(); ++step) {
      interruption_point();
      const std::size_t distance = pattern_.sends_slices && step + 1 < count_ ? step + 1 : 1;
      if (step == 0 || (pattern_.sends_slices && step < count_))
        hops = network::piece_hops(exchange_at(distance), places, count_, pattern_.rules, distance);
      for (std::size_t to = 0; to < count_; ++to) {
        const std::size_t from = to >= distance ? to - distance : to + count_ - distance;
        const double departs_s =
            step == 0 ? hops[to].departs_s : std::max({received_s[from], sent_s[from], received_s[to]});
        const network::MessageFate fate =
            has_faults_ ? draw_fate(start_.miners[from], start_.miners[to], step, time_at(departs_s), hops[to])
                        : network::MessageFate{};
        next_s[to] = sent_s[from] = departs_s +
                                    hops[to].step_s(static_cast<double>(fate.copies()) * hops[to].piece_bytes) +
                                    seconds(fate.delay());
      }
      received_s.swap(next_s);
      if (time_at(std::ranges::min(received_s)) >= attempt_.loss.stops) break;
    }
    return received_s;
  }

  network::MessageFate draw_fate(MinerIndex from, MinerIndex to, std::uint64_t step, VirtualTime departure,
                                 const network::PieceHop& piece) {
    network::MessageFaults& faults = *setup_.messages;
    const network::MessageHop hop{faults.end_of(from), faults.end_of(to), from};
    network::MessageFate fate = faults.fate_on(hop, network::Direction::to_node, first_message_ + step, departure);
    const Duration takes = duration_from_seconds(piece.step_s(static_cast<double>(fate.copies()) * piece.piece_bytes));
    const bool breaks = !fate.lost && faults.arrival_on(hop, fate, departure, takes) == kNever && fate.lost;
    if (fate.lost || fate.duplicated || fate.delay() > fate.jitter) attempt_.faults.emplace_back(departure, fate);
    if (!fate.lost) return fate;
    const VirtualTime sent = later(departure, fate.retransmission_delay);
    const network::FirstCut cut = faults.first_cut(hop, sent);
    const VirtualTime stops = breaks ? faults.first_cut(hop, departure).time : departure;
    const double carried = breaks ? network::carried_share(departure, later(departure, takes), stops) : 1;
    if (stops < attempt_.loss.stops)
      attempt_.loss = {.stops = stops,
                       .last_try = breaks ? cut.time : sent,
                       .from = from,
                       .to = to,
                       .share = (static_cast<double>(step) + carried) / static_cast<double>(steps()),
                       .cut = breaks || cut.time == sent ? cut.entry : std::nullopt};
    return fate;
  }

  const ProtocolSetup& setup_;
  const RingPattern& pattern_;
  const RingStart& start_;
  std::size_t count_;
  bool has_faults_;
  std::vector<double> bytes_, pause_s_;
  std::vector<network::PeerLink> links_;
  std::vector<network::RingHop> between_;
  std::uint64_t first_message_ = 0;
  RingAttempt attempt_;
};

}  // namespace

RingAttempt attempt_ring(const RunParts& parts, const RingPattern& pattern, const RingStart& start) {
  interruption_point();
  return RingWalk{parts, pattern, start}.run();
}

}  // namespace stakemine::protocol
