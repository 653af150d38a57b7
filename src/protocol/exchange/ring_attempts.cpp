// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/ring_attempts.hpp"

#include "core/interruption.hpp"
#include "network/carried_bytes.hpp"
#include "network/fluid_units.hpp"
#include "network/rings/piece_hop.hpp"
#include "network/rings/region_hops.hpp"
#include "network/rings/ring.hpp"

#include <algorithm>
#include <functional>
#include <numeric>

namespace stakemine::protocol {
namespace {

// Computes the times of one attempt. Times that end in `_s` count from RingStart::origin.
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
        positions_(count_) {
    // Draw the number of the attempt's first message. A message's number determines its faults, and the offset keeps
    // these numbers apart from those of requests.
    constexpr std::uint64_t kOffset = std::uint64_t{1} << 61;
    KeyedRandom random{setup_.seed, Purpose::ring_messages, start.attempt, start.round};
    first_message_ = kOffset + random.below(kOffset);

    // List the members' links in the order of the ring.
    std::iota(positions_.begin(), positions_.end(), 0U);
    const Population& all = parts.population;
    const std::vector<double>& up_bps = all.upload_bps.empty() ? all.bandwidth_bps : all.upload_bps;
    for (const MinerIndex miner : start.miners) {
      links_.push_back({.upload_Bps = up_bps[miner] / network::kBitsPerByte,
                        .download_Bps = all.bandwidth_bps[miner] / network::kBitsPerByte,
                        .latency_s = all.latency_s[miner]});
      if (!setup_.tcp.pause_s.empty()) pause_s_.push_back(setup_.tcp.pause_s[miner]);
    }
  }

  // Returns when each member has the result. If a piece is lost for good, no member gets it.
  RingAttempt run() && {
    const std::vector<double> finish_s = finish_times_s();
    for (std::size_t member = 0; member < count_; ++member) {
      const double done_s = std::max(finish_s[member], start_.ready_s[member]);
      attempt_.finish.push_back(has_lost_piece() ? kNever : time_at(done_s));
    }
    return std::move(attempt_);
  }

 private:
  [[nodiscard]] VirtualTime time_at(double time_s) const { return later(start_.origin, duration_from_seconds(time_s)); }
  [[nodiscard]] bool has_lost_piece() const { return attempt_.loss.stops != kNever; }
  [[nodiscard]] std::uint64_t steps() const { return network::ring_steps(count_, pattern_.rules); }
  [[nodiscard]] std::uint64_t streams() const { return network::streams_per_member(count_, pattern_.rules); }

  // Returns when each member has received its last piece, by the cheapest method that fits the ring.
  std::vector<double> finish_times_s() {
    if (pattern_.rules.all_to_all) return has_faults_ ? follow_streams() : recall_streams();
    if (has_faults_ || pattern_.sends_slices) return follow_pieces();
    // A plain ring has a closed formula.
    return network::cost_of_ring(exchange_at(/*distance=*/1, start_.other_crossings), pattern_.rules).finish_s;
  }

  // Describes, for the network's formulas, a step in which each member sends over this distance. The result refers to
  // this object's arrays, and is valid until the next call.
  network::Exchange exchange_at(std::size_t distance, std::span<const double> other_crossings) {
    if (setup_.region_hops != nullptr)
      hops_between_regions_ = setup_.region_hops->of_step(start_.miners, distance, other_crossings);
    return {.links = links_,
            .bytes = bytes_,
            .ready_s = start_.ready_s,
            .hops = hops_between_regions_,
            .tcp = {setup_.tcp.config, pause_s_}};
  }

  // Returns the hop to each member from the member `distance` positions before it.
  std::vector<network::PieceHop> hops_at(std::size_t distance, std::span<const double> other_crossings) {
    return network::piece_hops(exchange_at(distance, other_crossings), positions_, count_, pattern_.rules, distance);
  }

  [[nodiscard]] std::vector<double> crossings_at(std::size_t distance) const {
    if (setup_.region_hops == nullptr) return {};
    return setup_.region_hops->crossings(start_.miners, distance);
  }

  // Adds up each region's crossings over all distances. The steps of a phase run at once, so the streams of all
  // distances share the links of the regions.
  [[nodiscard]] std::vector<double> crossings_of_all_streams() const {
    std::vector<double> all = crossings_at(0);  // No hop has the distance 0, so these are zeros.
    for (std::size_t distance = 1; distance < count_; ++distance) {
      interruption_point();
      std::ranges::transform(all, crossings_at(distance), all.begin(), std::plus{});
    }
    return all;
  }

