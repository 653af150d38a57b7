// SPDX-License-Identifier: Apache-2.0
#include "core/radix_sort.hpp"

#include "stakemine/core/random.hpp"

#include "core/sort_by_key.hpp"
#include "support/block_runners.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>

#include <gtest/gtest.h>

namespace stakemine::radix_sort_test {
namespace {

TEST(RadixSort, SortsByKeyAndIsStable) {
  for (const std::size_t size : {0UL, 1UL, 2UL, 24UL, 25UL, 512UL, 50'000UL}) {
    for (const std::uint64_t range : {1ULL, 7ULL, 3000ULL, 1ULL << 45, ~0ULL}) {
      KeyedRandom random(size, Purpose::test, range);
      std::vector<KeyedIndex> entries;
      for (std::uint32_t i = 0; i < size; ++i) entries.push_back({~0ULL - random.below(range), i});
      std::vector<KeyedIndex> expected = entries;
      std::stable_sort(expected.begin(), expected.end(), [](const auto& a, const auto& b) { return a.key < b.key; });
      radix_sort(entries);
      ASSERT_EQ(entries.size(), expected.size());
      for (std::size_t i = 0; i < size; ++i) {
        ASSERT_EQ(std::uint64_t{entries[i].key}, std::uint64_t{expected[i].key});
        ASSERT_EQ(entries[i].index, expected[i].index) << size << ' ' << range;
      }
    }
  }
}

TEST(RadixSort, IsStableOnThreadsEvenIfOutliersLeaveMostEntriesInOnePart) {
  for (const std::uint64_t range : {1ULL, 2ULL, 3000ULL, ~0ULL}) {
    KeyedRandom random(1, Purpose::test, range);
    std::vector<KeyedIndex> entries;
    for (std::uint32_t i = 0; i < 100'003; ++i) entries.push_back({i < 64 ? 1ULL << i : random.below(range), i});
    std::vector<KeyedIndex> expected = entries;
    std::ranges::stable_sort(expected, {}, [](const KeyedIndex& entry) { return entry.key; });
    for (const BlockRunner& runner : {on_threads(3), backwards()}) {
      std::vector<KeyedIndex> sorted = entries;
      radix_sort(sorted, runner);
      EXPECT_TRUE(std::ranges::equal(sorted, expected, {}, &KeyedIndex::index, &KeyedIndex::index)) << range;
    }
  }
}

TEST(RadixSort, SortsNumbers) {
  for (const std::size_t size : {0UL, 5UL, 5000UL}) {
    KeyedRandom random(size, Purpose::test);
    std::vector<double> numbers;
    for (std::size_t i = 0; i < size; ++i)
      numbers.push_back(std::ldexp(random.normal(), static_cast<int>(random.below(25))));
    for (std::size_t i = 2; i < size; i += 3) numbers[i] = numbers[i - 1];
    if (size > 0) numbers.back() = -std::numeric_limits<double>::infinity();
    std::vector<std::uint32_t> order(size);
    std::iota(order.begin(), order.end(), 0U);
    std::ranges::stable_sort(order, {}, [&](std::uint32_t index) { return numbers[index]; });
    EXPECT_EQ(ascending_order(numbers), order);
    std::vector<double> sorted = numbers;
    std::ranges::sort(numbers);
    sort_numbers(sorted);
    EXPECT_EQ(sorted, numbers);
  }
  EXPECT_EQ(ascending_order(std::vector{0.0, -0.0, -1.0}), (std::vector<std::uint32_t>{2, 0, 1}));
}

TEST(RadixSort, SortsAnyItemsStablyInBothDirections) {
  const auto tens = [](std::uint64_t number) { return number / 10; };
  std::vector<std::uint64_t> numbers{25, 13, 21, 4, 17};
  sort_by_key(numbers, tens);
  EXPECT_EQ(numbers, (std::vector<std::uint64_t>{4, 13, 17, 25, 21}));
  sort_by_descending_key(numbers, tens);
  EXPECT_EQ(numbers, (std::vector<std::uint64_t>{25, 21, 13, 17, 4}));
}

}  // namespace
}  // namespace stakemine::radix_sort_test
