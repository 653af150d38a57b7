// SPDX-License-Identifier: Apache-2.0
/// Keeps, of the replicated copies of each shard, the one on which more than half of them agree.
#pragma once

#include "stakemine/protocol/round_stage.hpp"
#include "stakemine/protocol/run_outcome.hpp"

#include "protocol/run_parts.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

class UpdateComparison;

/// Returns, for each range of shards, the first update that equals more than half of `copies` updates bit by bit. A
/// range without such a majority has no entry. The list is ascending.
[[nodiscard]] std::vector<std::size_t> majority_copies(const WorkPlan& plan, const UpdateComparison& comparison,
                                                       std::uint32_t copies);

class TakeMajority final : public RoundStage {
 public:
  static constexpr bool kReadsSingleResults = true;
  static constexpr bool kReadsUpdates = true;
  static constexpr std::span<const Metric> kMetrics{};  // It fills the columns of VerifyUpdates.

  /// \param parts must outlive this.
  explicit TakeMajority(RunParts& parts) : parts_(parts) {}

  [[nodiscard]] std::string_view name() const override { return "take_majority"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  void serialize(Archive& archive) override { archive(verified_); }
  void report(const RoundState&, RunOutcome& outcome) const override { outcome.verified = verified_; }

 private:
  /// Compares the majorities' decisions with the true results, and fills the round's columns about verification.
  /// \param accepted is the result of majority_copies().
  void count_wrong_copies(RoundState& round, std::span<const std::size_t> accepted);

  RunParts& parts_;
  VerifiedWork verified_;
};

}  // namespace stakemine::protocol
