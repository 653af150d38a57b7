// SPDX-License-Identifier: Apache-2.0
/// Slashes offences and, at the end of an epoch, pays rewards by accepted work, by contributions or by the validators'
/// consensus. Changed stakes also change the next round's allocation.
#pragma once

#include "stakemine/protocol/round_record.hpp"

#include "protocol/books/offence_book.hpp"
#include "protocol/round_stage.hpp"
#include "protocol/run_parts.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

class SettlePayments final : public RoundStage {
 public:
  static constexpr Metric kMetrics[] = {
      {"reward_gini", "", Combine::last, MetricGroup::fairness},
      {"reward_hhi", "", Combine::last, MetricGroup::fairness},
      {"reward_nakamoto", "", Combine::last, MetricGroup::fairness},
      {"reward_entropy", "", Combine::last, MetricGroup::fairness},
      {"reward_theil", "", Combine::last, MetricGroup::fairness},
      {"reward_jain", "", Combine::last, MetricGroup::fairness},
      {"stake_gini", "", Combine::last, MetricGroup::fairness},
      {"stake_hhi", "", Combine::last, MetricGroup::fairness},
      {"stake_nakamoto", "", Combine::last, MetricGroup::fairness},
      {"stake_entropy", "", Combine::last, MetricGroup::fairness},
      {"stake_theil", "", Combine::last, MetricGroup::fairness},
      {"stake_jain", "", Combine::last, MetricGroup::fairness},
  };

  /// \param parts must outlive this.
  explicit SettlePayments(RunParts& parts);

  [[nodiscard]] std::string_view name() const override { return "settle_payments"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  void serialize(Archive& archive) override;
  /// Pays the last window of an asynchronous run first, because only now is it known to be the last.
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  /// The input of the payroll, with the columns that are the same in all rounds.
  [[nodiscard]] incentive::PayrollRound payroll_round(Round round) const;
  /// [holders] the accepted work without the updates that the aggregation has rejected. Clear it after its use.
  [[nodiscard]] std::span<const std::uint64_t> paid_work(const RoundState& round);
  void clear_paid_work(const RoundState& round);
  [[nodiscard]] bool some_miner_is_jailed(Round round) const;
  /// Records how equally rewards and stakes are distributed among the miners. Not in every round, if there are many.
  void record_fairness(RoundRecord& record) const;

  RunParts& parts_;
  MinerIndex miners_;
  OffenceBook offences_;
  std::uint64_t rounds_in_jail_ = 0;
  mutable bool is_settling_ = false;  // It stays set if a user's rule has ended the run, which then does not call it again.
  std::vector<std::uint64_t> work_;  // [holders] accepted work; used if updates were rejected or there are validators
};

}  // namespace stakemine::protocol
