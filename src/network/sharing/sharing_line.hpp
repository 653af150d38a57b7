// SPDX-License-Identifier: Apache-2.0
/// A faster form of WaterFilling for a crowded hub.
#pragma once

#include "network/double_double.hpp"
#include "network/sharing/line_starts.hpp"
#include "network/water_filling.hpp"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::network {

/// While λ is below all marks, no slot changes sides. Slots with equal work and penalties then end in the order of
/// their starts, apart from rounding. So a sorted list replaces the queues. It has all data that a finish needs, which
/// saves a cache miss for each. Slots with unequal work wait in a heap, which is sorted after the last start.
///
/// A line takes the active slots of a solver, works in its place while it holds(), and hands them back. All results
/// have the bits of the solver's own. A slot is named by its position in a list. Memory: 24 to 48 B per active slot.
class SharingLine {
 public:
  using Start = LineStarts::Start;
  struct Finish {
    double time = 0;
    std::uint32_t position = 0;
  };

  /// Whether λ is so far below all marks that a line is likely to last. Call it after WaterFilling::next().
  [[nodiscard]] static bool suits(const WaterFilling& solver) {
    return !solver.is_kinetic() && solver.bounded_ == 0 && solver.sharing_ > 0 &&
           2 * solver.level_ < solver.least_mark();
  }

  /// \param solver suits() it, and is not used until hand_back(). \param slots strictly ascending; they include all
  /// that are active or will start. \param most_starts reserves memory.
  SharingLine(WaterFilling& solver, std::span<const std::uint32_t> slots, std::size_t most_starts)
      : solver_(solver),
        slots_(slots),
        least_mark_(solver.least_mark()),
        state_{solver.now_, solver.level_, solver.sharing_weight_, solver.service_} {
    line_.reserve(solver.active() + most_starts);
    for (const std::uint32_t index : solver.active_slots()) {
      WaterFilling::Slot& slot = solver.slots_[index];
      const auto position = static_cast<std::uint32_t>(std::ranges::lower_bound(slots, index) - slots.begin());
      line_.push_back({slot.key, slot.weight(), slot.key_low, position});
      slot.key = WaterFilling::kIdle;
      slot.key_low = 0;
      solver.active_.clear(slot.rank);
    }
    std::ranges::sort(line_, ends_before);
    solver.services_.clear();
  }

  /// If this is false, only the solver can go on.
  [[nodiscard]] bool holds() const { return is_in_order_ && first_ + 1 < line_.size() && allows(state_); }

  /// From now on, slots may start with any work. \pre none has finished.
  void become_heap() {
    is_heap_ = true;
    heaped_ = line_.size();
  }
  /// Sorts the heap. No slot may start afterwards.
  void sort() {
    if (!std::exchange(is_heap_, false)) return;
    order_.reserve(line_.size());
    for (std::uint32_t i = 0; i < line_.size(); ++i) order_.push_back({std::bit_cast<std::uint64_t>(line_[i].key), i});
    radix_sort(order_);
    for (auto first = order_.begin(), end = first; first != order_.end(); first = end) {
      while (end != order_.end() && end->key == first->key) ++end;
      if (end - first > 1)
        std::ranges::sort(first, end, {}, [this](const KeyedIndex& entry) { return line_[entry.index].position; });
    }
  }

  /// Finishes the slots that end up to this time, as long as the line holds and `finished` has room.
  /// \return their number.
  [[nodiscard]] std::size_t finish_until(double until, std::span<Finish> finished) {
    if (!is_in_order_) return 0;
    if (is_heap_) return finish_in_heap(until, finished);
    const std::size_t most = std::min(finished.size(), line_.size() - first_ - 1);
    if (order_.empty())
      return finish_in_order(until, finished.first(most), [this](std::size_t i) { return &line_[i]; });
    return finish_in_order(until, finished.first(most), [this](std::size_t i) {
      __builtin_prefetch(&line_[order_[std::min(i + kLoadedAhead, order_.size() - 1)].index]);
      return &line_[order_[i].index];
    });
  }

  [[nodiscard, gnu::always_inline]] Start start_of(std::uint32_t position, double work) const {
    const WaterFilling::Slot& slot = solver_.slots_[slots_[position]];
    return {slot.need_of(work), slot.weight(), slot.rank, position};
  }
  /// Cache misses overlap if this is called for many slots in a row. The result stays valid for this line.
  [[nodiscard, gnu::always_inline]] Start start_of(const LineStarts& starts, std::uint32_t position) const {
    return starts.at(position, solver_.boundary_);
  }

  /// Advances to a time before the next finish, and starts all slots of that instant. If only the solver can do that,
  /// it does nothing and returns false. \pre holds()
  [[nodiscard]] bool start(double time, std::span<const Start> starts) {
    if (starts.size() > WaterFilling::kMostStartsAtOnce) return false;
    State state = state_;
    state.advance(time);
    moved_.clear();
    for (const Start& transfer : starts) {
      if (transfer.rank >= solver_.boundary_) state.weight += transfer.weight;
      if (transfer.rank < solver_.boundary_) moved_.push_back(transfer);
    }
    // The solver would move these slots across the boundary, and add their weights after those of the others.
    if (moved_.size() > 1) std::ranges::sort(moved_, std::greater{}, &Start::rank);
    for (const Start& transfer : moved_) state.weight += transfer.weight;
    state.level = solver_.capacity_ / state.weight.value();
    if (!allows(state)) return false;
    state_ = state;
    solver_.events_ += starts.size();
    solver_.moves_ += moved_.size();
    if (!moved_.empty()) solver_.boundary_ = moved_.back().rank;
    if (starts.size() == 1) {
      enter(entry_of(starts.front()));
      return true;
    }
    together_.clear();
    for (const Start& transfer : starts) together_.push_back(entry_of(transfer));
    if (!is_heap_) std::ranges::sort(together_, [](const Entry& a, const Entry& b) { return ends_before(a, b); });
    for (const Entry& entry : together_) enter(entry);
    return true;
  }

