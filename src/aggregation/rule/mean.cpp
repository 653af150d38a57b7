// SPDX-License-Identifier: Apache-2.0
#include "aggregation/row_kernels.hpp"
#include "aggregation/rule/rules.hpp"

namespace stakemine::aggregation {

void Mean::do_aggregate(const Checked& updates, Memory&, Aggregate& out) const {
  weighted_sum(updates.rows, updates.weights, out.result, updates.runner);
  for (double& entry : out.result) entry /= updates.total_weight;
  if (updates.diagnostics != Diagnostics::used_shares) return;
  out.used_shares.assign(updates.weights.size(), 0.0);
  for (const std::size_t row : updates.live) out.used_shares[row] = 1.0;
}

}  // namespace stakemine::aggregation
