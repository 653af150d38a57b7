// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/errand_timers.hpp"

#include "stakemine/core/random.hpp"

#include <set>
#include <utility>

#include <gtest/gtest.h>

namespace stakemine::protocol::errand_timers_test {
namespace {

TEST(ErrandTimers, ComeInTheOrderOfASortedSet) {
  KeyedRandom random{1, Purpose::test, 0, 0};
  ErrandTimers timers;
  std::set<std::pair<VirtualTime, std::uint64_t>> sorted;
  for (std::uint64_t id = 0; id < 20'000; ++id) {
    ASSERT_EQ(timers.empty(), sorted.empty());
    if (sorted.empty() || random.below(2) == 0) {
      const VirtualTime due{Duration{random.below(50)}};
      timers.push({due, id});
      sorted.emplace(due, id);
    } else {
      ASSERT_EQ(timers.top().id, sorted.begin()->second);
      timers.pop();
      sorted.erase(sorted.begin());
    }
  }
}

}  // namespace
}  // namespace stakemine::protocol::errand_timers_test
