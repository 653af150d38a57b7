// SPDX-License-Identifier: Apache-2.0
/// Merges the accepted results of a user's own work. The stages after it see only their hashes.
#pragma once

#include "network/tree/tree_network.hpp"
#include "protocol/books/result_merger.hpp"
#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace stakemine::protocol {

class MergeResults final : public RoundStage {
 public:
  static constexpr bool kReadsSingleResults = true;

  [[nodiscard]] static bool is_wanted(const ProtocolSetup& setup) { return setup.merger != nullptr; }

  explicit MergeResults(RunParts& parts) : merger_(*parts.setup.merger), tree_(parts.setup.tree) {}
  [[nodiscard]] std::string_view name() const override { return "merge_results"; }

  std::optional<Request> begin(RoundState& round, engine::Context&) override {
    std::vector<MinerShards> accepted;
    for (std::size_t update = 0; update < round.plan.size(); ++update) {
      accepted.push_back({.miner = round.plan.miner[update], .shards = round.plan.shards[update]});
      // The update of such work is a single number: the hash of its result.
      if (round.updates.is_stored()) accepted.back().update = round.updates.row(update).front();
    }
    const bool has_result = merger_.merge(std::move(accepted));
    if (has_result) {
      // Correct the simulated sizes of the results to their true sizes, and wait while the coordinator merges them.
      round.record.metrics.add(kBytes, merger_.uncounted_bytes());
      const Duration busy = merger_.spend_merging(results_at_coordinator(round.plan.size()));
      if (busy > Duration{0}) return Request{.timeout = busy};
      return std::nullopt;
    }

    // All results were empty. Make the aggregation refuse, so that the round applies nothing.
    round.combine = [](RoundState&, const aggregation::Updates&) {
      aggregation::Aggregate none;
      none.refusal = "all accepted results were empty";
      return none;
    };
    return std::nullopt;
  }

 private:
  /// Returns how many results the coordinator merges. If aggregators combine results, it gets at most one from each
  /// aggregator of the top level.
  [[nodiscard]] std::uint64_t results_at_coordinator(std::uint64_t accepted) const {
    if (tree_ == nullptr || tree_->relays_updates()) return accepted;
    const std::uint32_t top_level = tree_->shape().levels();
    return std::min<std::uint64_t>(accepted, tree_->shape().size_of(top_level));
  }

  ResultMerger& merger_;
  const network::TreeNetwork* tree_;
};

}  // namespace stakemine::protocol
