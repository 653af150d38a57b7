// SPDX-License-Identifier: Apache-2.0
/// The sizes and settings that the decision of `scale` compares, all under the seeds of the curve.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::study {

/// Refers to `LimitSearch::sizes[size].remedies[rank]`. The default is option 1, the first remedy of the largest size.
struct RemedyIndex {
  std::size_t size = 0, rank = 0;

  bool operator==(const RemedyIndex&) const = default;
  [[nodiscard]] SizedRemedy in(const LimitSearch& search) const {
    return {search.sizes[size].nodes, &search.sizes[size].remedies[rank]};
  }
};

/// A network of one size with one set of changes. Its figures are means over the seeds.
struct Scenario {
  std::uint64_t nodes = 0;
  std::optional<RemedyIndex> remedy{};  ///< absent for the config as written
  double round_s = 0;
  double throughput = 0;  ///< useful work per second on the user's own job, even if the remedy adds shards
  double speed_up = 0;    ///< relative to the median miner of the unchanged network; 0 if it is unknown
  double useful_share = 0, lost_share = 0, idle_share = 0;
  double delivered_share = 0;  ///< what is not lost, but no more than the quorum of the user's config asks for
};

struct Decision {
  Scenario best;                     ///< the fastest of those that do enough of the job
  std::optional<Scenario> faster{};  ///< the fastest scenario, if it is clearly faster but does too little of the job
  /// The best of the study's own sizes as written, and with option 1.
  std::optional<Scenario> as_written{}, with_first_option{};
  std::vector<Scenario> compared{};
};

}  // namespace stakemine::study
