// SPDX-License-Identifier: Apache-2.0
/// Holds the values that a SharingLine needs for each transfer of a batch, in a form that fits into the cache.
#pragma once

#include "network/water_filling.hpp"

#include <bit>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::network {

/// Transfers start in any order, so reading the slot of each would cost a cache miss. With equal work and penalties,
/// needs and weights differ only by rounding. One byte then holds how far both are from those of the first slot, in
/// units of the last place. For other slots, and for those of the lowest ranks, it says that the slot must be read.
class LineStarts {
 public:
  struct Start {
    double need = 0, weight = 0;
    std::uint32_t rank = 0, position = 0;
  };

  /// \param links and \param slots must outlive this; there is at least one slot. \param work of each.
  LineStarts(const WaterFilling& links, std::span<const std::uint32_t> slots, double work)
      : all_(links.slots_),
        slots_(slots),
        work_(work),
        low_ranks_(static_cast<std::uint32_t>(links.slots() / kSlotsPerLowRank)),
        need_origin_(bits_of(read(0).need) - kOffsets / 2),
        weight_origin_(bits_of(read(0).weight) - kOffsets / 2),
        codes_(slots.size(), kReadTheSlot) {}

  /// Makes later calls of at() fast. Threads may note different positions at the same time.
  [[gnu::always_inline]] void note(std::uint32_t position) {
    const Start start = read(position);
    const std::uint64_t need = bits_of(start.need) - need_origin_, weight = bits_of(start.weight) - weight_origin_;
    if (need < kOffsets && weight < kOffsets && start.rank >= low_ranks_)
      codes_[position] = static_cast<std::uint8_t>(need * kOffsets + weight);
  }

  /// The rank is exact if it is below `boundary`; otherwise it is only known not to be.
  [[nodiscard, gnu::always_inline]] Start at(std::uint32_t position, std::uint32_t boundary) const {
    const std::uint64_t code = codes_[position];
    if (code == kReadTheSlot || boundary > low_ranks_) return read(position);
    return {std::bit_cast<double>(need_origin_ + code / kOffsets),
            std::bit_cast<double>(weight_origin_ + code % kOffsets), low_ranks_, position};
  }

 private:
  static constexpr std::uint64_t kOffsets = 16, kSlotsPerLowRank = 128;
  static constexpr std::uint8_t kReadTheSlot = 0;

  [[nodiscard]] static std::uint64_t bits_of(double number) { return std::bit_cast<std::uint64_t>(number); }
  [[nodiscard, gnu::always_inline]] Start read(std::uint32_t position) const {
    const WaterFilling::Slot& slot = all_[slots_[position]];
    return {slot.need_of(work_), slot.weight(), slot.rank, position};
  }

  std::span<const WaterFilling::Slot> all_;
  std::span<const std::uint32_t> slots_;
  double work_;
  std::uint32_t low_ranks_;
  std::uint64_t need_origin_, weight_origin_;
  std::vector<std::uint8_t> codes_;  // [slots]
};

}  // namespace stakemine::network
