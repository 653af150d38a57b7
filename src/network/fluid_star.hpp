// SPDX-License-Identifier: Apache-2.0
/// One direction of a star with exact max-min fair sharing: the hub's link, which all transfers share, and one link per
/// node. Transfers are submitted in batches, and arrivals are returned. This class knows nothing about messages, actors
/// or runtimes.
#pragma once

#include "stakemine/network/network.hpp"

#include <cstdint>
#include <memory>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::network {

/// The links of the nodes in this direction, [nodes].
struct FluidNodeColumns {
  std::span<const Duration> latency;      ///< ≥ 1 ns
  std::span<const double> bandwidth_Bps;  ///< finite, > 0
  std::span<const double> penalty;        ///< finite, > 0; if the hub is full, rates are proportional to 1 / penalty
};

/// How carry() solves a batch in which all links and all sizes are equal. Such transfers end in the order in which they
/// start, so a plain queue suffices. It is three times as fast, but may round a time to another nanosecond.
enum class EqualTransfers : std::uint8_t { general_solver, queue };

/// A batch of transfers, as arrays of the same length. Sizes may be 0.
struct FluidBatch {
  std::span<const VirtualTime> start;  ///< departure time
  std::span<const std::uint64_t> bytes;
  std::span<const std::uint32_t> node;  ///< the node at the other end
  BlockRunner runner{};                 ///< threads that carry() may use
  EqualTransfers equal_transfers = EqualTransfers::general_solver;
};

/// The transfers in transit of both directions of a star. Each has a *handle*. A small id that no other transfer in
/// transit has is its own handle, which needs no search. Any other id gets a spare entry.
class TransferTable {
 public:
  using Handle = std::uint32_t;
  struct Entry {
    std::uint64_t bytes = 0, sequence = 0;
    std::uint32_t node = kVacant, source = 0;
    void serialize(Archive& archive) { archive(bytes, sequence, node, source); }
  };

  [[nodiscard]] Handle add(const Transfer& transfer) {
    const bool is_vacant = transfer.id < by_id_.size() && by_id_[transfer.id].node == kVacant;
    const Handle handle = is_vacant ? static_cast<Handle>(transfer.id) : make_entry(transfer.id);
    (*this)[handle] = {transfer.bytes, transfer.sequence, transfer.node, transfer.source};
    return handle;
  }
  /// Frees the entry of a transfer that has arrived, and returns its id.
  std::uint64_t remove(Handle handle) {
    if (handle >= kFirstSpare) return remove_spare(handle);
    by_id_[handle].node = kVacant;
    return handle;
  }
  /// \pre exactly one transfer in transit has this id.
  [[nodiscard]] Handle find(std::uint64_t id) const;
  Entry& operator[](Handle handle) { return handle < kFirstSpare ? by_id_[handle] : spare_[handle - kFirstSpare]; }
  /// The order of Network::advance(), for arrivals that have handles in the place of their ids.
  [[nodiscard]] bool is_before(const Arrival& a, const Arrival& b) {
    if (a.time != b.time) return a.time < b.time;
    const Entry& one = (*this)[static_cast<Handle>(a.id)];
    const Entry& other = (*this)[static_cast<Handle>(b.id)];
    return one.source != other.source ? one.source < other.source : one.sequence < other.sequence;
  }
  /// Removes all transfers.
  void clear();
  void serialize(Archive& archive);

 private:
  static constexpr std::uint32_t kVacant = ~std::uint32_t{0};
  static constexpr Handle kFirstSpare = Handle{1} << 31U;

  [[nodiscard]] Handle make_entry(std::uint64_t id);
  std::uint64_t remove_spare(Handle handle);

  std::vector<Entry> by_id_;
  std::vector<Entry> spare_;
  std::vector<std::uint64_t> spare_ids_;  // [spare entries]
  std::vector<Handle> vacant_spares_;
  std::set<std::pair<std::uint64_t, Handle>> used_spares_;  // with their ids first
};

