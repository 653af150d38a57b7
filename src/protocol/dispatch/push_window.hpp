// SPDX-License-Identifier: Apache-2.0
/// A service without stealing *pushes* each request to its miner at once, where it waits for the first free core. A
/// busy miner thus loses no round trip between two requests.
///
/// The Dispatcher does this by prefetching. Each core has a *window* of requests that are on their way or wait for it.
/// The window is large enough to keep the core busy, so it does not matter that further requests wait at the
/// coordinator. A request joins the core that will be free first, which is the core that the miner would give it to.
#pragma once

#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/workload.hpp"

#include <cstdint>
#include <span>

namespace stakemine::protocol {

/// Returns the most requests that a window may have. The limit bounds the memory of all windows together.
[[nodiscard]] std::uint32_t largest_window(double workers, std::uint64_t requests);

/// Returns the time that a request of the mean length takes on one of the miner's cores, without a slowdown.
[[nodiscard]] double mean_service_s(const Population& population, const Workload& workload, MinerIndex miner);
/// Returns the time that it and its result travel, if the miner has its link to itself.
[[nodiscard]] double mean_round_trip_s(const Population& population, const Workload& workload, MinerIndex miner);
/// Returns the time for which they occupy the busier direction of that link.
[[nodiscard]] double mean_link_time_s(const Population& population, const Workload& workload, MinerIndex miner);

/// Returns the value of `prefetch` with which a run works. It is that of the config, unless requests are pushed and the
/// config has 0. Requires `dispatch`. Throws UserError if the traffic needs more than the largest window.
/// \param weights [miners] by which requests are routed.
[[nodiscard]] std::uint32_t used_prefetch(const ProtocolConfig& protocol, const Population& population,
                                          const Workload& workload, std::span<const std::uint64_t> weights);

}  // namespace stakemine::protocol
