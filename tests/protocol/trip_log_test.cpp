// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/trip_log.hpp"

#include <tuple>

#include <gtest/gtest.h>

namespace stakemine::protocol::trip_log_test {
namespace {

auto members_of(const RoundTrip& trip) {
  return std::tuple{trip.miner,        trip.has_arrived,  trip.holds_author, trip.tag,
                    trip.shards.first, trip.shards.count, trip.bytes,        trip.response_bytes,
                    trip.sent,         trip.departed,     trip.reached,      trip.ready,
                    trip.held,         trip.done,         trip.returned,     trip.ended};
}

TEST(TripLog, ReturnsEachTripAsItWasAdded) {
  KeyedRandom random{1, Purpose::speed};
  std::vector<RoundTrip> trips;
  TripLog log;
  for (std::uint32_t index = 0; index < 1000; ++index) {
    const auto number = [&] { return random.bits() >> (1 + index / 16); };
    const auto time = [&] { return index % 200 == 7 ? kNever : VirtualTime{Duration{number()}}; };
    trips.push_back({index,
                     index != 3,
                     index % 3 == 0,
                     number(),
                     {number(), 1},
                     number(),
                     number(),
                     time(),
                     time(),
                     time(),
                     time(),
                     Duration{number()},
                     time(),
                     time(),
                     VirtualTime{Duration{index / 100}}});
    log.add(trips.back());
  }
  ASSERT_EQ(log.size(), trips.size());
  for (std::size_t index = 0; index < trips.size(); ++index)
    ASSERT_TRUE(members_of(log[index]) == members_of(trips[index])) << index;
  for (std::size_t time = 0; time <= 10; ++time) EXPECT_EQ(log.ended_before(VirtualTime{Duration{time}}), 100 * time);
  EXPECT_FALSE(log.have_all_arrived());
}

}  // namespace
}  // namespace stakemine::protocol::trip_log_test