  // Returns the time of the slowest piece in a phase of an exchange from all to all.
  double slowest_step_s() {
    const std::vector<double> all_crossings = crossings_of_all_streams();
    std::vector<double> other_crossings = all_crossings;
    double slowest_s = 0;
    for (std::size_t distance = 1; distance < count_; ++distance) {
      interruption_point();
      // The streams of this distance compete with those of all other distances.
      std::ranges::transform(all_crossings, crossings_at(distance), other_crossings.begin(), std::minus{});
      for (const network::PieceHop& hop : hops_at(distance, other_crossings))
        slowest_s = std::max(slowest_s, hop.step_s(hop.piece_bytes));
    }
    return slowest_s;
  }

  // Returns the members' finish times if the first phase begins when all are ready, and each phase takes `phase_s`.
  // This is the result of follow_streams() if there are neither faults nor TCP's slow start.
  [[nodiscard]] std::vector<double> add_phases(double phase_s) const {
    const std::uint64_t phases = steps() / streams();
    double end_s = std::ranges::max(start_.ready_s);
    for (std::uint64_t phase = 0; phase < phases; ++phase) end_s += phase_s;
    std::vector<double> finish_s(count_, end_s);
    return finish_s;
  }

  // Returns the finish times of an exchange from all to all without faults. It uses `known_` as a cache.
  std::vector<double> recall_streams() {
    const bool is_same_ring = known_.miners == start_.miners && known_.update_bytes == bytes_.front();
    if (!is_same_ring) known_ = {.miners = start_.miners, .update_bytes = bytes_.front()};

    // Without TCP, each phase takes as long as its slowest piece, whenever the members are ready.
    if (setup_.tcp.config == nullptr) {
      if (!known_.slowest_step_s) known_.slowest_step_s = slowest_step_s();
      return add_phases(*known_.slowest_step_s);
    }

    // With TCP, the cached times hold only if the members are ready at the same times as before.
    if (known_.ready_s != start_.ready_s) {
      known_.finish_s = follow_streams();
      known_.ready_s = start_.ready_s;
    }
    return known_.finish_s;
  }

  // Simulates each piece of an exchange from all to all, and returns the members' finish times, which are equal. The
  // first phase begins when all members are ready, and each later one when the last piece of the phase before arrives.
  std::vector<double> follow_streams() {
    const std::vector<double> all_crossings = crossings_of_all_streams();
    std::vector<double> other_crossings = all_crossings;
    double phase_begin_s = 0;
    double end_s = std::ranges::max(start_.ready_s);
    for (std::uint64_t step = 0; step < steps(); ++step) {
      interruption_point();
      const std::size_t distance = step % streams() + 1;
      const bool begins_phase = distance == 1;
      if (begins_phase && has_lost_piece()) break;
      if (begins_phase) phase_begin_s = end_s;

      // The streams of this distance compete with those of all other distances.
      std::ranges::transform(all_crossings, crossings_at(distance), other_crossings.begin(), std::minus{});
      const std::vector<network::PieceHop> hops = hops_at(distance, other_crossings);
      const bool is_first_phase = step < streams();
      for (std::size_t to = 0; to < count_; ++to) {
        const std::size_t from = (to + count_ - distance) % count_;
        // Delay the first piece of each stream by TCP's slow start. `departs_s` is the sender's `ready_s` plus that
        // delay.
        const double slow_start_s = is_first_phase ? hops[to].departs_s - start_.ready_s[from] : 0;
        const double arrives_s = arrival_s(from, to, step, phase_begin_s + slow_start_s, hops[to]);
        end_s = std::max(end_s, arrives_s);
      }
    }
    std::vector<double> finish_s(count_, end_s);
    return finish_s;
  }

  // Simulates each piece of a ring, step by step, and returns when each member has received its last piece. This is the
  // recurrence of network::ring_times(), with a sender and a fate for each piece.
  std::vector<double> follow_pieces() {
    std::vector<double> received_s(count_);  // when each member received its piece of the previous step
    std::vector<double> sent_s(count_);      // when the piece that it sent last arrived
    std::vector<double> next_received_s(count_);
    std::vector<network::PieceHop> hops;
    for (std::uint64_t step = 0; step < steps(); ++step) {
      interruption_point();
      // With slices, the first n − 1 steps send over growing distances. All other steps send to the next member.
      const bool is_slice_step = pattern_.sends_slices && step + 1 < count_;
      const std::size_t distance = is_slice_step ? step + 1 : 1;
      const bool follows_last_slice_step = pattern_.sends_slices && step + 1 == count_;
      const bool has_new_distance = step == 0 || is_slice_step || follows_last_slice_step;
      if (has_new_distance) hops = hops_at(distance, start_.other_crossings);

      for (std::size_t to = 0; to < count_; ++to) {
        const std::size_t from = to >= distance ? to - distance : to + count_ - distance;
        // After the first step, a piece waits until both members have received their pieces of the previous step, and
        // the sender has finished sending its own.
        const double departs_s =
            step == 0 ? hops[to].departs_s : std::max({received_s[from], sent_s[from], received_s[to]});
        const double arrives_s = arrival_s(from, to, step, departs_s, hops[to]);
        sent_s[from] = arrives_s;
        next_received_s[to] = arrives_s;
      }
      received_s.swap(next_received_s);

      // Stop when all members have passed the time of a loss. No later piece can be lost earlier.
      if (time_at(std::ranges::min(received_s)) >= attempt_.loss.stops) break;
    }
    return received_s;
  }

