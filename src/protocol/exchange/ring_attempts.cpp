// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/ring_attempts.hpp"

#include "stakemine/core/interruption.hpp"
#include "stakemine/network/region_hops.hpp"
#include "stakemine/network/ring.hpp"

#include "network/carried_bytes.hpp"
#include "network/fluid_units.hpp"
#include "network/rings/piece_hop.hpp"

#include <algorithm>
#include <functional>
#include <numeric>

namespace stakemine::protocol {
namespace {

class RingWalk {
 public:
  RingWalk(const RunParts& parts, const RingPattern& pattern, const RingStart& start, KnownStreams& known)
      : setup_(parts.setup),
        known_(known),
        pattern_(pattern),
        start_(start),
        count_(start.miners.size()),
        has_faults_(setup_.messages != nullptr && setup_.messages->concern_peers()),
        bytes_(count_, static_cast<double>(parts.workload.update_message_bytes())),
        places_(count_) {
    // Numbers of this size belong to no request.
    constexpr std::uint64_t kOfRing = std::uint64_t{1} << 61;
    first_message_ =
        kOfRing + KeyedRandom{setup_.seed, Purpose::message_fault, kOfRing + start.attempt, start.round}.below(kOfRing);
    std::iota(places_.begin(), places_.end(), 0U);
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
    const std::vector<double> finish_s = finish_times_s();
    for (std::size_t i = 0; i < count_; ++i)
      attempt_.finish.push_back(attempt_.loss.stops == kNever ? time_at(std::max(finish_s[i], start_.ready_s[i]))
                                                              : kNever);
    return std::move(attempt_);
  }

 private:
  [[nodiscard]] VirtualTime time_at(double time_s) const { return later(start_.origin, duration_from_seconds(time_s)); }
  [[nodiscard]] std::uint64_t steps() const { return network::ring_steps(count_, pattern_.rules); }
  [[nodiscard]] std::uint64_t streams() const { return network::streams_per_member(count_, pattern_.rules); }

  std::vector<double> finish_times_s() {
    if (pattern_.rules.all_to_all) return has_faults_ ? follow_streams() : recall_streams();
    if (has_faults_ || pattern_.sends_slices) return follow_pieces();
    return network::cost_of_ring(exchange_at(1, start_.other_crossings), pattern_.rules).finish_s;
  }

  // It is valid until the next call.
  network::Exchange exchange_at(std::size_t distance, std::span<const double> other_crossings) {
    if (setup_.region_hops != nullptr) between_ = setup_.region_hops->of_step(start_.miners, distance, other_crossings);
    return {.links = links_,
            .bytes = bytes_,
            .ready_s = start_.ready_s,
            .hops = between_,
            .tcp = {setup_.tcp.config, pause_s_}};
  }

  std::vector<network::PieceHop> hops_at(std::size_t distance, std::span<const double> other_crossings) {
    return network::piece_hops(exchange_at(distance, other_crossings), places_, count_, pattern_.rules, distance);
  }

  [[nodiscard]] std::vector<double> crossings_at(std::size_t distance) const {
    if (setup_.region_hops == nullptr) return {};
    return setup_.region_hops->crossings(start_.miners, distance);
  }

  // The steps of a phase run at once, so the streams of all distances share the links of the regions.
  [[nodiscard]] std::vector<double> crossings_of_all_streams() const {
    std::vector<double> all = crossings_at(0);
    for (std::size_t distance = 1; distance < count_; ++distance) {
      interruption_point();
      std::ranges::transform(all, crossings_at(distance), all.begin(), std::plus{});
    }
    return all;
  }

  double slowest_step_s() {
    const std::vector<double> all = crossings_of_all_streams();
    std::vector<double> others = all;
    double step_s = 0;
    for (std::size_t distance = 1; distance < count_; ++distance) {
      interruption_point();
      std::ranges::transform(all, crossings_at(distance), others.begin(), std::minus{});
      for (const network::PieceHop& hop : hops_at(distance, others))
        step_s = std::max(step_s, hop.step_s(hop.piece_bytes));
    }
    return step_s;
  }

  // Gives the result of follow_streams() for pieces that have neither a fate nor a slow start.
  [[nodiscard]] std::vector<double> add_phases(double step_s) const {
    double end_s = std::ranges::max(start_.ready_s);
    for (std::uint64_t phase = 0; phase < steps() / streams(); ++phase) end_s += step_s;
    std::vector<double> finish_s(count_, end_s);
    return finish_s;
  }

