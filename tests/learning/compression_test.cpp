// SPDX-License-Identifier: Apache-2.0
// What the reference cases of tests/support/vectors/compress.json do not cover.
#include "stakemine/core/random.hpp"

#include "learning/training/compressions.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::learning::compression_test {
namespace {

using testing::ElementsAre;

using Numbers = std::vector<double>;

Numbers rounded(const Compression& member, Numbers numbers) {
  member.round(numbers);
  return numbers;
}

Numbers normal_numbers(std::size_t count, std::uint64_t seed) {
  KeyedRandom random{seed, Purpose::test};
  Numbers numbers(count);
  for (double& number : numbers) number = random.normal();
  return numbers;
}

TEST(TopK, SelectsTheSameAsSorting) {
  const TopK member{{.count = 37, .share = {}, .block = 200}};
  Numbers numbers = normal_numbers(1000, 1);
  for (std::size_t i = 0; i < numbers.size(); i += 3) numbers[i] = std::round(numbers[i]);  // many equal ones
  std::vector<std::size_t> places, expected;
  member.select(numbers, places);
  for (std::size_t first = 0; first < numbers.size(); first += 200) {
    std::vector<std::size_t> block(200);
    for (std::size_t i = 0; i < block.size(); ++i) block[i] = first + i;
    std::ranges::stable_sort(block, std::greater{}, [&](std::size_t i) { return std::abs(numbers[i]); });
    std::sort(block.begin(), block.begin() + 37);
    expected.insert(expected.end(), block.begin(), block.begin() + 37);
  }
  EXPECT_EQ(places, expected);
}

TEST(Quantize, PowersOfTwoAreTheNearestLevels) {
  const Quantize member{{.bits = 3, .levels = Levels::powers_of_two, .block = {}}};  // levels 0, 1/4, 1/2, 1 of 8
  EXPECT_THAT(rounded(member, {8, 6, 5.9, 3, 2.9, 1, 0.99, -1, -0.99, 0}), ElementsAre(8, 8, 4, 4, 2, 2, 0, -2, 0, 0));
}

TEST(Cast, RoundsLikeTheHardware) {
  Numbers numbers = normal_numbers(1000, 2), expected;
  for (std::size_t i = 0; i < numbers.size(); ++i) numbers[i] = std::ldexp(numbers[i], static_cast<int>(i % 320) - 170);
  for (const double number : numbers) expected.push_back(static_cast<double>(static_cast<float>(number)));
  EXPECT_EQ(rounded(Cast{{NumberFormat::float32}}, numbers), expected);
}

TEST(Cast, RoundsSmallAndLargeHalves) {
  constexpr double kInfinity = std::numeric_limits<double>::infinity();
  const double least = std::ldexp(1, -24);  // the smallest number above 0 in float16
  EXPECT_THAT(
      rounded(Cast{{NumberFormat::float16}}, {65504, 65519, 65520, -1e5, 0.5 * least, 0.51 * least, 1.5 * least}),
      ElementsAre(65504, 65504, kInfinity, -kInfinity, 0, least, 2 * least));
}

std::vector<config::Choice<Compression>> list_of(std::initializer_list<const char*> names) {
  std::vector<config::Choice<Compression>> list;
  for (const char* name : names) list.push_back(Compression::family().choose(name));
  return list;
}

TEST(UpdateCompressor, WhatIsLeftOutIsSentLater) {
  const UpdateCompressor compressor{list_of({"sign"}), 1};
  ASSERT_TRUE(compressor.has_residual());
  Numbers residual(50), sent(50), wanted(50);
  for (std::uint64_t round = 0; round < 20; ++round) {
    Numbers update = normal_numbers(50, 10 + round);
    for (std::size_t i = 0; i < 50; ++i) wanted[i] += update[i];
    compressor.compress(update, residual);
    for (std::size_t i = 0; i < 50; ++i) sent[i] += update[i];
  }
  for (std::size_t i = 0; i < 50; ++i) EXPECT_NEAR(sent[i] + residual[i], wanted[i], 1e-12);
}

TEST(UpdateCompressor, SendsUpdatesThatAreNotFiniteAsTheyAre) {
  const UpdateCompressor compressor{list_of({"cast"}), 0.5};
  Numbers update{1, std::numeric_limits<double>::infinity(), 0.1}, residual{1, 2, 3};
  const Numbers before = update;
  compressor.compress(update, residual);
  EXPECT_EQ(update, before);
  EXPECT_THAT(residual, ElementsAre(1, 2, 3));
  update = {1e300, 0.5, 0.25};  // too large for float32
  compressor.compress(update, residual);
  EXPECT_TRUE(std::isinf(update[0]));
  EXPECT_THAT(residual, ElementsAre(0, 0, 0));
}

TEST(UpdateCompressor, DoesNothingWithoutCompressions) {
  const UpdateCompressor compressor{{}, 1};
  EXPECT_FALSE(compressor.compresses() || compressor.has_residual());
  EXPECT_EQ(compressor.message_bytes(10, 4), 40U);
}

}  // namespace
}  // namespace stakemine::learning::compression_test
