// SPDX-License-Identifier: Apache-2.0
/// Says how a service has routed its requests, without the noise of the draws.
#pragma once

#include "stakemine/core/archive.hpp"

#include <cstdint>

namespace stakemine::protocol {

/// The figures of one miner. Those of several windows can be added up.
///
/// A miner is *in service* from when the coordinator takes it to be available, until it is last heard before a failure
/// or the window's end. A request that arrives later counts for the miner that takes it over, so none counts twice.
struct Routing {
  double by_weight = 0;       ///< the requests that it would get if all miners were always available
  double expected = 0;        ///< its shares of the available weight, added up over all draws while it was in service
  std::uint64_t offered = 0;  ///< all requests that arrived while it was in service

  Routing& operator+=(const Routing& other) {
    by_weight += other.by_weight;
    expected += other.expected;
    offered += other.offered;
    return *this;
  }
  void serialize(Archive& archive) { archive(by_weight, expected, offered); }
};

}  // namespace stakemine::protocol
