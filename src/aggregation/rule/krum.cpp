// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "aggregation/krum_scores.hpp"
#include "aggregation/row_kernels.hpp"
#include "aggregation/rule/distance_rules.hpp"

#include <algorithm>
#include <array>

namespace stakemine::aggregation {

std::span<const std::pair<std::string_view, KrumForm>> enum_names(KrumForm) {
  static constexpr std::array<std::pair<std::string_view, KrumForm>, 2> kNames = {{
      {"nearest_weight", KrumForm::nearest_weight},
      {"blanchard", KrumForm::blanchard},
  }};
  return kNames;
}

const config::ObjectDescription& Krum::Options::description() {
  static const auto described =
      config::Description<Options>("krum", "Chooses the update that is closest to its nearest neighbours.")
          .field("form", &Options::form,
                 "Neighbours that determine an update's score. nearest_weight: the nearest updates, including itself, "
                 "up to the weight that is not hostile. blanchard: the max(1, n - f - 2) nearest other updates.");
  return described;
}

void Krum::do_aggregate(const Checked& updates, Memory&, Aggregate& out) const {
  out.refusal = PairDistances::refusal(updates.live.size());
  if (out.refused()) return;
  const double least = updates.weights[updates.live.front()] * 1e-9;
  copy_row(updates.rows, KrumScores{updates, options_.form}.best(least).front().row, out.result);
  if (updates.diagnostics != Diagnostics::used_shares) return;
  out.used_shares.assign(updates.weights.size(), 0.0);
  for (const std::size_t row : updates.live)  // Replicas of the chosen row count as chosen.
    out.used_shares[row] = updates.rows.visit([&](auto rows) { return std::ranges::equal(rows.row(row), out.result); });
}

}  // namespace stakemine::aggregation
