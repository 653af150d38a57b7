// SPDX-License-Identifier: Apache-2.0
/// Says how a service has routed its requests, without the noise of the draws.
#pragma once

#include "stakemine/core/archive.hpp"

#include <cstdint>

namespace stakemine::protocol {

/// The figures of one miner. Those of several windows can be added up.
struct Routing {
  double by_weight = 0;         ///< the requests that it would get if all miners were always available
  std::uint64_t offered = 0;    ///< all requests that arrived while the coordinator took it to be available
  std::uint64_t handovers = 0;  ///< how often it has failed after getting requests, which then went to others

  Routing& operator+=(const Routing& other) {
    by_weight += other.by_weight;
    offered += other.offered;
    handovers += other.handovers;
    return *this;
  }
  void serialize(Archive& archive) { archive(by_weight, offered, handovers); }
};

}  // namespace stakemine::protocol
