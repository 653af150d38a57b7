// SPDX-License-Identifier: Apache-2.0
/// Members of the family Aggregator that compute a trust for each row. x_i are the rows, w_i their weights. They do not
/// use the hostile weight.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"

#include <vector>

namespace stakemine::aggregation {

/// Σ w_i t_i x_i ‖g‖/‖x_i‖ / Σ w_i t_i with t_i = max(0, cos(x_i, g)) and g = `root`, a trusted update. Rows are scaled
/// to the length of g and weighted by the cosine of their angle to g. Robust against any hostile weight if g can be
/// trusted. Refuses rows of which none has a positive cosine, and a root whose length differs from the rows'. O(nd).
/// Cao, Fang, Liu and Gong 2021, "FLTrust: Byzantine-robust federated learning via trust bootstrapping".
class TrustBootstrapped final : public Aggregator {
 public:
  struct Options {
    std::vector<double> root;
    static const config::ObjectDescription& description();
  };
  explicit TrustBootstrapped(const Options& options) : options_(options) {}
  [[nodiscard]] bool works_on_one_update() const override { return true; }

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;

  Options options_;
};

/// Σ α_i w_i x_i / Σ α_i w_i, where α_i is low if the sum of all updates of a sender points in the same direction as
/// that of another sender, as it does for many identities of one attacker. cs = the cosines of those sums, 0 on the
/// diagonal; v_i = max_j cs_ij; if v_i < v_j: cs_ij ← cs_ij v_i / v_j; α_i = 1 − max_j cs_ij, above 1 → 1, ≤ 0 → 1e-15;
/// α ← α / max α, 1 → 0.999999; α ← ln(α / (1 − α)) + 0.5, limited to [0, 1]. Aggregate::alpha contains it.
///
/// Unlike all other rules, this one compares identities: equal rows are not the same as one heavier row, and only
/// similarity matters, not hostile weight. Its Memory contains the sum of each sender's updates, d numbers each. O(n²
/// d). Refuses more than 20,000 rows. Fung, Yoon and Beschastnikh 2020, "The limitations of federated learning in Sybil
/// settings" (FoolsGold).
class SybilSimilarity final : public Aggregator {
 public:
  [[nodiscard]] double bytes_per_pair() const override { return 8; }
  [[nodiscard]] bool has_memory() const override { return true; }

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;
};

}  // namespace stakemine::aggregation
