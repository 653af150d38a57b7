// SPDX-License-Identifier: Apache-2.0
#include "tasks/owned_rows.hpp"

#include "stakemine/core/error.hpp"

#include "tasks/named_holders.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::tasks {
namespace {

learning::Partition place_among(const protocol::Population& holders, const learning::Placement& placement,
                                std::uint64_t seed, learning::Dataset& data) {
  learning::PlacementRequest request{.seed = seed, .miners = holders.size()};
  for (MinerIndex holder = 0; holder < holders.size(); ++holder)
    request.needs_data.push_back(holders.behavior(holder).needs_data());
  learning::Partition partition = placement.place(data, request);
  give_rows_by_name(holders, data, partition);
  return partition;
}

// The result has only groups and names.
protocol::Population owners_of(const protocol::Population& miners) {
  protocol::Population owners;
  owners.groups = miners.groups;
  for (MinerIndex miner = 0; miner < miners.size(); miner += miners.groups[miners.group[miner]].identities) {
    owners.group.push_back(miners.group[miner]);
    if (miner < miners.names.size()) owners.names.push_back(miners.names[miner]);
  }
  return owners;
}

// The identities take the rows in turn, because a placement may have sorted them by class.
learning::Partition deal_to_identities(const protocol::Population& owners, learning::Partition partition,
                                       learning::Dataset& data) {
  const auto identities_of = [&](MinerIndex owner) { return owners.groups[owners.group[owner]].identities; };
  std::vector<std::uint32_t> order, counts, first_miners;
  std::vector<std::string> names;
  for (MinerIndex owner = 0; owner < owners.size(); ++owner) {
    const learning::RowRange rows = partition.held[owner];
    first_miners.push_back(static_cast<std::uint32_t>(counts.size()));
    for (MinerIndex identity = 0; identity < identities_of(owner); ++identity) {
      std::uint32_t& count = counts.emplace_back();
      for (std::uint32_t row = rows.begin + identity; row < rows.end; row += identities_of(owner), ++count)
        order.push_back(row);
      if (!partition.names.empty()) names.push_back(partition.names[owner]);
    }
  }
  std::vector<std::uint32_t> dealt(owners.size());
  for (std::uint32_t& holder : partition.test_holders)
    if (holder != learning::Partition::kNobody) holder = first_miners[holder] + dealt[holder]++ % identities_of(holder);
  partition.held = learning::give_rows_to_miners(data, order, counts).held;
  partition.names = std::move(names);
  return partition;
}

}  // namespace

learning::Partition place_with_owners(const learning::Placement& placement, const TaskRequest& request,
                                      learning::Dataset& data) {
  if (request.population == nullptr || !placement.is_miner_held())
    return placement.place(data, {.seed = request.seed, .miners = request.miners});
  const protocol::Population& miners = *request.population;
  if (std::ranges::any_of(miners.groups, [](const protocol::PopulationGroup& group) { return group.identities > 1; })) {
    const protocol::Population owners = owners_of(miners);
    try {
      return deal_to_identities(owners, place_among(owners, placement, request.seed, data), data);
    } catch (const UserError&) {
      if (placement.column().empty()) throw;
    }
  }
  return place_among(miners, placement, request.seed, data);
}

}  // namespace stakemine::tasks
