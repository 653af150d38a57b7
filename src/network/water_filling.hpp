// SPDX-License-Identifier: Apache-2.0
/// The solver of the star: one shared capacity, and fluids with individual bounds.
#pragma once

#include "core/radix_sort.hpp"
#include "network/bit_index.hpp"
#include "network/double_double.hpp"
#include "network/kinetic_tree.hpp"
#include "network/monotone_queue.hpp"

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::network {

/// Slot i has a bound b_i and a penalty p_i. While it is active, it works at the rate x_i = min(b_i, λ/p_i). The water
/// level λ is the largest value with Σ x_i ≤ C. With the mark q_i = b_i · p_i, slots with q_i ≤ λ run at their bound,
/// and the others share the rest: λ = (C − Σ b_i) / Σ 1/p_i.
///
/// Slots are ranked by mark. A boundary rank separates the two sides and follows λ, one active slot at a time. A slot
/// below the boundary ends at a known time, and a slot above it at a known value of V = ∫λ dt. Each side has a queue,
/// and a slot needs a new entry only when it changes sides. The two sums and V are double-doubles and do not accumulate
/// errors. An event costs O(log n), and as much for each slot that it moves. If all active slots share and have the same
/// mark, none moves: λ is limited to that mark instead, which gives them the same rates.
///
/// Two cases would be slow or inaccurate. If many marks are close to λ, an event may move O(n) slots. If λ has dropped
/// by orders of magnitude, V is too large compared with its increments. When there are more than four moves per event,
/// or the last bits of V reach 2^-36 of the elapsed time, a KineticTree takes over until no slot is active. It moves no
/// slots and does not need V. So an event costs O(log³ n) amortised in the worst case.
///
/// Units: time may have any unit and starts at 0; everything else is in work per that unit. The results are a function
/// of the calls. Memory: 36 B per slot, and 16 to 36 B per active slot in the queues, or 40 B per slot in the tree.
class WaterFilling {
 public:
  static constexpr double kNever = std::numeric_limits<double>::infinity();
  /// If more slots start at one time, the boundary moves between their starts.
  static constexpr std::size_t kMostStartsAtOnce = 4095;

  /// bound > 0 (values above the capacity are reduced to it), penalty > 0; finite.
  WaterFilling(double capacity, std::span<const double> bound, std::span<const double> penalty);
  /// Returns a copy of the first `count` slots, all idle, at time 0.
  [[nodiscard]] WaterFilling make_idle_copy(std::uint32_t count) const;
  /// Returns an idle solver with the same capacity that works on the slots of this one, which must stay idle and must
  /// not grow meanwhile. Several such solvers may run in parallel if they start different slots. One bit per slot.
  [[nodiscard]] WaterFilling borrow_slots();

  /// A slot like an existing one, with a different penalty.
  struct Variant {
    std::uint32_t slot;
    double divisor;  ///< the existing slot's penalty is divided by this; > 0
  };
  /// Adds slots, numbered consecutively. O(n log n).
  void grow(std::span<const Variant> variants);

  /// Prepares for so many calls of start(). This lowers the peak of memory.
  void reserve(std::size_t starts) { services_.reserve(starts); }
  /// Starts an idle slot now, with work ≥ 0.
  void start(std::uint32_t slot, double work);
  /// Returns whether λ is below all marks if these slots are active.
  [[nodiscard]] bool would_all_share(std::span<const std::uint32_t> slots) const;
  /// Starts slots in an idle solver at time 0, and finishes one after another while λ is below all marks. They then end
  /// in the order of their needs, so one sort replaces the queues. The results equal those of start(), next(),
  /// advance() and finish(). \param slots strictly ascending; at least one. \param work [slots]
  /// \return the finished ones: the bits of the finish time, and the position in `slots`.
  [[nodiscard]] std::vector<KeyedIndex> start_together(std::span<const std::uint32_t> slots,
                                                       std::span<const std::uint64_t> work, const BlockRunner& runner);
  /// Stops an active slot now. \return the remaining work.
  double stop(std::uint32_t slot);
  /// Does the same without computing the remaining work.
  void finish(std::uint32_t slot);

  struct Finish {
    double time = kNever;
    std::uint32_t slot = 0;
  };
  /// The slot that finishes next if nothing else happens, and its time ≥ now; kNever if none is active.
  [[nodiscard]] Finish next();
  /// Advances the time, at most to next().time. A finished slot stays active until it is stopped.
  void advance(double time);
  /// Sets the time to 0. No slot may be active.
  void reset();
  [[nodiscard]] std::vector<std::uint32_t> active_slots() const;

  /// Loads the data of a slot that will start or stop soon. Call it for many slots in a row, so that the loads overlap.
  void fetch(std::uint32_t slot) const { active_.fetch(slots_[slot].rank); }
  [[nodiscard]] double capacity() const { return capacity_; }
  [[nodiscard]] double bound(std::uint32_t slot) const { return slots_[slot].bound; }
  [[nodiscard]] bool are_alike(std::uint32_t a, std::uint32_t b) const {
    return slots_[a].bound == slots_[b].bound && slots_[a].mark == slots_[b].mark;
  }
  /// The time that a slot needs for this work at its bound.
  [[nodiscard]] double time_alone(std::uint32_t slot, double work) const {
    return slots_[slot].need_of(work) / slots_[slot].mark;
  }
  [[nodiscard]] double now() const { return now_; }
  [[nodiscard]] std::size_t slots() const { return slots_.size(); }
  [[nodiscard]] std::size_t active() const { return bounded_ + sharing_; }
  /// Whether the slots are in the tree.
  [[nodiscard]] bool is_kinetic() const { return tree_ != nullptr; }
  /// Saves or restores the whole state. The slots must not be borrowed.
  void serialize(Archive& archive);

 private:
  friend class LightLoad;
  friend class LineStarts;
  friend class SharingLine;

  struct alignas(32) Slot {
    double mark, bound;
    double key;  ///< end time, or V at the end; the need while it waits; NaN if idle
    std::uint32_t rank;
    float key_low;  ///< the low part of a V that `key` cannot hold; kWaiting

    [[nodiscard]] double need_of(double work) const { return work * mark / bound; }
    [[nodiscard]] double weight() const { return bound / mark; }  ///< 1/p
    void serialize(Archive& archive) { archive(mark, bound, key, rank, key_low); }
  };
  static constexpr float kWaiting = std::numeric_limits<float>::infinity();
  static constexpr double kIdle = std::numeric_limits<double>::quiet_NaN();

  /// Whether V is too large compared with its increments.
  [[nodiscard]] static bool is_coarse(const DoubleDouble& service, double level, double now) {
    // This limits V relative to λ · elapsed time: 2^-53 of V is then 2^-36 of the elapsed time.
    constexpr double kLargestService = 0x1p17;
    return service.value() > kLargestService * level * now;
  }

  WaterFilling() = default;
  void rank();
  [[nodiscard]] double least_mark() const { return slots_[by_rank_.front()].mark; }
  [[nodiscard]] bool is_bounded(const Slot& slot) const { return slot.rank < boundary_; }
  [[nodiscard]] double need(const Slot& slot) const;
  void enter(const Slot& slot);
  void leave(const Slot& slot);
  void set_end(Slot& slot, double need);
  void put_in_queue(std::uint32_t slot, double need);
  void put_waiting_in_queues();
  void resume_sharing(std::uint32_t slot, double key, float key_low);
  [[nodiscard]] DoubleDouble read_needs(std::span<const std::uint32_t> slots, std::span<const std::uint64_t> work,
                                        std::span<KeyedIndex> needs, std::span<double> weights) const;
  [[nodiscard]] std::size_t finish_in_order(std::span<KeyedIndex> by_need, std::span<const double> weights);
  void settle();
  /// Returns the mark of the active slots, if they all share and have the same one.
  [[nodiscard]] std::optional<double> only_sharing_mark() const;
  void move_boundary();
  void move(std::uint32_t slot, std::uint32_t boundary);
  [[nodiscard]] double level() const;
  [[nodiscard]] bool is_stale(const MonotoneQueue::Entry& entry, bool bounded) const;
  [[nodiscard]] std::uint32_t first_of(MonotoneQueue& queue, bool bounded);
  void switch_to_tree();

  double capacity_ = 0;
  double now_ = 0, level_ = kNever;
  bool is_settled_ = true;
  std::vector<Slot> own_slots_;  ///< empty if the slots are borrowed
  std::vector<std::uint32_t> own_by_rank_;
  std::span<Slot> slots_;
  std::span<const std::uint32_t> by_rank_;
  BitIndex active_{0};
  std::uint32_t boundary_ = 0;  ///< slots of lower rank run at their bound
  std::size_t bounded_ = 0, sharing_ = 0;
  DoubleDouble bounded_rate_, sharing_weight_, service_;  ///< Σ b, Σ 1/p, V
  MonotoneQueue ends_, services_;                         ///< bounded slots by time, sharing slots by V
  std::vector<std::uint32_t> waiting_;                    ///< started, and not yet in a queue; some may have stopped
  std::uint64_t events_ = 0, moves_ = 0;
  std::unique_ptr<KineticTree> tree_;
  KineticTree::Shares shares_;
};

}  // namespace stakemine::network
