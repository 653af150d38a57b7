// SPDX-License-Identifier: Apache-2.0
#include "input/json/number_text.hpp"

#include "stakemine/core/random.hpp"

#include <array>
#include <cmath>
#include <string>

#include <fmt/core.h>
#include <gtest/gtest.h>

namespace stakemine::config::number_text_test {
namespace {

void expect_text_of_fmt_around(double middle) {
  for (const double number : {std::nextafter(middle, 0.0), middle, std::nextafter(middle, 1e300), -middle}) {
    std::array<char, kNumberTextBytes + 1> text{};
    ASSERT_EQ(std::string(text.data(), write_number(text.data(), number)), fmt::format("{}", number));
    ASSERT_EQ(text.back(), 0);
  }
}

TEST(NumberText, EqualsThatOfFmtForAllSizesAndLengths) {
  KeyedRandom random{1, Purpose::test};
  for (int exponent = -20; exponent < 60; ++exponent) expect_text_of_fmt_around(std::ldexp(1, exponent));
  for (int exponent = -6; exponent < 19; ++exponent) {
    expect_text_of_fmt_around(std::pow(10, exponent));
    for (int draw = 0; draw < 900; ++draw)
      expect_text_of_fmt_around(std::stod(fmt::format("{:.{}f}e{}", random.uniform(), draw % 18, exponent)));
  }
}

}  // namespace
}  // namespace stakemine::config::number_text_test
