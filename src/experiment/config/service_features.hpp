// SPDX-License-Identifier: Apache-2.0
/// The features that only the conflicts of a service and of a set-up name (features.hpp).
#pragma once

#include "experiment/config/check_allocation.hpp"
#include "experiment/config/features.hpp"
#include "protocol/dispatch/queue_properties.hpp"
#include "tasks/arrival_times.hpp"
#include "tasks/setup_of_task.hpp"

namespace stakemine::experiment::features {

constexpr Feature kArrivals{"arrivals", "/task/arrivals",
                            [](Of f) { return tasks::arrivals_of(f.config.task) != nullptr; }};
constexpr Feature kSetup{"setup", "/task/setup", [](Of f) { return tasks::setup_of(f.config.task) != nullptr; }};
constexpr Feature kGuided{R"(the queue "guided")", "/protocol/dispatch/queue",
                          [](Of f) { return protocol::queue_of(f.config.protocol).sizes_chunks; },
                          R"(expected "shared" or "by_stake")"};
constexpr Feature kLargeChunks{"a chunk of several shards", "/protocol/dispatch/chunk",
                               [](Of f) { return kDispatch.is_on(f) && f.config.protocol.dispatch->chunk > 1; }};
constexpr Feature kChunksOfMiners{"a chunk for all cores of a miner", "/protocol/dispatch/per_core", [](Of f) {
                                    return kDispatch.is_on(f) && f.config.protocol.dispatch->per_core == false;
                                  }};
constexpr Feature kChunkPolicy{"a policy for chunks", "/allocation/policy",
                               [](Of f) { return has_chunk_policy(f.config); }};

}  // namespace stakemine::experiment::features
