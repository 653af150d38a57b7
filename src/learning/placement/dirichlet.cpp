// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "learning/data/class_rows.hpp"
#include "learning/placement/miner_held_placements.hpp"
#include "learning/placement/shares.hpp"

namespace stakemine::learning {

const config::ObjectDescription& DirichletPlacement::Options::description() {
  static const auto described =
      config::Description<Options>("dirichlet_placement", "Each class is divided among the miners by random shares.")
          .field("alpha", &Options::alpha,
                 "Parameter of the Dirichlet distribution. Small: few classes per miner; large: nearly equal class "
                 "proportions.",
                 {.range = config::between(1e-3, 1e6)});
  return described;
}

Partition DirichletPlacement::do_place(Dataset& data, const PlacementRequest& request) const {
  KeyedRandom random{request.seed, Purpose::shard_shuffle};
  const auto rows = shuffled_rows_by_class(data, random);
  std::vector<std::vector<std::uint32_t>> rows_of(request.miners);
  for (const auto& list : rows) {
    const auto counts = rows_of_shares(static_cast<std::uint32_t>(list.size()),
                                       dirichlet_shares(request.miners, options_.alpha, random));
    std::uint32_t next = 0;
    for (std::size_t miner = 0; miner < counts.size(); ++miner) {
      append_rows(rows_of[miner], list, {next, next + counts[miner]});
      next += counts[miner];
    }
  }
  return give_lists_to_miners(data, rows_of);
}

}  // namespace stakemine::learning
