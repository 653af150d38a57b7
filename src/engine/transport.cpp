// SPDX-License-Identifier: Apache-2.0
#include "stakemine/engine/transport.hpp"

#include "engine/misuse.hpp"

namespace stakemine::engine {

bool Transport::carry(const Batch&, VirtualTime, std::span<VirtualTime>) {
  return false;
}

void Transport::cancel_late(Batch::Way, VirtualTime, std::uint64_t) {}

ConstantDelay::ConstantDelay(Duration delay) : delay_(delay) {
  check_use(delay.count() >= 1, "ConstantDelay: the delay is not positive; expected at least 1 ns");
}

}  // namespace stakemine::engine