/// A transfer of B bytes with node i that starts at t waits until t + latency_i. Then it progresses at the rate
///   x = min(λ / penalty_i, bandwidth_i / k_i)    k_i: number of active transfers of node i,
/// where λ is the largest value with Σ x ≤ C: weighted max-min fairness over the hub's link and the nodes' links. It
/// arrives when B bytes have passed, rounded to the nearest nanosecond. Formulas, sources and limits: README.md.
///
/// Accuracy: times agree with a long-double oracle to 1e-9 of the busy period or better. Arrivals are a bit-exact
/// function of the transfers alone. They do not depend on how submissions are split or ordered, nor on the steps of
/// advance(). Transfers with equal start + latency, node and bytes are interchangeable, and arrive at the same time.
///
/// One thread at a time; the objects of the two directions are independent. Cost per transfer with n nodes: O(log n) in
/// practice, O(log³ n) amortised in the worst case. When a node has more simultaneous transfers than ever before, O(n
/// log n), once per doubling and once for the first node with two. Memory: up to 44 B per node, 60 B once a transfer
/// has been submitted, and 40 to 90 B per transfer that has not arrived (32 B in carry()).
class FluidStar {
 public:
  FluidStar(double capacity_Bps, const FluidNodeColumns& nodes);
  ~FluidStar();
  FluidStar(FluidStar&&) noexcept;
  /// Returns a copy of the links without any transfers. Only such a copy can submit(). The table must outlive it.
  [[nodiscard]] FluidStar make_idle_copy(TransferTable& transfers) const;
  FluidStar& operator=(FluidStar&&) noexcept;

  /// Minimum time between start and arrival: the smallest latency, ≥ 1 ns.
  [[nodiscard]] Duration lookahead() const;
  /// The time between start and arrival of a transfer that meets no other.
  [[nodiscard]] Duration time_alone(std::uint32_t node, std::uint64_t bytes) const;
  /// The rate of such a transfer.
  [[nodiscard]] double rate_Bps(std::uint32_t node) const;
  /// Submits the transfers that have this direction, and returns their number. No transfer may reach the link (start +
  /// latency) before the last advance's `until`.
  std::uint64_t submit(std::span<const Transfer> transfers, Direction direction);
  /// Lower bound on the next arrival's time, ≥ the last advance's `until`; kNever if nothing is in transit. Advancing
  /// beyond it makes progress.
  [[nodiscard]] VirtualTime next_event() const;
  /// Appends everything that arrives before `until` and was not appended before, as Network::advance(). `until` never
  /// decreases. Transfers that would arrive after the end of virtual time never do. The id of an arrival is its handle
  /// in the table, from which the caller removes it.
  void advance(VirtualTime until, std::vector<Arrival>& arrivals);
  /// As Network::stop().
  std::uint64_t stop(std::uint64_t id);

  /// submit() and advance() for a whole batch in one call. The caller guarantees that no other transfer starts before
  /// the last of them has arrived. Nodes must be strictly ascending, with one start for all or one each.
  /// True: arrivals[i] < before is the arrival of transfer i, or kNever if its start is kNever. False: nothing was
  /// done, because something is in transit, or a transfer would arrive at `before` or later (finding this out costs as
  /// much). Arrivals equal those of advance() to rounding, and do not depend on the threads.
  [[nodiscard]] bool carry(const FluidBatch& batch, VirtualTime before, std::span<VirtualTime> arrivals);

  /// Number of bytes that have arrived, and the time that the hub's link needs for them at full bandwidth.
  [[nodiscard]] std::uint64_t total_bytes() const;
  [[nodiscard]] double busy_s() const;

  /// Saves or restores the transfers in transit, but not their table. The links must be the same.
  void serialize(Archive& archive);

 private:
  class State;
  explicit FluidStar(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace stakemine::network
