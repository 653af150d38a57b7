// SPDX-License-Identifier: Apache-2.0
/// Estimates how much of a retry a miner can return in time. One late reply loses all its shards.
///
/// The estimate counts the miner's speed in this round, its route with TCP, and an equal part of each link that it
/// shares with other miners of the retry. It misses other delays, such as pauses or a busy coordinator. A miner that
/// has failed must therefore also be in time if the unexplained part of its first response grows with its load.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/network/network.hpp"

#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <vector>

namespace stakemine::protocol {

struct RunParts;

struct RetryLoad {
  std::uint64_t shards = 0;
  std::uint64_t results = 0;  ///< one for each range of shards
};

/// A miner that may get a retry.
struct RetryHelper {
  MinerIndex miner = 0;
  std::uint64_t allocation = 1;  ///< its own shards in this round, but at least 1
  double first_response_s = 0;   ///< how long these have taken; 0: not known
  bool has_failed = false;       ///< in this round
  RetryLoad load{};              ///< what it has got so far
};

/// It serves one retry.
class RetryTimes {
 public:
  /// \param parts must outlive this.
  RetryTimes(const RunParts& parts, Round round);

  /// From now on, the miner takes its part of the shared links on its routes.
  void add_sharer(MinerIndex miner);
  /// Returns the time from the sending of the load until its reply has arrived.
  [[nodiscard]] double expected_s(MinerIndex miner, const RetryLoad& load) const;
  /// Whether the miner is expected to return the load in time.
  [[nodiscard]] bool fits(MinerIndex miner, const RetryLoad& load) const {
    return expected_s(miner, load) <= allowed_s_;
  }
  /// Returns how many of the offered shards the helper can add to its load, as one further result.
  [[nodiscard]] std::uint64_t shards_that_fit(const RetryHelper& helper, std::uint64_t offered) const;

 private:
  enum class Links : std::uint8_t { free, shared };

  /// Returns the links of the miner's route that others may use too. The list is valid until the next call.
  [[nodiscard]] const std::vector<network::RouteLink>& shared_links(MinerIndex miner,
                                                                    network::Direction direction) const;
  [[nodiscard]] double time_alone_s(const network::Transfer& message) const;
  [[nodiscard]] double message_s(const network::Transfer& message, Links links) const;
  [[nodiscard]] double both_messages_s(MinerIndex miner, const RetryLoad& load, Links links) const;
  [[nodiscard]] double compute_s(MinerIndex miner, std::uint64_t shards) const;
  /// Returns the time on free links, together with what the estimate has missed in the helper's first response.
  [[nodiscard]] double observed_s(const RetryHelper& helper, const RetryLoad& load) const;

  const RunParts* parts_;
  const network::Network* network_;  // null under the wall clock
  Round round_;
  double allowed_s_;
  std::unordered_map<std::size_t, std::uint32_t> sharers_;  // by RouteLink::id
  mutable std::vector<network::RouteLink> route_;
};

}  // namespace stakemine::protocol
