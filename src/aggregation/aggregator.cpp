// SPDX-License-Identifier: Apache-2.0
#include "stakemine/aggregation/aggregator.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "aggregation/rule/distance_rules.hpp"
#include "aggregation/rule/location_rules.hpp"
#include "aggregation/rule/rules.hpp"
#include "aggregation/rule/trust_rules.hpp"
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
      "Rules that combine the updates of a round. In the formulas, miners send the updates x_i, with d coordinates "
      "each. The weight w_i is the miner's number of data rows, its stake, or 1. The weights add up to W, of which F "
      "is assumed to be hostile.",
      {
          member<Mean, Aggregator>("mean",
                                   "The weighted mean. It is Σ w_i x_i / W. Strength: It is best if all miners are "
                                   "honest. Weakness: A single attacker of any weight can determine it.",
                                   "McMahan et al. 2017, arXiv:1602.05629"),
          member<CoordinateMedian, Aggregator>(
              "coordinate_median",
              "The weighted median of each coordinate. It is the value at which the cumulative weight passes W/2. At "
              "exactly W/2, it is the mean of both neighbours. Strength: It withstands F < W/2. Weakness: It misses "
              "shifts within the spread of the honest updates, whose harm grows with √d. It ignores minorities.",
              "Yin et al. 2018, arXiv:1803.01498"),
          member<TrimmedMean, Aggregator>(
              "trimmed_mean",
              "The mean of each coordinate after the hostile weight is cut off on both sides. An update at the "
              "boundary loses only part of its weight. Strength: It withstands F < W/2, if F is set correctly. "
              "Weakness: It misses shifts within the spread of the honest updates.",
              "Yin et al. 2018, arXiv:1803.01498"),
          member<ClosestToMedian, Aggregator>(
              "closest_to_median",
              "The mean of the entries nearest to the median of each coordinate. It takes entries up to a total weight "
              "of W − F. Strength: It withstands F < W/2. Weakness: It misses shifts within the spread of the honest "
              "updates, and excludes honest minorities.",
              "Xie, Koyejo and Gupta 2018, arXiv:1802.10116"),
          member<GeometricMedian, Aggregator>(
              "geometric_median",
              "The point with the smallest total distance to all updates. This point y minimises Σ w_i ‖x_i − y‖. "
              "Strength: It withstands a hostile weight below W/2, without knowing F. Weakness: It misses small "
              "shifts, and allows a shift that grows with F/(W − F).",
              "Pillutla et al. 2019, arXiv:1912.13445; Vardi and Zhang 2000"),
          member<CenteredClipping, Aggregator>(
              "centered_clipping",
              "The last result plus the mean of the clipped differences from it. With the `radius` τ, each of the "
              "`iterations` sets v ← v + Σ w_i (x_i − v) min(1, τ/‖x_i − v‖) / W. Strength: A large update moves the "
              "aggregate v by at most τ w_i / W in each iteration. Weakness: It fails if shifts persist over many "
              "rounds, or if the radius is badly chosen.",
              "Karimireddy et al. 2021, arXiv:2012.10333"),
          member<Krum, Aggregator>(
              "krum",
              "The update that is closest to its nearest neighbours. It minimises Σ weight · ‖x_i − x_j‖² over these "
              "neighbours, up to a total weight of W − F. Strength: It withstands distant updates if F < W/2 (proved "
              "for 2F + 2 < W). Weakness: It misses forged updates that lie among the honest ones. The result is as "
              "noisy as a single update.",
              "Blanchard et al. 2017, arXiv:1703.02757"),
          member<MultiKrum, Aggregator>(
              "multi_krum",
              "The mean of the updates closest to their nearest neighbours. These have the lowest scores of `krum`. "
              "Strength: It withstands distant updates, with less noise than `krum`. Weakness: It misses forged "
              "updates that lie among the honest ones.",
              "Blanchard et al. 2017, arXiv:1703.02757"),
          member<MinimumDiameter, Aggregator>(
              "minimum_diameter",
              "The mean of the subset with the smallest diameter, without the hostile weight. The subset has the "
              "weight W − F. Strength: It withstands F < W/2, with the strongest bound. Weakness: It misses attacks "
              "inside the diameter. Its cost is exponential in F.",
              "El Mhamdi et al. 2018, arXiv:1802.07927"),
          member<Bulyan, Aggregator>(
              "bulyan",
              "Selects updates by krum, then averages near their median. The selected updates have a total weight of W "
              "− 2F. In each coordinate, the values nearest to their median are averaged, up to a weight of W − 4F. "
              "Strength: If W ≥ 4F + 3, it withstands a few large coordinates in an update that is otherwise close to "
              "the honest ones. Weakness: It misses small shifts, and fails if attackers have over a quarter of the "
              "weight.",
              "El Mhamdi et al. 2018, arXiv:1802.07927"),
          member<TrustBootstrapped, Aggregator>(
              "trust_bootstrapped",
              "Updates weighted by how similar their direction is to that of a trusted one. This is FLTrust. With the "
              "trusted update g (`root`), the result is Σ w_i t_i x_i ‖g‖/‖x_i‖ / Σ w_i t_i, where t_i = max(0, "
              "cos(x_i, g)). Strength: It withstands updates of any length, and updates that point away from g, "
              "whatever their weight. Weakness: It misses attacks within 90° of g, and fails if g is outdated or "
              "unrepresentative.",
              "Cao et al. 2021, arXiv:2012.13995"),
          member<SybilSimilarity, Aggregator>(
              "sybil_similarity",
              "Gives low weight to updates of senders whose updates point in the same direction. This is FoolsGold. "
              "The result is Σ α_i w_i x_i / Σ α_i w_i, where α_i is low if the summed updates of two senders are "
              "similar. Strength: It withstands any number of one attacker's identities. Weakness: It misses a single "
              "attacker, and Sybils with different noise. Honest miners with equal data look guilty.",
              "Fung et al. 2020, arXiv:1808.04866"),
      }};
  return all;
}

}  // namespace stakemine::aggregation
