// SPDX-License-Identifier: Apache-2.0
/// The features that only the conflicts of /protocol/accumulate name (features.hpp).
#pragma once

#include "experiment/config/features.hpp"

namespace stakemine::experiment::features {

constexpr Feature kAccumulate{"accumulate", "/protocol/accumulate", [](Of f) { return f.config.protocol.accumulate; }};
constexpr Feature kRingsOfUpdates{"an exchange in rings without accumulate", kRings.pointer,
                                  [](Of f) { return kRings.is_on(f) && !kAccumulate.is_on(f); }};
constexpr Feature kPeersOfUpdates{"an exchange among miners without accumulate", kPeers.pointer,
                                  [](Of f) { return kPeers.is_on(f) && !kAccumulate.is_on(f); }};
constexpr Feature kGatherOrGossip{R"(the exchange "all_gather" or "gossip")", kPeers.pointer,
                                  [](Of f) { return kPeers.is_on(f) && !kAllReduce.is_on(f); },
                                  R"(expected "all_reduce", "tree" or "hub")"};
constexpr Feature kCheckedCompression{"compression with verification", kCompression.pointer,
                                      [](Of f) { return kCompression.is_on(f) && kVerification.is_on(f); }};
constexpr Feature kLearnedCompression{"compression in a task that learns", kCompression.pointer,
                                      [](Of f) { return kCompression.is_on(f) && f.task.training() != nullptr; }};
constexpr Feature kTreeOfSums{"accumulate in a tree", kAccumulate.pointer,
                              [](Of f) { return kTree.is_on(f) && kAccumulate.is_on(f); }};
constexpr Feature kRowTimesStake{R"(the task "row_times_stake")", "/task",
                                 [](Of f) { return f.config.task.is<tasks::RowTimesStakeTask>(); }};

}  // namespace stakemine::experiment::features
