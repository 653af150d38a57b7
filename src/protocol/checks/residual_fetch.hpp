// SPDX-License-Identifier: Apache-2.0
/// Fetches the miners' residuals for an audit. With error feedback, an update can be recomputed only from its miner's
/// residual. The miner cannot invent a residual, because it has sent its hash with the previous update.
#pragma once

#include "protocol/run_parts.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::protocol {

class ResidualFetch {
 public:
  /// \param parts must outlive this. \param miners at least one, in any order.
  ResidualFetch(RunParts& parts, const std::vector<MinerIndex>& miners);

  /// Returns the request that asks the miners for their residuals, and counts it in the round's record.
  [[nodiscard]] Request request(RoundState& round) const;
  /// Returns how long the target needs to respond to a request that arrives `now`, or nothing if it never responds.
  [[nodiscard]] std::optional<Duration> respond(const RoundState& round, std::size_t target, VirtualTime now) const;
  /// Whether the miner was asked, and has not answered.
  [[nodiscard]] bool misses(MinerIndex miner, const engine::Responses& responses) const;

 private:
  RunParts& parts_;
  std::vector<engine::ActorId> targets_;  // in ascending order
  std::vector<std::uint64_t> bytes_;      // [targets] the size of each request, which is 0
  std::uint64_t residual_bytes_;
};

}  // namespace stakemine::protocol
