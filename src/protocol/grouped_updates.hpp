// SPDX-License-Identifier: Apache-2.0
/// Groups updates by a key, such as their shards or their miner.
#pragma once

#include "core/radix_sort.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// Calls `visit` once for each key, in ascending order, with the updates that have this key (ascending).
template <class Key, class Visit>
void for_each_group(std::size_t updates, const Key& key, const Visit& visit) {
  std::vector<KeyedIndex> keyed(updates);
  for (std::uint32_t update = 0; update < updates; ++update) keyed[update] = {key(update), update};
  radix_sort(keyed);
  std::vector<std::size_t> group;
  for (std::size_t i = 0; i < updates; ++i) {
    group.push_back(keyed[i].index);
    if (i + 1 < updates && keyed[i + 1].key == keyed[i].key) continue;
    visit(std::span<const std::size_t>{group});
    group.clear();
  }
}

}  // namespace stakemine::protocol
