// SPDX-License-Identifier: Apache-2.0
#include "stakemine/aggregation/aggregator.hpp"

#include "stakemine/aggregation/distance_rules.hpp"
#include "stakemine/aggregation/location_rules.hpp"
#include "stakemine/aggregation/rules.hpp"
#include "stakemine/aggregation/trust_rules.hpp"
#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "aggregation/screening.hpp"
#include "config/member_calls.hpp"

#include <algorithm>
#include <optional>

#include <fmt/core.h>

namespace stakemine::aggregation {
namespace {

// Excluded rows lower W but not a fixed F, so attackers could stop a rule by sending infinities. If F was too large, this
// returns the same updates without the weight of those rows, in F as well.
std::optional<Updates> without_excluded_weight(Updates updates, const Screening& screening, const Aggregate& refused) {
  double excluded = 0;
  for (const std::size_t row : screening.rejected) excluded += updates.weights[row];
  if (excluded == 0 || updates.hostile.amount == 0 || !refused.refusal.starts_with("byzantine_weight:"))
    return std::nullopt;
  updates.hostile.amount = std::max(0.0, updates.hostile.amount - excluded);
  updates.weights = screening.weights;
  return updates;
}

}  // namespace

Aggregate Aggregator::try_aggregate(const Updates& updates, Memory& memory) const {
  const Screening screening = screen(updates);
  Aggregate out;
  out.rejected = screening.rejected;
  out.refusal = screening.refusal;
  const double total = screening.total_weight, hostile = screening.hostile_weight;
  const double limit = hostile_limit();
  if (out.refusal.empty() && limit < 1.0 && hostile >= limit * total)
    out.refusal =
        fmt::format("byzantine_weight: must be below {} of the total weight {}, but is {}", limit, total, hostile);
  if (!out.refused()) {
    out.result.assign(updates.rows.columns(), 0.0);
    config::call_member(*this, [&] { do_aggregate(screening.checked(updates), memory, out); });
    if (!out.refused() && out.result.size() != updates.rows.columns())
      config::refuse_result(*this, "gave a result of {} numbers; expected {}", out.result.size(),
                            updates.rows.columns());
  }
  if (!out.used_shares.empty() && out.used_shares.size() != updates.weights.size())
    config::refuse_result(*this, "gave {} used_shares; expected none, or one for each of the {} updates",
                          out.used_shares.size(), updates.weights.size());
  if (!out.refused()) return out;
  if (const auto rest = without_excluded_weight(updates, screening, out)) return try_aggregate(*rest, memory);
  out.result.clear();
  out.used_shares.clear();
  return out;
}

Aggregate Aggregator::try_aggregate(const Updates& updates) const {
  Memory first_round;
  return try_aggregate(updates, first_round);
}

Aggregate Aggregator::aggregate(const Updates& updates) const {
  Aggregate out = try_aggregate(updates);
  if (out.refused()) throw UserError(out.refusal);
  return out;
}

const config::Family<Aggregator>& Aggregator::family() {
  using config::member;
  static const config::Family<Aggregator> all{
      "aggregation",
      "Rules that combine the updates of a round.",
      {
          member<Mean, Aggregator>("mean", "The weighted mean. A single attacker can determine it.",
                                   "McMahan et al. 2017, arXiv:1602.05629"),
          member<CoordinateMedian, Aggregator>("coordinate_median", "The weighted median of each coordinate.",
                                               "Yin et al. 2018, arXiv:1803.01498"),
          member<TrimmedMean, Aggregator>(
              "trimmed_mean", "The mean of each coordinate after the hostile weight is cut off on both sides.",
              "Yin et al. 2018, arXiv:1803.01498"),
          member<ClosestToMedian, Aggregator>("closest_to_median",
                                              "The mean of the entries nearest to the median of each coordinate.",
                                              "Xie, Koyejo and Gupta 2018, arXiv:1802.10116"),
          member<GeometricMedian, Aggregator>("geometric_median",
                                              "The point with the smallest total distance to all updates.",
                                              "Pillutla et al. 2019, arXiv:1912.13445; Vardi and Zhang 2000"),
          member<CenteredClipping, Aggregator>("centered_clipping",
                                               "The last result plus the mean of the clipped differences from it.",
                                               "Karimireddy et al. 2021, arXiv:2012.10333"),
          member<Krum, Aggregator>("krum", "The update that is closest to its nearest neighbours.",
                                   "Blanchard et al. 2017, arXiv:1703.02757"),
          member<MultiKrum, Aggregator>("multi_krum", "The mean of the updates closest to their nearest neighbours.",
                                        "Blanchard et al. 2017, arXiv:1703.02757"),
          member<MinimumDiameter, Aggregator>(
              "minimum_diameter", "The mean of the subset with the smallest diameter, without the hostile weight.",
              "El Mhamdi et al. 2018, arXiv:1802.07927"),
          member<Bulyan, Aggregator>("bulyan", "Selects updates by krum, then averages near their median.",
                                     "El Mhamdi et al. 2018, arXiv:1802.07927"),
          member<TrustBootstrapped, Aggregator>(
              "trust_bootstrapped", "Updates weighted by how similar their direction is to that of a trusted one.",
              "Cao et al. 2021, arXiv:2012.13995"),
          member<SybilSimilarity, Aggregator>(
              "sybil_similarity", "Gives low weight to updates of senders whose updates point in the same direction.",
              "Fung et al. 2020, arXiv:1808.04866"),
      }};
  return all;
}

}  // namespace stakemine::aggregation
