// SPDX-License-Identifier: Apache-2.0
#include "learning/placement/coordinator_placement.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::learning {

const config::ObjectDescription& CoordinatorPlacement::Options::description() {
  using Self = Options;
  static const auto described =
      config::Description<Self>("coordinator_placement",
                                "The coordinator holds all training rows and assigns shards of them in every round.")
          .field("shards", &Self::shards, "Total number of shards.",
                 {.range = config::at_least(1), .relief = config::one_per_miner("too few shards")})
          .field("shards_per_miner", &Self::shards_per_miner,
                 "Number of shards per miner. Default: 4, or fewer if there are not enough rows.",
                 {.range = config::at_least(1)})
          .check([](const Self& options, const config::ReportError& report_error) {
            if (options.shards && options.shards_per_miner)
              report_error("shards_per_miner", "excludes shards; give one of the two");
          });
  return described;
}

Partition CoordinatorPlacement::do_place(Dataset& data, const PlacementRequest& request) const {
  const std::uint64_t rows = data.train_count;
  std::uint64_t shards = std::min(rows, kDefaultShardsPerMiner * request.miners);
  if (options_.shards) {
    shards = *options_.shards;
    if (shards > rows)
      throw UserError(fmt::format("shards: {} are too many for {} training rows; legal: 1 to {}", shards, rows, rows));
  } else if (options_.shards_per_miner) {
    if (*options_.shards_per_miner > rows / request.miners)
      throw UserError(
          fmt::format("shards_per_miner: {} shards for each of {} miners are more than the {} training rows",
                      *options_.shards_per_miner, request.miners, rows));
    shards = *options_.shards_per_miner * request.miners;
  }
  shuffle_training_rows(data, request.seed);
  return equal_partition(static_cast<std::uint32_t>(rows), shards);
}

}  // namespace stakemine::learning
