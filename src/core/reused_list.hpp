// SPDX-License-Identifier: Apache-2.0
/// A list that is filled again and again keeps the memory of its largest use. These functions give that memory back
/// once a burst is over, so that the rest of the run can use it.
#pragma once

#include <cstddef>
#include <vector>

namespace stakemine {

/// Frees the unused memory of a large list that is mostly empty.
template <class Item>
void shrink_if_sparse(std::vector<Item>& list) {
  constexpr std::size_t kSmallBytes = 256'000;
  constexpr std::size_t kSparseFactor = 8;
  const bool is_large = list.capacity() * sizeof(Item) > kSmallBytes;
  if (is_large && list.size() < list.capacity() / kSparseFactor) list.shrink_to_fit();
}

/// Empties the list, and keeps about the memory that its last use has needed.
template <class Item>
void clear_for_reuse(std::vector<Item>& list) {
  shrink_if_sparse(list);
  list.clear();
}

}  // namespace stakemine
