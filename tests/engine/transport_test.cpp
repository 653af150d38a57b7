// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/engine/transport.hpp"

#include <gtest/gtest.h>

namespace stakemine::engine::transport_test {
namespace {

TEST(ConstantDelay, IsTheSameForEveryMessage) {
  const ConstantDelay delay(Duration{10});
  EXPECT_EQ(delay.lookahead(), Duration{10});
  Message message;
  message.time = VirtualTime{Duration{3}};
  EXPECT_EQ(delay.arrival(message), VirtualTime{Duration{13}});
  message.time = kNever - Duration{5};
  EXPECT_EQ(delay.arrival(message), kNever) << "beyond the end of virtual time";
}

TEST(ConstantDelay, RefusesADelayOfZero) {
  EXPECT_THROW(ConstantDelay(Duration{0}), UserError);
}

}  // namespace
}  // namespace stakemine::engine::transport_test
