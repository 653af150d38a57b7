// SPDX-License-Identifier: Apache-2.0
/// A faster form of WaterFilling for a hub that is not full.
#pragma once

#include "network/sharing/running_rates.hpp"
#include "network/water_filling.hpp"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>

namespace stakemine::network {

/// While the bounds add up to less than the capacity, the end of a slot is known at its start, so no queue is needed.
///
/// It takes the active slots of a solver, works in its place, and hands them back. All results have the bits of the
/// solver's own, if no bound is below kLeastShare of the capacity: the sum of the bounds is then exact in any order.
class LightLoad {
 public:
  static constexpr double kLeastShare = 0x1p-30;

  /// Whether the load is so low that the hub will probably stay below its capacity. Call it after WaterFilling::next().
  [[nodiscard]] static bool suits(const WaterFilling& solver) {
    constexpr double kLowLoad = 0.8;
    return solver.sharing_ == 0 && solver.bounded_ > 0 && !solver.is_kinetic() &&
           solver.bounded_rate_.value() < kLowLoad * solver.capacity_;
  }

  /// \param solver suits() it, and is not used until hand_back(). \param see_end gets each active slot and its end.
  LightLoad(WaterFilling& solver, const auto& see_end) : solver_(solver), running_(solver.capacity_) {
    for (const std::uint32_t index : solver.active_slots()) {
      WaterFilling::Slot& slot = solver.slots_[index];
      add(index, slot.key);
      see_end(index, std::max(solver.now_, slot.key));
      slot.key = WaterFilling::kIdle;
      solver.active_.clear(slot.rank);
    }
    solver.ends_.clear();
  }

  [[nodiscard]] bool is_idle_at(double time) const { return last_end_ <= time; }
  /// Finishes all slots, and sets the time to 0.
  void reset() {
    running_.remove_until(WaterFilling::kNever);
    last_end_ = solver_.now_ = 0;
    solver_.events_ = solver_.moves_ = added_ = 0;
    solver_.boundary_ = static_cast<std::uint32_t>(solver_.slots());
  }

  /// Advances to a time at which slots with this sum of bounds start. If it returns false, only the solver can go on.
  [[nodiscard]] bool advance(double time, double rate) {
    if (!running_.has_room(time, rate)) return false;
    solver_.now_ = time;
    boundary_before_ = solver_.boundary_;
    return true;
  }

  /// Starts a slot now, and returns its end.
  [[nodiscard]] double start(std::uint32_t index, double work) {
    const WaterFilling::Slot& slot = solver_.slots_[index];
    ++solver_.events_;
    if (slot.rank >= boundary_before_) {  // The solver would move it across the boundary.
      solver_.boundary_ = std::max(solver_.boundary_, slot.rank + 1);
      ++solver_.moves_;
    }
    const double end = solver_.now_ + solver_.time_alone(index, work);
    add(index, end);
    return end;
  }

  /// Gives the solver the state that it would have after all finishes up to this time.
  void hand_back(double time) {
    running_.remove_until(time);
    if (running_.entries().empty()) reset();
    solver_.bounded_rate_ = {};
    for (const auto& entry : running_.entries()) {
      WaterFilling::Slot& slot = solver_.slots_[entry.item];
      slot.key = entry.end;
      slot.key_low = 0;
      solver_.active_.set(slot.rank);
      solver_.ends_.push(std::bit_cast<std::uint64_t>(entry.end), entry.item);
      solver_.bounded_rate_ += entry.rate;
    }
    solver_.bounded_ = running_.entries().size();
    solver_.events_ += added_ - solver_.bounded_;
    solver_.is_settled_ = false;
  }

 private:
  void add(std::uint32_t slot, double end) {
    running_.add({end, solver_.bound(slot), slot});
    last_end_ = std::max(last_end_, end);
    ++added_;
  }

  WaterFilling& solver_;
  RunningRates<double> running_;
  double last_end_ = 0;
  std::size_t added_ = 0;
  std::uint32_t boundary_before_ = 0;  // the starts of this instant
};

}  // namespace stakemine::network
