// SPDX-License-Identifier: Apache-2.0
/// Finds out which updates were computed correctly. Other miners compute copies of them, or the coordinator recomputes
/// them (an audit), until the verification rule has decided about all shards. Or the rule compares the updates with
/// each other.
#pragma once

#include "stakemine/protocol/round_stage.hpp"
#include "stakemine/protocol/run_outcome.hpp"
#include "stakemine/protocol/verification.hpp"

#include "protocol/work/residual_fetch.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/work/dispatched_copies.hpp"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

class VerifyUpdates final : public RoundStage {
 public:
  static constexpr bool kReadsUpdates = true;
  static constexpr Metric kMetrics[] = {
      {"checked_shards", "shards", Combine::sum, MetricGroup::verification},
      {"wrong_results", "updates", Combine::sum, MetricGroup::verification},
      {"wrong_caught", "updates", Combine::sum, MetricGroup::verification},
      {"accepted_results", "updates", Combine::sum, MetricGroup::verification},
      {"accepted_wrong", "updates", Combine::sum, MetricGroup::verification},
      {"right_rejected", "updates", Combine::sum, MetricGroup::verification},
      {"checking_s", "s", Combine::sum, MetricGroup::verification},
  };

  /// \param parts must outlive this.
  explicit VerifyUpdates(RunParts& parts);

  [[nodiscard]] std::string_view name() const override { return "verify_updates"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  std::optional<Request> on_responses(RoundState& round, const engine::Responses& responses,
                                      engine::Context& context) override;
  std::optional<Duration> respond(RoundState& round, std::size_t target, VirtualTime now) override {
    return residuals_ ? residuals_->respond(round, target, now) : parts_.exchange.respond(round, target, now);
  }
  void serialize(Archive& archive) override { archive(failed_checks_, verified_); }
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  void take_gathered_copies(RoundState& round);
  /// Decides all ranges by a rule that computes nothing again.
  void compare_updates(const RoundState& round);
  /// Returns nothing if no audit needs a residual.
  [[nodiscard]] std::optional<Request> fetch_residuals(RoundState& round);
  void take_residuals(RoundState& round, const engine::Responses& responses, VirtualTime now);
  /// Applies the rule to open ranges. Returns those for which it needs another copy.
  [[nodiscard]] std::vector<std::size_t> undecided(RoundState& round);
  [[nodiscard]] bool wants_more(RoundState& round, RangeToVerify& range);
  void recompute(RoundState& round, RangeToVerify& range);
  /// Assigns the next copies to miners that have responded in this round. Returns whether there are any.
  [[nodiscard]] bool assign_copies(RoundState& round, std::span<const std::size_t> open_ranges);
  /// Returns the request for the next copies of these ranges; nothing if no miner can compute one.
  [[nodiscard]] std::optional<Request> request_copies(RoundState& round, std::span<const std::size_t> open_ranges,
                                                      VirtualTime now);
  /// Makes idle miners available, if some range has no other miner left.
  void add_idle_miners(const RoundState& round, std::span<const std::size_t> open_ranges, VirtualTime now);
  /// A copy to compute.
  struct Copy {
    MinerIndex miner = 0;
    std::size_t range = 0;
    friend auto operator<=>(const Copy&, const Copy&) = default;
  };
  /// Draws at most one copy for each miner, and one for each range.
  [[nodiscard]] std::vector<Copy> draw_uniformly(const RoundState& round, std::span<const std::size_t> open_ranges);
  /// Draws as many copies for each range as it needs.
  [[nodiscard]] std::vector<Copy> draw_by_stake(const RoundState& round, std::span<const std::size_t> open_ranges);
  [[nodiscard]] std::optional<Request> next_request(RoundState& round, engine::Context& context);
  void take_copies(RoundState& round, const engine::Responses& responses);
  [[nodiscard]] std::optional<Request> conclude(RoundState& round, VirtualTime now);
  [[nodiscard]] std::optional<Request> retry_or_finish(RoundState& round, VirtualTime now);
  void note_offence(RoundState& round, const RangeToVerify& range, std::size_t update) const;
  [[nodiscard]] bool is_lone_quorum(const RoundState& round, const RangeToVerify& range) const;
  void finish(RoundState& round);

  RunParts& parts_;
  const Verification& rule_;
  std::uint64_t times_assigned_ = 0;  // number of batches of copies in this round
  std::vector<RangeToVerify> ranges_;
  std::uint64_t shards_to_verify_ = 0;        // of all ranges together
  std::vector<std::size_t> range_of_update_;  // [updates] index into ranges_
  std::vector<MinerIndex> available_;         // miners that have responded in this round
  std::vector<std::uint64_t> failed_checks_;  // [miners] number of updates that were found wrong, over all rounds
  std::vector<std::size_t> accepted_;         // accepted updates, ascending
  double audited_flops_ = 0;                  // work of the coordinator's audits in this round
  bool is_auditing_ = false;                  // the coordinator is busy with audits
  VerifiedWork verified_;
  std::vector<MinerIndex> caught_;          // by an audit in this round, ascending
  DispatchedCopies dispatched_;
  std::optional<ResidualFetch> residuals_;  // while its request is open
};

}  // namespace stakemine::protocol
