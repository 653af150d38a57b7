// SPDX-License-Identifier: Apache-2.0
/// The config section "exchange": how updates travel. `{"type": "hub", "compression": ["sign"], "error_feedback": 1}`,
/// or the bare name of a pattern. `calc compress` requests contain the same section.
#pragma once

#include "stakemine/learning/compression.hpp"
#include "stakemine/learning/fragments.hpp"
#include "stakemine/network/exchange_pattern.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::protocol {

/// How miners go on computing while updates travel.
struct OverlapConfig {
  std::uint64_t steps = 0;  ///< local steps that a miner makes before it needs the result of an exchange, in [0, 1e6]
  double keep = 0;          ///< share of its own parameters that it keeps when it takes over the result, in [0, 1]
  double backward = 0;      ///< share of a round's last step during which its update is already being sent, in [0, 1)
  static const config::ObjectDescription& description();
};

struct ExchangeConfig {
  using Combiner = network::ExchangePattern::Combiner;

  config::Choice<network::ExchangePattern> pattern = network::ExchangePattern::family().choose("hub");
  std::vector<config::Choice<learning::Compression>> compression;  ///< in this order
  double error_feedback = 0;                                       ///< in [0, 1]
  std::uint64_t fragments = 1;                                     ///< each round exchanges one, in turn
  OverlapConfig overlap;
  /// For the change of the model, in this order. Absent or empty: miners get the whole model.
  std::optional<std::vector<config::Choice<learning::Compression>>> download_compression{};
  static const config::ObjectDescription& description();

  [[nodiscard]] bool is_hub() const { return pattern.make()->combiner() == Combiner::coordinator; }
  [[nodiscard]] bool is_tree() const { return pattern.make()->combiner() == Combiner::aggregators; }
  [[nodiscard]] bool is_gossip() const { return pattern.make()->combiner() == Combiner::groups; }
  /// Whether aggregators have a time limit, after which they go on without missing updates.
  [[nodiscard]] bool may_end_early() const;
  /// Whether miners exchange updates directly, without the hub.
  [[nodiscard]] bool is_direct() const { return pattern.make()->ring_rules().has_value(); }
  /// Whether a miner's steps neither begin with a message of the coordinator nor end with one to it.
  [[nodiscard]] bool has_own_clocks() const {
    return !(is_hub() || is_tree()) || overlap.steps > 0 || overlap.backward > 0;
  }
  /// Whether a step of the compression selects numbers, so that updates are sparse.
  [[nodiscard]] bool selects_numbers() const;
  /// Whether partial sums of the updates travel around one ring of all miners.
  [[nodiscard]] bool is_all_reduce() const;
  [[nodiscard]] learning::ModelSharing sharing() const { return {fragments, overlap.steps, overlap.keep}; }
  [[nodiscard]] learning::UpdateCompressor compressor() const { return {compression, error_feedback}; }
  [[nodiscard]] bool compresses_downloads() const { return download_compression && !download_compression->empty(); }
  [[nodiscard]] learning::UpdateCompressor download_compressor() const;
};

}  // namespace stakemine::protocol
