// SPDX-License-Identifier: Apache-2.0
/// Keeps totals over all rounds of a run, and a bounded number of its rounds.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/protocol/round_metrics.hpp"
#include "stakemine/protocol/round_record.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

namespace stakemine::protocol {

/// Keeps the rounds 1, 1 + s, 1 + 2s, … and the last one. The stride s is 1 at first and doubles whenever more than
/// kMaximum rounds would be kept, so the kept rounds depend only on the number of rounds. Not thread-safe.
class RoundHistory {
 public:
  static constexpr std::size_t kMaximum = 4096;
  /// If this is the last of the wanted rounds, all rounds are kept.
  static constexpr Round kEveryRound = std::numeric_limits<Round>::max();

  RoundHistory() = default;
  /// \param wanted rounds that are kept regardless of the stride, ascending.
  explicit RoundHistory(std::vector<Round> wanted) : wanted_(std::move(wanted)) {}

  /// \param record the next round.
  void add(const RoundRecord& record);
  /// The number of rounds so far, kept or not.
  [[nodiscard]] Round size() const { return totals_.rounds(); }
  /// The kept rounds, ascending. These are all rounds as long as there are at most kMaximum.
  [[nodiscard]] std::vector<RoundRecord> kept() const;
  [[nodiscard]] const RoundTotals& totals() const { return totals_; }

  void serialize(Archive& archive) { archive(stride_, kept_, last_, totals_); }

 private:
  [[nodiscard]] bool keeps(Round round) const;

  std::vector<Round> wanted_;
  Round stride_ = 1;
  std::vector<RoundRecord> kept_;
  RoundRecord last_;
  RoundTotals totals_;
};

}  // namespace stakemine::protocol
