// SPDX-License-Identifier: Apache-2.0
#include "experiment/setup/row_orders.hpp"

#include "stakemine/core/random.hpp"

#include <algorithm>
#include <numeric>

namespace stakemine::experiment {

void RowOrders::bring_stake_forward() {
  const auto counts = [&](double stake) { return stake > 0 && !config_.identity.refuses(stake, 0); };
  std::span<std::uint32_t> up_to_stake;
  for (const MinerGroup& group : config_.miners) {
    const std::uint64_t count = group.count.value_or(0);
    if (count == 0 || !group.stake || (group.stake->is_constant() && !counts(group.stake->constant()))) continue;
    if (!group.rows.first_place || group.stake->length() < group.rows.total) return;
    const auto stakes = group.stake->make();
    KeyedRandom unused{0, Purpose::stake};
    const std::span<std::uint32_t> rest = order(group.rows).subspan(*group.rows.first_place + group.first_member);
    std::size_t position = 0;
    while (position < rest.size() && !counts(stakes->sample(rest[position], unused))) ++position;
    if (position < count) return;
    if (position < rest.size() && up_to_stake.empty() && are_drawn(group.rows)) up_to_stake = rest.first(position + 1);
  }
  if (!up_to_stake.empty()) std::rotate(up_to_stake.begin(), up_to_stake.end() - 1, up_to_stake.end());
}

std::span<const std::uint32_t> RowOrders::rows(const TakenRows& taken, std::uint64_t first, std::uint64_t count) {
  if (!taken.first_place) return {};
  if (orders_.empty()) bring_stake_forward();
  return order(taken).subspan(*taken.first_place + first, count);
}

std::span<std::uint32_t> RowOrders::order(const TakenRows& taken) {
  const std::uint64_t total = taken.total;
  std::vector<std::uint32_t>& drawn = orders_[{total, taken.ordered_rows}];
  if (drawn.empty() && total > 0) {
    drawn.resize(total);
    std::iota(drawn.begin(), drawn.end(), 0U);
    KeyedRandom random{config_.seed, Purpose::row_order, total};
    shuffle(std::span{drawn}.subspan(taken.ordered_rows), random);
  }
  return drawn;
}

}  // namespace stakemine::experiment