  std::vector<double> recall_streams() {
    if (known_.miners != start_.miners || known_.update_bytes != bytes_.front())
      known_ = {start_.miners, bytes_.front()};
    if (setup_.tcp.config == nullptr) {
      if (!known_.slowest_step_s) known_.slowest_step_s = slowest_step_s();
      return add_phases(*known_.slowest_step_s);
    }
    if (known_.ready_s != start_.ready_s) {
      known_.finish_s = follow_streams();
      known_.ready_s = start_.ready_s;
    }
    return known_.finish_s;
  }

  std::vector<double> follow_streams() {
    const std::vector<double> all = crossings_of_all_streams();
    std::vector<double> others = all;
    double begin_s = 0, end_s = std::ranges::max(start_.ready_s);
    for (std::uint64_t step = 0; step < steps(); ++step) {
      interruption_point();
      const std::size_t distance = step % streams() + 1;
      if (distance == 1 && attempt_.loss.stops != kNever) break;
      if (distance == 1) begin_s = end_s;
      std::ranges::transform(all, crossings_at(distance), others.begin(), std::minus{});
      const std::vector<network::PieceHop> hops = hops_at(distance, others);
      for (std::size_t to = 0; to < count_; ++to) {
        const std::size_t from = (to + count_ - distance) % count_;
        const double slow_start_s = step < streams() ? hops[to].departs_s - start_.ready_s[from] : 0;
        end_s = std::max(end_s, arrival_s(from, to, step, begin_s + slow_start_s, hops[to]));
      }
    }
    std::vector<double> finish_s(count_, end_s);
    return finish_s;
  }

  // This is the recurrence of network::ring_times(), with a sender and a fate for each piece.
  std::vector<double> follow_pieces() {
    std::vector<double> received_s(count_), sent_s(count_), next_s(count_);
    std::vector<network::PieceHop> hops;
    for (std::uint64_t step = 0; step < steps(); ++step) {
      interruption_point();
      const std::size_t distance = pattern_.sends_slices && step + 1 < count_ ? step + 1 : 1;
      if (step == 0 || (pattern_.sends_slices && step < count_)) hops = hops_at(distance, start_.other_crossings);
      for (std::size_t to = 0; to < count_; ++to) {
        const std::size_t from = to >= distance ? to - distance : to + count_ - distance;
        const double departs_s =
            step == 0 ? hops[to].departs_s : std::max({received_s[from], sent_s[from], received_s[to]});
        next_s[to] = sent_s[from] = arrival_s(from, to, step, departs_s, hops[to]);
      }
      received_s.swap(next_s);
      if (time_at(std::ranges::min(received_s)) >= attempt_.loss.stops) break;
    }
    return received_s;
  }

  double arrival_s(std::size_t from, std::size_t to, std::uint64_t step, double departs_s,
                   const network::PieceHop& piece) {
    const network::MessageFate fate =
        has_faults_ ? draw_fate(start_.miners[from], start_.miners[to], step, time_at(departs_s), piece)
                    : network::MessageFate{};
    return departs_s + piece.step_s(static_cast<double>(fate.copies()) * piece.piece_bytes) + seconds(fate.delay());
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
    const double steps_done = static_cast<double>(step - step % streams()) + carried * static_cast<double>(streams());
    if (stops < attempt_.loss.stops)
      attempt_.loss = {.stops = stops,
                       .last_try = breaks ? cut.time : sent,
                       .from = from,
                       .to = to,
                       .share = steps_done / static_cast<double>(steps()),
                       .cut = breaks || cut.time == sent ? cut.entry : std::nullopt};
    return fate;
  }

  const ProtocolSetup& setup_;
  KnownStreams& known_;
  const RingPattern& pattern_;
  const RingStart& start_;
  std::size_t count_;
  bool has_faults_;
  std::vector<double> bytes_, pause_s_;
  std::vector<std::uint32_t> places_;
  std::vector<network::PeerLink> links_;
  std::vector<network::RingHop> between_;
  std::uint64_t first_message_ = 0;
  RingAttempt attempt_;
};

}  // namespace

RingAttempt attempt_ring(const RunParts& parts, const RingPattern& pattern, const RingStart& start,
                         KnownStreams& known) {
  interruption_point();
  return RingWalk{parts, pattern, start, known}.run();
}

}  // namespace stakemine::protocol
