// SPDX-License-Identifier: Apache-2.0
/// The members that RoundRecord and RoundTotals had in 0.1.0. They are copies of the metrics, for reading only. The
/// library fills them in each record that it hands to an observer or returns. It neither reads nor stores them.
#pragma once

#include "stakemine/core/running_sum.hpp"

#include <cstdint>
#include <optional>

// clang-format off
/// Calls X(type, name) for each metric that was a member of RoundRecord.
#define STAKEMINE_FOR_EACH_OLD_METRIC(X)                                                                               \
  X(double, virtual_time_s) X(double, duration_s)                                                                      \
  X(std::uint64_t, shards) X(std::uint64_t, participants) X(std::uint64_t, results) X(std::uint64_t, rejected)         \
  X(bool, updated) X(std::uint64_t, messages) X(std::uint64_t, bytes)                                                  \
  X(std::optional<double>, train_loss) X(std::optional<double>, test_loss) X(std::optional<double>, test_accuracy)     \
  X(std::optional<double>, test_rmse) X(std::optional<double>, parameter_norm)                                         \
  X(double, attacker_weight_share) X(std::optional<double>, attack_success) X(std::optional<double>, attack_rejected)  \
  X(std::optional<double>, honest_rejected) X(std::optional<double>, attack_let_through)                               \
  X(double, last_compute_s) X(double, last_transfer_s)                                                                 \
  X(std::uint64_t, lost_shards) X(std::uint64_t, reassigned_shards) X(std::uint64_t, late_messages)                    \
  X(double, vain_s) X(double, reassign_s)                                                                              \
  X(std::optional<double>, staleness_mean) X(std::optional<double>, staleness_most)                                    \
  X(std::uint64_t, lost_messages) X(std::uint64_t, retransmissions) X(std::uint64_t, duplicates)                       \
  X(std::optional<double>, commit_attempts) X(std::optional<double>, commit_latency_s)                                 \
  X(std::optional<double>, checked_shards) X(std::optional<double>, wrong_results)                                     \
  X(std::optional<double>, wrong_caught) X(std::optional<double>, accepted_results)                                    \
  X(std::optional<double>, accepted_wrong) X(std::optional<double>, right_rejected)                                    \
  X(std::optional<double>, checking_s)                                                                                 \
  X(std::optional<double>, reward_gini) X(std::optional<double>, reward_hhi) X(std::optional<double>, reward_nakamoto) \
  X(std::optional<double>, reward_entropy) X(std::optional<double>, reward_theil)                                      \
  X(std::optional<double>, reward_jain)                                                                                \
  X(std::optional<double>, stake_gini) X(std::optional<double>, stake_hhi) X(std::optional<double>, stake_nakamoto)    \
  X(std::optional<double>, stake_entropy) X(std::optional<double>, stake_theil) X(std::optional<double>, stake_jain)
// clang-format on

// The members have no attribute `deprecated`: g++ would then warn in programs that only create or copy a record.
#define STAKEMINE_DECLARE_OLD_METRIC(type, name) type name = {};  // NOLINT(bugprone-macro-parentheses)

/// Declares the old members at the end of RoundRecord. A base class would break its aggregate initialisation.
#define STAKEMINE_OLD_ROUND_MEMBERS                           \
  STAKEMINE_FOR_EACH_OLD_METRIC(STAKEMINE_DECLARE_OLD_METRIC) \
  std::uint64_t first_question = 0, questions = 0

namespace stakemine::protocol {

struct RoundRecord;
class RoundTotals;

/// Copies the metrics of a record to its old members.
void fill_old_members(RoundRecord& record);

/// Deprecated: use MetricTotal. The mean over the rounds in which a value is present.
struct RunningMean {
  std::uint64_t count = 0;
  RunningSum sum;

  [[nodiscard]] std::optional<double> value() const {
    return count == 0 ? std::nullopt : std::optional{sum.value() / static_cast<double>(count)};
  }
};

/// Deprecated: use `totals["messages"]`, and so on. This is the base class of RoundTotals.
struct OldRoundTotals {
  std::uint64_t without_update = 0;
  std::uint64_t messages = 0, bytes = 0, shards = 0, participants = 0, rejected = 0;
  std::uint64_t lost_shards = 0, reassigned_shards = 0, late_messages = 0;
  std::uint64_t incomplete = 0;  ///< rounds in which shards were lost
  RunningSum vain_s, reassign_s, duration_s, last_compute_s, last_transfer_s, attacker_weight_share;
  RunningMean attack_rejected, honest_rejected, attack_let_through, commit_latency_s;
  double commit_latency_largest_s = 0;
  /// All of these are 0 in a run without verification.
  struct Checks {
    std::uint64_t rounds = 0, shards = 0, results = 0;
    std::uint64_t checked_shards = 0, wrong_results = 0, wrong_caught = 0;
    std::uint64_t accepted_results = 0, accepted_wrong = 0, right_rejected = 0;
    RunningSum checking_s;
  } checks;
};

/// Copies the totals of the metrics to the old members.
void fill_old_members(RoundTotals& totals);

}  // namespace stakemine::protocol
