// SPDX-License-Identifier: Apache-2.0
/// Decides in which rounds intermittent attackers behave honestly.
#pragma once

#include "stakemine/protocol/population.hpp"

#include "protocol/round_state.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::protocol {

class IntermittentAttackers {
 public:
  /// \param population must outlive this.
  IntermittentAttackers(std::uint64_t seed, const Population& population);
  /// Sets RoundState::paused_attackers.
  void draw(RoundState& round) const;

 private:
  std::uint64_t seed_;
  const Population& population_;
  std::vector<MinerIndex> miners_;
};

}  // namespace stakemine::protocol
