// SPDX-License-Identifier: Apache-2.0
/// Finds the nearest neighbours of a row up to a weight, without sorting all of them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

namespace stakemine::aggregation {

/// Brings the nearest neighbours, as many as have the `wanted` weight, to the front. The farthest of them come last and
/// are sorted. O(n) on average; up to 128 neighbours are simply sorted.
template <class Neighbour, class DistanceOf, class WeightOf>
void put_nearest_first(std::vector<Neighbour>& neighbours, double wanted, const DistanceOf& distance_of,
                       const WeightOf& weight_of) {
  constexpr std::ptrdiff_t kMaxSorted = 128;
  const auto is_nearer = [&](const Neighbour& a, const Neighbour& b) { return distance_of(a) < distance_of(b); };
  auto first = neighbours.begin(), last = neighbours.end();
  while (last - first > kMaxSorted) {
    const auto middle = first + (last - first) / 2;
    std::nth_element(first, middle, last, is_nearer);
    double nearer_weight = 0;
    for (auto nearer = first; nearer != middle; ++nearer) nearer_weight += weight_of(*nearer);
    if (nearer_weight < wanted) {
      wanted -= nearer_weight;
      first = middle;
    } else {
      last = middle;
    }
  }
  std::sort(first, last, is_nearer);
}

}  // namespace stakemine::aggregation