  // Returns when a piece arrives, with the delays of its faults. `from` and `to` are positions in the ring.
  double arrival_s(std::size_t from, std::size_t to, std::uint64_t step, double departs_s,
                   const network::PieceHop& piece) {
    const network::MessageFate fate =
        has_faults_ ? draw_fate(start_.miners[from], start_.miners[to], step, time_at(departs_s), piece)
                    : network::MessageFate{};
    const double bytes = static_cast<double>(fate.copies()) * piece.piece_bytes;  // A duplicate uses the links too.
    return departs_s + piece.step_s(bytes) + seconds(fate.delay());
  }

  // Draws the fate of one piece, and records its faults in `attempt_`. If the piece is lost earlier than any other so
  // far, it becomes the attempt's loss.
  network::MessageFate draw_fate(MinerIndex from, MinerIndex to, std::uint64_t step, VirtualTime departure,
                                 const network::PieceHop& piece) {
    network::MessageFaults& faults = *setup_.messages;
    const network::MessageHop hop{.one = faults.end_of(from), .other = faults.end_of(to), .key = from};
    network::MessageFate fate = faults.fate_on(hop, network::Direction::to_node, first_message_ + step, departure);
    const double bytes = static_cast<double>(fate.copies()) * piece.piece_bytes;
    const Duration takes = duration_from_seconds(piece.step_s(bytes));

    // A piece is *broken* if a cut during its transfer loses it. arrival_on() then sets `fate.lost`.
    bool is_broken = false;
    if (!fate.lost) {
      const VirtualTime arrival = faults.arrival_on(hop, fate, departure, takes);
      is_broken = arrival == kNever && fate.lost;
    }
    const bool has_fault = fate.lost || fate.duplicated || fate.delay() > fate.jitter;  // Jitter alone is no fault.
    if (has_fault) attempt_.faults.emplace_back(departure, fate);
    if (!fate.lost) return fate;

    // The piece is lost. Find when it was last sent, and the first lasting cut from then on.
    const VirtualTime last_sent = later(departure, fate.retransmission_delay);
    const network::FirstCut next_cut =
        is_broken ? faults.first_lasting_cut(hop, {last_sent, kNever}) : faults.next_lasting_cut(hop, last_sent);
    // A broken piece stops at the first lasting cut after its departure. Any other lost piece stops at its departure.
    const VirtualTime stops = is_broken ? faults.first_lasting_cut(hop, {departure, kNever}).time : departure;
    if (stops >= attempt_.loss.stops) return fate;  // Another piece was lost no later.

    // Count the steps that were done before the loss. A phase has streams() steps, which is 1 in a plain ring. Earlier
    // phases count in full. This phase counts by the share of the piece that has been sent.
    const double carried = is_broken ? network::carried_share(departure, later(departure, takes), stops) : 1;
    const std::uint64_t steps_of_earlier_phases = step - step % streams();
    const double steps_done = static_cast<double>(steps_of_earlier_phases) + carried * static_cast<double>(streams());

    const bool was_sent_during_cut = next_cut.time == last_sent;
    const bool is_due_to_cut = is_broken || was_sent_during_cut;
    attempt_.loss = {.stops = stops,
                     .last_try = is_broken ? next_cut.time : last_sent,
                     .from = from,
                     .to = to,
                     .share = steps_done / static_cast<double>(steps()),
                     .cut = is_due_to_cut ? next_cut.entry : std::nullopt};
    return fate;
  }

  const ProtocolSetup& setup_;
  KnownStreams& known_;
  const RingPattern& pattern_;
  const RingStart& start_;
  std::size_t count_;                     // of the members
  bool has_faults_;                       // of messages between miners
  std::vector<double> bytes_;             // [members] the size of an update; all are equal
  std::vector<double> pause_s_;           // [members] as in TcpConnections, or empty
  std::vector<std::uint32_t> positions_;  // 0, 1, …, count_ − 1
  std::vector<network::PeerLink> links_;
  std::vector<network::RingHop> hops_between_regions_;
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
