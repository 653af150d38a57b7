// SPDX-License-Identifier: Apache-2.0
#include "protocol/checks/balanced_draw.hpp"

#include "protocol/checks/copy_dealer.hpp"

#include <algorithm>
#include <numeric>

#include <gtest/gtest.h>

namespace stakemine::protocol::balanced_draw_test {
namespace {

TEST(BalancedDraw, TakesAMinerWithRoomOrElseTheLeastOverloaded) {
  constexpr std::uint32_t kMiners = 37;
  KeyedRandom random{1, Purpose::allocation_order};
  std::vector<std::uint64_t> stakes(kMiners), sizes(150);
  for (std::uint64_t& stake : stakes) stake = 1000 + random.below(9000);
  std::ranges::sort(stakes, std::greater{});
  BalancedDraw draw{stakes};
  int overloads = 0;
  for (std::uint32_t absent = 0; absent < kMiners; ++absent) {
    for (std::uint32_t miner = 0; miner < kMiners; ++miner) draw.set_available(miner, miner != absent);
    for (std::uint64_t& size : sizes) size = 1 + random.below(30);
    const double fair = static_cast<double>(std::reduce(sizes.begin(), sizes.end())) /
                        static_cast<double>(std::reduce(stakes.begin(), stakes.end()) - stakes[absent]);
    std::vector<std::uint64_t> loads(kMiners);
    draw.begin_batch(sizes);
    for (const std::uint64_t size : sizes) {
      const auto holder = static_cast<std::uint32_t>(random.below(kMiners));
      std::vector<double> overload(kMiners);
      for (std::uint32_t miner = 0; miner < kMiners; ++miner)
        if (loads[miner] > 0)
          overload[miner] =
              std::max(0.0, static_cast<double>(loads[miner] + size) / static_cast<double>(stakes[miner]) - fair);
      overload[holder] = overload[absent] = HUGE_VAL;
      const std::uint32_t drawn = draw.draw(size, {&holder, 1}, random).value();
      ASSERT_NEAR(overload[drawn], std::ranges::min(overload), 1e-12);
      if (overload[drawn] > 0) ++overloads;
      loads[drawn] += size;
    }
    draw.end_batch();
  }
  EXPECT_GT(overloads, 100);
}

TEST(CopyDealer, DrawsASingleCopyByStakeAmongTheCheckers) {
  const std::vector<CheckerCandidate> miners{{100}, {60}, {30}, {10}, {5}};
  CopyDealer dealer{miners, 3, {1, Purpose::allocation_order}};
  std::vector<double> shares(miners.size());
  for (int batch = 0; batch < 10'000; ++batch) {
    ShardHolders holders{0};
    const CopyToDeal copy{7, &holders};
    shares[dealer.deal({&copy, 1}, CheckerChoice::Among::all).at(0).checker] += 1e-4;
  }
  EXPECT_EQ(shares[0] + shares[4], 0);
  EXPECT_NEAR(shares[1], 0.6, 0.02);
  EXPECT_NEAR(shares[3], 0.1, 0.02);
}

TEST(CopyDealer, ReplacesACheckerOnlyIfHalfOfThoseWhoMayCheckAreFree) {
  const std::vector<CheckerCandidate> miners{{60}, {10}, {10}, {10}, {10}};
  CopyDealer dealer{miners, 3, {1, Purpose::allocation_order}};
  for (const std::uint32_t busy : {1U, 2U, 3U}) dealer.set_state(busy, CheckerChoice::State::busy);
  EXPECT_TRUE(dealer.is_half_free());
  EXPECT_FALSE(dealer.may_replace({0, 1}, 1));
  dealer.set_state(3, CheckerChoice::State::free);
  EXPECT_TRUE(dealer.may_replace({0, 1}, 1));
  EXPECT_EQ(dealer.most_backups(17, 64), 0U);
  EXPECT_EQ(dealer.most_backups(4, 64), 2U);
}

}  // namespace
}  // namespace stakemine::protocol::balanced_draw_test
