// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/worker_timeline.hpp"

#include <algorithm>
#include <array>

#include <gtest/gtest.h>

namespace stakemine::protocol::worker_timeline_test {

VirtualTime at(std::int64_t time_ns) {
  return VirtualTime{Duration{time_ns}};
}

// The chunks should begin at 1, 2 and 3, but a slow thread ends them at 10, 20 and 30.
TEST(WorkerTimeline, ChunksDoNotOverlapInAnyOrderOfResponses) {
  std::array<std::uint32_t, 3> order{0, 1, 2};
  for (bool has_order = true; has_order; has_order = std::ranges::next_permutation(order).found) {
    WorkerTimeline timeline;
    std::array<WorkerTimeline::Interval, 3> chunks;
    for (const std::uint32_t chunk : order) {
      const std::int64_t number = chunk + 1;
      chunks.at(chunk) = timeline.add(at(number), at(10 * number));
    }
    EXPECT_TRUE(std::ranges::all_of(chunks, [](const auto& chunk) { return chunk.began <= chunk.done; }));
    std::ranges::sort(chunks, {}, [](const auto& chunk) { return std::pair{chunk.began, chunk.done}; });
    EXPECT_TRUE(chunks[0].done <= chunks[1].began && chunks[1].done <= chunks[2].began);
  }
}

TEST(WorkerTimeline, AChunkWhoseResponseIsLostLiesBetweenItsNeighbours) {
  WorkerTimeline timeline;
  timeline.add(at(1), at(10));
  timeline.add(at(25), at(30));
  timeline.forget_before(at(1));
  const WorkerTimeline::Interval lost = timeline.add(at(2), at(20));
  EXPECT_EQ(lost.began, at(10));
  EXPECT_EQ(lost.done, at(20));
}

TEST(WorkerTimeline, TwoChunksThatOvertookAnUnfinishedOneEndBeforeIt) {
  WorkerTimeline timeline;
  EXPECT_EQ(timeline.add(at(1), at(20), at(2)).done, at(2));
  const WorkerTimeline::Interval second = timeline.add(at(2), at(21), at(4));
  EXPECT_EQ(second.began, at(2));
  EXPECT_EQ(second.done, at(4));
}

}  // namespace stakemine::protocol::worker_timeline_test