  /// Gives the solver the state that it would have after the same events.
  void hand_back() {
    for (std::size_t i = first_; i < line_.size(); ++i) {
      const Entry& entry = line_[order_.empty() ? i : order_[i].index];
      solver_.resume_sharing(slots_[entry.position], entry.key, entry.key_low);
    }
    solver_.now_ = state_.now;
    solver_.sharing_ = line_.size() - first_;
    solver_.sharing_weight_ = state_.weight;
    solver_.service_ = state_.service;
    solver_.is_settled_ = false;
  }

 private:
  static constexpr std::size_t kMaxOvertaken = 64;  // by a slot that starts; with more, the queues are faster
  static constexpr std::size_t kCachedEntries = 16'384, kLoadedAhead = 16;

  struct State {
    double now, level;
    DoubleDouble weight, service;  // Σ 1/p, V

    [[gnu::always_inline]] void advance(double time) {
      if (time != now) service.add_product(level, time - std::exchange(now, time));
    }
  };
  struct Entry {
    double key, weight;  // as in the solver's slot
    float key_low;
    std::uint32_t position;
  };

  [[nodiscard]] static bool ends_before(const Entry& first, const Entry& second) {
    return first.key != second.key ? first.key < second.key : first.position < second.position;
  }
  [[nodiscard, gnu::always_inline]] bool allows(const State& state) const {
    return state.level < least_mark_ && !WaterFilling::is_coarse(state.service, state.level, state.now);
  }

  static constexpr auto kEndsLater = [](const Entry& later, const Entry& first) { return ends_before(first, later); };

  [[nodiscard, gnu::always_inline]] bool finishes(const Entry& entry, double until, State& state) const {
    if (!allows(state)) return false;
    const double need = state.service.below(entry.key) + static_cast<double>(entry.key_low);
    const double time = state.now + std::max(0.0, need) / state.level;
    if (time > until) return false;
    state.advance(time);
    state.weight -= entry.weight;
    state.level = solver_.capacity_ / state.weight.value();
    return true;
  }

  [[nodiscard, gnu::always_inline]] std::size_t finish_in_order(double until, std::span<Finish> finished,
                                                                const auto& entry_at) {
    State state = state_;  // A copy can stay in registers.
    std::size_t count = 0;
    for (; count < finished.size(); ++count) {
      const Entry& entry = *entry_at(first_ + count);
      if (!finishes(entry, until, state)) break;
      finished[count] = {state.now, entry.position};
    }
    if (count > 0) state_ = state;
    first_ += count;
    solver_.events_ += count;
    return count;
  }

  // New entries enter the heap only when one of them may be the first. In a growing crowd, most never do.
  [[nodiscard]] const Entry& first_of_heap() {
    if (heaped_ == 0 || least_unheaped_ <= line_.front().key) {
      while (heaped_ < line_.size()) std::ranges::push_heap(std::span{line_}.first(++heaped_), kEndsLater);
      least_unheaped_ = WaterFilling::kNever;
    }
    return line_.front();
  }

  [[nodiscard]] std::size_t finish_in_heap(double until, std::span<Finish> finished) {
    std::size_t count = 0;
    for (; count < finished.size() && line_.size() > 1 && finishes(first_of_heap(), until, state_); ++count) {
      finished[count] = {state_.now, line_.front().position};
      std::ranges::pop_heap(std::span{line_}.first(heaped_), kEndsLater);
      line_[--heaped_] = line_.back();
      line_.pop_back();
    }
    solver_.events_ += count;
    popped_ += count;
    // If many slots leave a large heap, the solver's queues are faster.
    if (line_.size() > kCachedEntries && popped_ > line_.size()) is_in_order_ = false;
    return count;
  }

  [[nodiscard, gnu::always_inline]] Entry entry_of(const Start& transfer) const {
    DoubleDouble end = state_.service;
    end += transfer.need;
    return {end.high(), transfer.weight, static_cast<float>(end.low()), transfer.position};
  }

  [[gnu::always_inline]] void enter(const Entry entry) {
    if (2 * first_ > line_.size())
      line_.erase(line_.begin(), line_.begin() + static_cast<std::ptrdiff_t>(std::exchange(first_, 0)));
    if (is_heap_ || !is_in_order_) {
      line_.push_back(entry);
      least_unheaped_ = std::min(least_unheaped_, entry.key);
      return;
    }
    std::size_t slot = line_.size();
    line_.emplace_back();
    for (; slot > first_ && ends_before(entry, line_[slot - 1]); --slot) line_[slot] = line_[slot - 1];
    line_[slot] = entry;
    if (line_.size() - slot > kMaxOvertaken) is_in_order_ = false;
  }

  WaterFilling& solver_;
  std::span<const std::uint32_t> slots_;
  double least_mark_;
  State state_;
  std::vector<Entry> line_;        // in the order of the ends
  std::size_t first_ = 0;          // The entries before this one have finished.
  bool is_in_order_ = true;        // whether starts have overtaken only few others
  std::vector<KeyedIndex> order_;  // of a heap that was sorted; `first_` then refers to this
  std::vector<Start> moved_;       // working memory of start(), like the next
  std::vector<Entry> together_;
  bool is_heap_ = false;
  std::size_t heaped_ = 0;                        // The entries before this one form the heap.
  double least_unheaped_ = WaterFilling::kNever;  // the least key of the others
  std::size_t popped_ = 0;                        // from the heap
};

}  // namespace stakemine::network
