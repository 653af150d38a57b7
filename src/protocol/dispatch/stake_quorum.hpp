// SPDX-License-Identifier: Apache-2.0
/// With a quorum of stake, the coordinator waits until the miners that have responded hold a given share of the stake
/// of all miners that it has asked.
///
/// The quorum uses the stakes of the current round, including delegated stake. In rings and gossip, miners join the
/// exchange in the order in which they become ready, until together they hold the required share of the stake. If the
/// deadline passes without the quorum, the round then waits for the retries of all missing shards.
#pragma once

#include "stakemine/engine/scatter_gather.hpp"

#include "protocol/messages.hpp"

#include <cstdint>
#include <span>

namespace stakemine::protocol {

class StakeQuorum final : public engine::WaitCondition {
 public:
  /// \param stakes has an entry for every miner. \param other is a second condition that also ends the wait, or null.
  /// The arguments must outlive the request.
  StakeQuorum(double share, std::span<const engine::ActorId> asked, std::span<const std::uint64_t> stakes,
              engine::WaitCondition* other)
      : asked_(asked), stakes_(stakes), other_(other) {
    // Allow for rounding errors, so that three of thirty equal stakes reach a share of 0.1.
    constexpr double kTolerance = 1e-9;
    for (const engine::ActorId actor : asked) needed_ += static_cast<double>(stakes[miner_of(actor)]);
    needed_ *= share * (1 - kTolerance);
  }

  /// Counts the response of `asked_[index]`, and returns whether the wait ends. Without stake, no quorum is reached.
  [[nodiscard]] bool is_met_by(std::uint64_t index) override {
    held_ += static_cast<double>(stakes_[miner_of(asked_[index])]);
    const bool is_other_met = other_ != nullptr && other_->is_met_by(index);
    return is_other_met || is_reached();
  }
  [[nodiscard]] bool breaks_ties() const override { return true; }
  [[nodiscard]] bool is_reached() const { return held_ > 0 && held_ >= needed_; }

 private:
  std::span<const engine::ActorId> asked_;
  std::span<const std::uint64_t> stakes_;
  engine::WaitCondition* other_;
  double needed_ = 0;
  double held_ = 0;
};

}  // namespace stakemine::protocol
