// SPDX-License-Identifier: Apache-2.0
#include "network/outage/shifted_outages.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>

namespace stakemine::network {

ShiftedOutages::ShiftedOutages(std::span<const Outage> recorded, VirtualTime end, std::uint64_t copy) : end_(end) {
  if (!recorded.empty() && recorded.back().until == kNever) {
    permanent_ = recorded.last(1);
    end_ = recorded.back().from;
    recorded = recorded.first(recorded.size() - 1);
  }
  if (!recorded.empty() && recorded.front().from == VirtualTime{}) {
    join_ = recorded.first(1);
    begin_ = recorded.front().until;
    recorded = recorded.subspan(1);
  }
  // The multiples of the golden ratio spread evenly, however many there are.
  const double share = std::fmod(static_cast<double>(copy) / std::numbers::phi, 1.0);
  pivot_ = std::min(end_, later(begin_, duration_from_seconds(share * seconds(end_ - begin_))));
  after_pivot_ = {std::ranges::upper_bound(recorded, pivot_, {}, &Outage::until), recorded.end()};
  before_pivot_ = {recorded.begin(), std::ranges::lower_bound(recorded, pivot_, {}, &Outage::from)};
}

Outage ShiftedOutages::at(std::uint64_t index) const {
  if (index < join_.size()) return join_.front();
  index -= join_.size();
  if (index < after_pivot_.size()) {
    const Outage rest = after_pivot_[index].rest_from(pivot_);
    const Duration earlier = pivot_ - begin_;
    return {rest.from - earlier, rest.until - earlier};
  }
  index -= after_pivot_.size();
  if (index < before_pivot_.size()) {
    const Outage& outage = before_pivot_[index];
    const Duration delay = end_ - pivot_;
    return {outage.from + delay, std::min(outage.until, pivot_) + delay};
  }
  index -= before_pivot_.size();
  return index < permanent_.size() ? permanent_.front() : Outage{};
}

}  // namespace stakemine::network
