// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/round_history.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>

namespace stakemine::protocol {

bool RoundHistory::keeps(Round round) const {
  return (round - 1) % stride_ == 0 || std::ranges::binary_search(wanted_, round);
}

void RoundHistory::add(const RoundRecord& record) {
  STAKEMINE_ASSERT(record.round == totals_.rounds() + 1, "rounds are added in order");
  totals_.add(record.metrics);
  last_ = record;
  if (!keeps(record.round)) return;
  kept_.push_back(record);
  const bool wants_every_round = !wanted_.empty() && wanted_.back() == kEveryRound;
  if (wants_every_round || kept_.size() <= kMaximum + wanted_.size()) return;
  stride_ *= 2;
  std::erase_if(kept_, [this](const RoundRecord& round) { return !keeps(round.round); });
}

std::vector<RoundRecord> RoundHistory::kept() const {
  std::vector<RoundRecord> rounds = kept_;
  if (totals_.rounds() > 0 && rounds.back().round != last_.round) rounds.push_back(last_);
  return rounds;
}

}  // namespace stakemine::protocol
