// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/ranks.hpp"

#include "stakemine/core/archive.hpp"
#include "stakemine/core/random.hpp"

#include "core/branched_sum.hpp"
#include "core/tree_sum.hpp"

#include <cmath>
#include <condition_variable>
#include <mutex>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::ranks_test {
namespace {

struct Mail {
  std::mutex mutex;
  std::condition_variable arrived;
  std::map<std::pair<std::size_t, std::size_t>, std::deque<std::string>> queues;  // by sender and receiver
};

class ThreadRank final : public Ranks {
 public:
  ThreadRank(std::size_t own, std::size_t count, Mail& mail) : Ranks(own, count), mail_(mail) {}
  std::size_t bytes_sent = 0;

 private:
  std::vector<std::string> do_exchange(std::string message, IndexRange to, IndexRange from) override {
    std::unique_lock lock{mail_.mutex};
    for (std::size_t rank = to.begin; rank < to.end; ++rank)
      if (rank != own()) bytes_sent += mail_.queues[{own(), rank}].emplace_back(message).size();
    mail_.arrived.notify_all();
    std::vector<std::string> messages(from.size());
    for (std::size_t rank = from.begin; rank < from.end; ++rank) {
      if (rank == own()) continue;
      auto& queue = mail_.queues[{rank, own()}];
      mail_.arrived.wait(lock, [&] { return !queue.empty(); });
      messages[rank - from.begin] = queue.front();
      queue.pop_front();
    }
    return messages;
  }

  Mail& mail_;
};

void on_ranks(std::size_t count, const std::function<void(ThreadRank&)>& work) {
  Mail mail;
  std::vector<std::jthread> threads;
  for (std::size_t own = 0; own < count; ++own)
    threads.emplace_back([&, own] {
      ThreadRank rank{own, count, mail};
      work(rank);
    });
}

TEST(RanksSum, HasTheBitsOfTheTreeForAnyDivisionAndSendsFewVectors) {
  constexpr std::size_t kColumns = 64;
  const auto add = [](std::size_t index, std::span<double> sum) {
    KeyedRandom random{1, Purpose::test, index};
    for (double& number : sum) number += 0.1 * random.uniform();
  };
  KeyedRandom random{2, Purpose::test};
  for (int trial = 0; trial < 200; ++trial) {
    const std::size_t count = 4 + random.below(trial % 2 == 0 ? 40 : 2000), ranks = 1 + random.below(5);
    std::vector<std::size_t> begins{0, count};
    while (begins.size() <= ranks) begins.push_back(random.below(count + 1));
    std::ranges::sort(begins);
    std::vector<double> expected(kColumns);
    tree_sum(count, expected, add);
    on_ranks(ranks, [&](ThreadRank& rank) {
      const Division division{rank, begins};
      std::vector<double> sum(kColumns);
      branched_sum(division, sum, {}, [&](std::size_t index, std::span<double> to) {
        EXPECT_TRUE(division.own().contains(index));
        add(index, to);
      });
      EXPECT_EQ(sum, expected) << testing::PrintToString(begins);
      EXPECT_LE(static_cast<double>(rank.bytes_sent), 2 * std::log2(count) * kColumns * sizeof(double));
    });
  }
}

TEST(RanksDivision, BalancesWeightsAndSharesItemsWithTheChosenRanks) {
  on_ranks(2, [](ThreadRank& rank) {
    const Division miners = Division::by_weight(rank, std::vector<double>{6, 1, 2, 3});
    const Division rows = miners.by_owner(8, [](std::size_t row) { return row / 2; });
    std::vector<std::size_t> owner(8, rank.own());
    const auto item = [&](std::size_t row, Archive& archive) { archive(owner[row]); };
    rows.share(item, ShareWith::first_rank);
    EXPECT_EQ(owner.front(), rank.own());
    EXPECT_EQ(owner.back(), 1U);
    rows.share(item);
    EXPECT_THAT(owner, testing::ElementsAre(0, 0, 1, 1, 1, 1, 1, 1));
  });
}

}  // namespace
}  // namespace stakemine::ranks_test
