// SPDX-License-Identifier: Apache-2.0
/// The table of the messages in transit to which a FaultyTransport must still apply faults.
#include "protocol/faulty_transport.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

// Returns the slot at which the search for the key begins. This is Fibonacci hashing (Knuth, The Art of Computer
// Programming, volume 3, section 6.4).
std::size_t FaultyTransport::ChangedTable::home_of(const Key& key) const {
  constexpr std::uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
  const std::uint64_t hash = (key[0] * kGoldenRatio + key[1]) * kGoldenRatio;
  const std::size_t mask = slots_.size() - 1;
  return (hash >> 32U) & mask;
}

std::size_t FaultyTransport::ChangedTable::find(const Key& key) const {
  const auto has_other_key = [&key](const Slot& slot) {
    return slot.is_used() && (slot.key[0] != key[0] || slot.key[1] != key[1]);
  };
  const std::size_t mask = slots_.size() - 1;
  std::size_t index = home_of(key);
  while (has_other_key(slots_[index])) index = (index + 1) & mask;
  return index;
}

void FaultyTransport::ChangedTable::prefetch(const Key& key) const {
  if (!empty()) __builtin_prefetch(&slots_[home_of(key)]);
}

void FaultyTransport::ChangedTable::insert(const Key& key, const Changed& value) {
  constexpr std::size_t kMinSlots = 16;
  // Double the table when it is two thirds full.
  if (3 * size_ >= 2 * slots_.size()) {
    const std::size_t capacity = std::max(kMinSlots, 2 * slots_.size());
    const std::vector<Slot> old_slots = std::exchange(slots_, std::vector<Slot>(capacity));
    for (const Slot& old : old_slots)
      if (old.is_used()) slots_[find(old.key)] = old;
  }
  Slot& slot = slots_[find(key)];
  if (!slot.is_used()) ++size_;
  slot = {key, value};
}

std::optional<FaultyTransport::Changed> FaultyTransport::ChangedTable::take(const Key& key) {
  if (empty()) return std::nullopt;
  std::size_t gap = find(key);
  if (!slots_[gap].is_used()) return std::nullopt;
  const Changed value = slots_[gap].value;
  // Move later entries into the gap, so that no search ends too early (backward shift deletion). An entry stays where
  // it is if the move would put it before its home.
  const std::size_t mask = slots_.size() - 1;
  for (std::size_t next = (gap + 1) & mask; slots_[next].is_used(); next = (next + 1) & mask) {
    const std::size_t steps_from_home = (next - home_of(slots_[next].key)) & mask;
    const std::size_t steps_from_gap = (next - gap) & mask;
    if (steps_from_home < steps_from_gap) continue;
    slots_[gap] = slots_[next];
    gap = next;
  }
  slots_[gap].key[0] = kNoSource;  // This marks the slot as free.
  --size_;
  return value;
}

// Saves or restores the entries in the order of their keys, so that a checkpoint does not depend on the size of the
// table. In both cases, it then builds the table anew.
void FaultyTransport::ChangedTable::serialize(Archive& archive) {
  std::map<Key, Changed> sorted;
  for (const Slot& slot : slots_)
    if (slot.is_used()) sorted.emplace(slot.key, slot.value);
  archive(sorted);
  *this = {};
  for (const auto& [key, value] : sorted) insert(key, value);
}

}  // namespace stakemine::protocol
