// SPDX-License-Identifier: Apache-2.0
/// The table of the messages in transit to which a FaultyTransport must still apply faults.
#include "stakemine/protocol/faulty_transport.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

// This is Fibonacci hashing (Knuth, The Art of Computer Programming, volume 3, section 6.4).
std::size_t FaultyTransport::ChangedTable::home_of(const Key& key) const {
  constexpr std::uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
  return ((key[0] * kGoldenRatio + key[1]) * kGoldenRatio >> 32U) & (slots_.size() - 1);
}

std::size_t FaultyTransport::ChangedTable::find(const Key& key) const {
  std::size_t index = home_of(key);
  while (slots_[index].is_used() && (slots_[index].key[0] != key[0] || slots_[index].key[1] != key[1]))
    index = (index + 1) & (slots_.size() - 1);
  return index;
}

void FaultyTransport::ChangedTable::prefetch(const Key& key) const {
  if (!empty()) __builtin_prefetch(&slots_[home_of(key)]);
}

void FaultyTransport::ChangedTable::insert(const Key& key, const Changed& value) {
  constexpr std::size_t kFewestSlots = 16;
  if (3 * size_ >= 2 * slots_.size())
    for (const Slot& old : std::exchange(slots_, std::vector<Slot>(std::max(kFewestSlots, 2 * slots_.size()))))
      if (old.is_used()) slots_[find(old.key)] = old;
  Slot& slot = slots_[find(key)];
  if (!slot.is_used()) ++size_;
  slot = {key, value};
}

// Later entries move into the gap unless that would put them before their home, so no search ends too early.
std::optional<FaultyTransport::Changed> FaultyTransport::ChangedTable::take(const Key& key) {
  if (empty()) return std::nullopt;
  std::size_t gap = find(key);
  if (!slots_[gap].is_used()) return std::nullopt;
  const Changed value = slots_[gap].value;
  const std::size_t mask = slots_.size() - 1;
  for (std::size_t next = (gap + 1) & mask; slots_[next].is_used(); next = (next + 1) & mask)
    if (((next - home_of(slots_[next].key)) & mask) >= ((next - gap) & mask))
      slots_[std::exchange(gap, next)] = slots_[next];
  slots_[gap].key[0] = kNoSource;
  --size_;
  return value;
}

// A checkpoint has the entries in the order of their keys, so it does not depend on the size of the table.
void FaultyTransport::ChangedTable::serialize(Archive& archive) {
  std::map<Key, Changed> sorted;
  for (const Slot& slot : slots_)
    if (slot.is_used()) sorted.emplace(slot.key, slot.value);
  archive(sorted);
  *this = {};
  for (const auto& [key, value] : sorted) insert(key, value);
}

}  // namespace stakemine::protocol
