// SPDX-License-Identifier: Apache-2.0
/// The bodies of the messages that carry the assignments of an asynchronous run.
#pragma once

#include "stakemine/engine/scatter_gather.hpp"

#include <cstdint>

namespace stakemine::protocol {

/// The body of an assignment. Network faults are drawn by the tag, with which it begins.
struct AssignmentBody {
  engine::ScatterItem item;
};

/// The body of an assignment of other shards than those of the first plan.
struct NewAssignmentBody {
  std::uint64_t tag = 0;
  std::uint32_t first_shard = 0;
  std::uint32_t shards = 0;
};

}  // namespace stakemine::protocol
