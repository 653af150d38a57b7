// SPDX-License-Identifier: Apache-2.0
#include "protocol/checks/overlap_verification.hpp"

#include "stakemine/config/description.hpp"

#include "core/interruption.hpp"

#include <algorithm>

namespace stakemine::protocol {

const config::ObjectDescription& OverlapVerification::Options::description() {
  static const auto described =
      config::Description<Options>("overlap_verification",
                                   "Finds updates that share their positions with earlier ones.")
          .field("threshold", &Options::threshold,
                 "Share of common non-zero positions from which the later of two updates is wrong.",
                 {.dimension = config::Dimension::share, .range = {.minimum = 0, .maximum = 1, .open_minimum = true}});
  return described;
}

// Accepts every range. This rule compares no copies; find_wrong() compares the updates with each other instead.
Verdict OverlapVerification::do_judge(std::span<const UpdateCopy> copies, double /*draw*/) const {
  return {Verdict::Kind::accepted, copies.front().value};
}

std::vector<std::size_t> OverlapVerification::find_wrong(std::span<const SentUpdate> updates) const {
  std::vector<std::size_t> wrong;
  if (updates.empty()) return wrong;
  // For each position, the earlier updates that are not zero there.
  std::vector<std::vector<std::uint32_t>> earlier_at(updates.front().values.size());
  std::vector<std::uint32_t> nonzero_count(updates.size());
  std::vector<std::uint32_t> common_count;  // [earlier updates]
  for (std::uint32_t update = 0; update < updates.size(); ++update) {
    interruption_point();

    // Count this update's non-zero positions, and how many of them it has in common with each earlier update.
    common_count.assign(update, 0);
    for (std::size_t position = 0; position < earlier_at.size(); ++position) {
      if (updates[update].values[position] == 0) continue;
      ++nonzero_count[update];
      for (const std::uint32_t earlier : earlier_at[position]) ++common_count[earlier];
      earlier_at[position].push_back(update);
    }

    // The update is wrong if it overlaps too much with an earlier update of another miner.
    for (std::uint32_t earlier = 0; earlier < update; ++earlier) {
      if (common_count[earlier] == 0 || updates[earlier].miner == updates[update].miner) continue;
      const double larger_count = std::max(nonzero_count[earlier], nonzero_count[update]);
      const double overlap = common_count[earlier] / larger_count;
      if (overlap < options_.threshold) continue;
      wrong.push_back(update);
      break;
    }
  }
  return wrong;
}

}  // namespace stakemine::protocol
