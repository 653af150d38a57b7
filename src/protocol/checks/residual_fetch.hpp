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

  [[nodiscard]] Request request(RoundState& round) const;
  [[nodiscard]] std::optional<Duration> respond(const RoundState& round, std::size_t target, VirtualTime now) const;
  /// Whether the miner was asked, and has not answered.
  [[nodiscard]] bool misses(MinerIndex miner, const engine::Responses& responses) const;

 private:
  RunParts& parts_;
  std::vector<engine::ActorId> targets_;
  std::vector<std::uint64_t> bytes_;
  std::uint64_t residual_bytes_;
};

}  // namespace stakemine::protocol
