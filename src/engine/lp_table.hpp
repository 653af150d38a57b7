// SPDX-License-Identifier: Apache-2.0
/// Splits a program's actors into logical processes, numbered from 0 in the order of their actors.
#pragma once

#include "stakemine/core/assert.hpp"
#include "stakemine/engine/program.hpp"

#include "engine/misuse.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace stakemine::engine {

struct LpSlice {
  ActorRange actors;
  ActorGroup* group = nullptr;
  Placement placement = Placement::arena;
  bool starts_group = false;  ///< whether it contains the group's first actor
};

class LpTable {
 public:
  /// \param lp_size actors per logical process in the arena; 0 = default_lp_size for each group.
  LpTable(const Program& program, std::uint32_t lp_size);

  [[nodiscard]] const std::vector<LpSlice>& slices() const noexcept { return slices_; }
  /// Returns the LP of an actor. O(log groups). \throws UserError if it does not exist.
  [[nodiscard]] std::size_t lp_of(ActorId actor) const {
    const auto part = std::ranges::partition_point(
        parts_, [actor](const Part& one) { return one.actors.first + one.actors.count <= actor; });
    if (part == parts_.end())
      refuse_misuse("a message was sent to an actor that does not exist; expected one that Program::add has returned");
    const std::uint32_t offset = actor - part->actors.first;
    return part->first_lp + (part->shift >= 0 ? offset >> part->shift : offset / part->lp_size);
  }

 private:
  struct Part {
    ActorRange actors;
    std::uint32_t lp_size = 1;
    std::size_t first_lp = 0;
    int shift = -1;  ///< log2(lp_size) if that is a power of two, to avoid a division per message; otherwise −1
  };

  std::vector<Part> parts_;
  std::vector<LpSlice> slices_;
};

}  // namespace stakemine::engine
