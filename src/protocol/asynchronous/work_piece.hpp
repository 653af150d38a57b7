// SPDX-License-Identifier: Apache-2.0
/// The unit of work that miners of an asynchronous run repeat or check.
#pragma once

#include "protocol/asynchronous/pending_updates.hpp"
#include "protocol/books/ended_assignment.hpp"

#include <vector>

namespace stakemine::protocol {

/// Some shards on one model, with the updates that have arrived for them.
struct WorkPiece {
  struct Copy {
    EndedAssignment ended;
    UpdateHandle update;  ///< null for an honest copy, which equals the true value of the first one

    void serialize(Archive& archive) { archive(ended, update); }
  };
  ShardRange shards{};
  std::uint64_t finished_rounds = 0;  ///< the number of finished rounds when the first of the updates was ordered
  double draw = 0;                    ///< a random number in [0, 1) for the verification's decisions
  std::vector<Copy> copies{};         ///< the updates that have arrived; the first is the original
  std::vector<MinerIndex> asked{};    ///< the miners that were given the piece

  /// The miner whose update is checked. Requires an update.
  [[nodiscard]] MinerIndex author() const { return copies.front().ended.record.miner; }
  void serialize(Archive& archive) { archive(shards, finished_rounds, draw, copies, asked); }
};

}  // namespace stakemine::protocol
