// SPDX-License-Identifier: Apache-2.0
#include "network/rings/ring_paths.hpp"

#include "stakemine/core/random.hpp"
#include "stakemine/network/exchange_pattern.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::network::ring_paths_test {
namespace {

struct RandomRing {
  // Some seeds have few different times, and some have times that rise or fall around the ring.
  RandomRing(std::uint64_t seed, std::size_t count) {
    KeyedRandom random{seed, Purpose::test};
    const double spread_s = seed % 4 == 0 ? 0 : static_cast<double>(count) * random.uniform();
    for (std::size_t i = 0; i < count; ++i) {
      piece_s.push_back(seed % 3 == 0 ? static_cast<double>(1 + random.below(3)) : 0.5 + random.uniform());
      departs_s.push_back(spread_s * random.exponential());
    }
    if (seed % 5 == 0) std::ranges::sort(piece_s);
    if (seed % 10 == 0) std::ranges::reverse(piece_s);
  }

  void expect_recurrence(const std::vector<double>& found_s, std::uint64_t steps) const {
    const std::size_t count = piece_s.size();
    std::vector<double> now_s(count), next_s(count);
    for (std::size_t i = 0; i < count; ++i) now_s[i] = departs_s[i] + piece_s[i];
    for (std::uint64_t step = 1; step < steps; ++step, now_s.swap(next_s))
      for (std::size_t i = 0; i < count; ++i)
        next_s[i] = std::max(now_s[(i + count - 1) % count], now_s[i]) + piece_s[i];
    for (std::size_t i = 0; i < count; ++i) ASSERT_NEAR(found_s[i], now_s[i], 1e-13 * now_s[i]) << "node " << i;
  }

  std::vector<double> piece_s, departs_s;
};

TEST(LongestRingPaths, SolveTheRecurrence) {
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    SCOPED_TRACE(seed);
    const std::size_t count = 2 + seed % 47;
    const RandomRing ring{seed, count};
    for (const std::uint64_t steps : {count - 1, 2 * (count - 1)})
      ring.expect_recurrence(longest_ring_paths(ring.piece_s, ring.departs_s, steps), steps);
  }
}

TEST(LongestRingPaths, GiveTheTimesOfALargeRing) {
  const std::size_t count = 2 * kLeastNodesOfClosedForm;
  const RandomRing ring{1, count};
  std::vector<double> ready_s = ring.departs_s;
  std::ranges::rotate(ready_s, ready_s.begin() + 1);
  ring.expect_recurrence(ring_times(ring.piece_s, ready_s), 2 * (count - 1));
}

}  // namespace
}  // namespace stakemine::network::ring_paths_test
