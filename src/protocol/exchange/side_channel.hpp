// SPDX-License-Identifier: Apache-2.0
/// A second base class for a workload whose miners can send more than their updates.
#pragma once

namespace stakemine::protocol {

class SideChannel {
 public:
  virtual ~SideChannel() = default;
  /// Whether the coordinator has got anything without noise that depends on a miner's data. Epsilon is then infinite.
  [[nodiscard]] virtual bool has_leaked() const = 0;
};

}  // namespace stakemine::protocol
