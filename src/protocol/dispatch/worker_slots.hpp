// SPDX-License-Identifier: Apache-2.0
/// Numbers the slots of the workers, and keeps those that are in use in order. Every operation takes O(1).
///
/// The first slot of each worker has the worker's index. A further one is added when the worker first needs it, and
/// then stays with that worker. So the memory follows the chunks that are really open.
#pragma once

#include <cstdint>
#include <vector>

namespace stakemine::protocol {

inline constexpr std::uint32_t kNoChunkSlot = ~std::uint32_t{0};

/// Has one doubly linked list for each worker. A slot is in at most one of them.
class SlotLists {
 public:
  explicit SlotLists(std::uint32_t workers) : ends_(workers) {}

  /// These three return kNoChunkSlot if there is no such slot.
  [[nodiscard]] std::uint32_t first(std::uint32_t worker) const { return ends_[worker].first; }
  [[nodiscard]] std::uint32_t last(std::uint32_t worker) const { return ends_[worker].last; }
  [[nodiscard]] std::uint32_t next(std::uint32_t slot) const { return links_[slot].next; }

  void append(std::uint32_t worker, std::uint32_t slot) {
    if (slot >= links_.size()) links_.resize(slot + std::size_t{1});
    Ends& ends = ends_[worker];
    links_[slot] = {.previous = ends.last};
    if (ends.last == kNoChunkSlot) {
      ends.first = slot;
    } else {
      links_[ends.last].next = slot;
    }
    ends.last = slot;
  }
  void remove(std::uint32_t worker, std::uint32_t slot) {
    Ends& ends = ends_[worker];
    const auto [previous, next] = links_[slot];
    if (previous == kNoChunkSlot) {
      ends.first = next;
    } else {
      links_[previous].next = next;
    }
    if (next == kNoChunkSlot) {
      ends.last = previous;
    } else {
      links_[next].previous = previous;
    }
  }

 private:
  struct Ends {
    std::uint32_t first = kNoChunkSlot;
    std::uint32_t last = kNoChunkSlot;
  };
  struct Links {
    std::uint32_t previous = kNoChunkSlot;
    std::uint32_t next = kNoChunkSlot;
  };

  std::vector<Ends> ends_;    // [workers]
  std::vector<Links> links_;  // [slots]
};

class WorkerSlots {
 public:
  /// \param may_have_several is false if no worker ever has two open chunks. No lists are then kept.
  WorkerSlots(std::uint32_t workers, bool may_have_several)
      : workers_(workers),
        may_have_several_(may_have_several),
        taken_(may_have_several ? workers : 0),
        free_(may_have_several ? workers : 0) {
    if (!may_have_several) return;
    for (std::uint32_t worker = 0; worker < workers; ++worker) free_.append(worker, worker);
  }

  [[nodiscard]] bool may_have_several() const { return may_have_several_; }
  [[nodiscard]] std::uint32_t owner_of(std::uint32_t slot) const {
    return slot < workers_ ? slot : further_owners_[slot - workers_];
  }
  /// Returns the slot that the worker has had in use for the longest time, or its first slot if it uses none.
  [[nodiscard]] std::uint32_t oldest(std::uint32_t worker) const {
    const std::uint32_t slot = may_have_several_ ? taken_.first(worker) : kNoChunkSlot;
    return slot == kNoChunkSlot ? worker : slot;
  }
  /// Returns the slot that the same worker has taken after this one, or kNoChunkSlot. This one must be in use.
  [[nodiscard]] std::uint32_t next(std::uint32_t slot) const {
    return may_have_several_ ? taken_.next(slot) : kNoChunkSlot;
  }

  [[nodiscard]] std::uint32_t take(std::uint32_t worker) {
    if (!may_have_several_) return worker;
    std::uint32_t slot = free_.last(worker);
    if (slot == kNoChunkSlot) {
      slot = workers_ + static_cast<std::uint32_t>(further_owners_.size());
      further_owners_.push_back(worker);
    } else {
      free_.remove(worker, slot);
    }
    taken_.append(worker, slot);
    return slot;
  }
  void give_back(std::uint32_t slot) {
    if (!may_have_several_) return;
    taken_.remove(owner_of(slot), slot);
    free_.append(owner_of(slot), slot);
  }

 private:
  std::uint32_t workers_;
  bool may_have_several_;
  std::vector<std::uint32_t> further_owners_;  // of the slots that follow the first ones
  SlotLists taken_;                            // in the order in which they were taken
  SlotLists free_;
};

}  // namespace stakemine::protocol
