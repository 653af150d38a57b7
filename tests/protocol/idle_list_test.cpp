// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/idle_list.hpp"

#include "stakemine/core/random.hpp"

#include <vector>

#include <gtest/gtest.h>

namespace stakemine::protocol::idle_list_test {
namespace {

TEST(IdleList, BehavesLikeAVector) {
  KeyedRandom random{1, Purpose::test, 0, 0};
  IdleList list;
  std::vector<std::uint32_t> plain;
  for (std::uint32_t worker = 0; worker < 2000; ++worker) {
    if (plain.empty() || random.below(2) == 0) {
      list.push_back({worker});
      plain.push_back(worker);
    } else {
      const std::size_t position = random.below(plain.size());
      list.erase(position);
      plain.erase(plain.begin() + static_cast<std::ptrdiff_t>(position));
    }
    ASSERT_EQ(list.empty(), plain.empty());
    ASSERT_EQ(list.size(), plain.size());
    for (std::size_t position = 0; position < plain.size(); ++position)
      ASSERT_EQ(list[position].worker, plain[position]);
  }
}

}  // namespace
}  // namespace stakemine::protocol::idle_list_test
