// SPDX-License-Identifier: Apache-2.0
/// Lets the laws follow single shards, although retries and backups cut ranges anew.
#pragma once

#include "stress/checker/checked_run.hpp"

#include <vector>

namespace stakemine::stress::checker {

/// Cuts a round's shards wherever one of its rows begins or ends. All shards of such a *span* have the same history.
class ShardSpans {
 public:
  ShardSpans(const CheckedRun& run, const CheckedRound& round)
      : wraps_at_(run.costs.may_wrap() ? run.costs.shards() : UINT64_MAX) {
    for (const HistoryRow& row : round.rows) {
      const std::uint64_t end = row.first_shard + row.shards;
      bounds_.insert(bounds_.end(), {row.first_shard, std::min(end, wraps_at_)});
      if (end > wraps_at_) bounds_.push_back(end - wraps_at_);
    }
    std::ranges::sort(bounds_);
    bounds_.erase(std::unique(bounds_.begin(), bounds_.end()), bounds_.end());
  }

  [[nodiscard]] std::size_t size() const { return bounds_.size() - 1; }
  [[nodiscard]] std::uint64_t shards(std::size_t span) const { return bounds_[span + 1] - bounds_[span]; }

  /// The spans of one of the round's rows.
  [[nodiscard]] std::vector<std::size_t> of(const HistoryRow& row) const {
    std::vector<std::size_t> spans;
    const std::uint64_t end = row.first_shard + row.shards;
    auto span = static_cast<std::size_t>(std::ranges::lower_bound(bounds_, row.first_shard) - bounds_.begin());
    for (; bounds_[span] < std::min(end, wraps_at_); ++span) spans.push_back(span);
    for (span = 0; end > wraps_at_ && bounds_[span] < end - wraps_at_; ++span) spans.push_back(span);
    return spans;
  }

 private:
  std::uint64_t wraps_at_;
  std::vector<std::uint64_t> bounds_{0};
};

}  // namespace stakemine::stress::checker
