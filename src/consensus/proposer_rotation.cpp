// SPDX-License-Identifier: Apache-2.0
#include "consensus/proposer_rotation.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>
#include <bit>
#include <limits>

namespace stakemine::consensus {
namespace {

__extension__ using Wide = __int128;

// A priority can reach total · ln(validators), which is less than 2^5 totals and must fit into 63 bits.
constexpr int kTotalBits = 56;

// Stands in place of the priority of a validator without stake.
constexpr std::int64_t kOutOfRotation = std::numeric_limits<std::int64_t>::min();

void centre_priorities(std::span<std::int64_t> priorities) {
  Wide sum = 0, members = 0;
  for (const std::int64_t priority : priorities) {
    if (priority == kOutOfRotation) continue;
    sum += priority;
    ++members;
  }
  for (std::int64_t& priority : priorities)
    if (priority != kOutOfRotation) priority -= static_cast<std::int64_t>(sum / members);
}

int shift_of(std::span<const std::uint64_t> stake) {
  std::uint64_t total = 0;
  for (const std::uint64_t one : stake)
    STAKEMINE_ASSERT(!__builtin_add_overflow(total, one, &total), "the total stake must fit into 64 bits");
  STAKEMINE_ASSERT(total > 0, "at least one validator must have stake");
  return std::max(0, static_cast<int>(std::bit_width(total)) - kTotalBits);
}

}  // namespace

void ProposerRotation::rescale(std::int64_t total) {
  if (total_ != 0 && total != total_)
    for (std::int64_t& priority : priority_)
      if (priority != kOutOfRotation) priority = static_cast<std::int64_t>(Wide{priority} * total / total_);
  total_ = total;
}

std::uint32_t ProposerRotation::next(std::span<const std::uint64_t> stake) {
  STAKEMINE_ASSERT(stake.size() == priority_.size(), "expected one stake per validator");
  const int shift = shift_of(stake);
  std::int64_t total = 0;
  for (const std::uint64_t one : stake) total += static_cast<std::int64_t>(one >> shift);
  rescale(total);
  bool members_changed = false;
  std::size_t proposer = priority_.size();
  for (std::size_t i = 0; i < priority_.size(); ++i) {
    const auto gained = static_cast<std::int64_t>(stake[i] >> shift);
    if ((gained == 0) != (priority_[i] == kOutOfRotation)) {
      // One that returns begins behind the others. With 0, a stay in jail would cancel the cost of its last turn.
      priority_[i] = gained == 0 ? kOutOfRotation : -(total + total / 8);
      members_changed = true;
    }
    if (gained == 0) continue;
    priority_[i] += gained;
    if (proposer == priority_.size() || priority_[i] > priority_[proposer]) proposer = i;
  }
  priority_[proposer] -= total;
  if (members_changed) centre_priorities(priority_);
  return static_cast<std::uint32_t>(proposer);
}

}  // namespace stakemine::consensus
