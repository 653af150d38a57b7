// SPDX-License-Identifier: Apache-2.0
#include "aggregation/pre/best_rated.hpp"

#include "stakemine/config/description.hpp"

#include "aggregation/pre/pre_aggregators.hpp"
#include "core/tie_rank.hpp"
#include "core/tree_sum.hpp"

#include <algorithm>

namespace stakemine::aggregation {
namespace {

// \param kept ascending.
void keep_prepared_rows(PreparedRows& rows, const std::vector<std::size_t>& kept) {
  const auto keep = [&](auto& column) {
    for (std::size_t to = 0; to < kept.size(); ++to) column[to] = column[kept[to]];
    column.resize(kept.size());
  };
  keep(rows.weights);
  keep(rows.senders);
  keep(rows.origin);
  keep(rows.used_shares);
  for (std::size_t to = 0; to < kept.size(); ++to)
    if (kept[to] != to) std::ranges::copy(rows.rows.row(kept[to]), rows.rows.row(to).begin());
  rows.rows.rows = kept.size();
  rows.rows.data.resize(kept.size() * rows.rows.columns);
}

}  // namespace

std::vector<std::size_t> best_rated_rows(std::span<const MinerIndex> senders, std::span<const double> weights,
                                         std::span<const double> ratings, std::size_t count, std::uint64_t tie_seed) {
  std::vector<std::size_t> best;
  for (std::size_t row = 0; row < senders.size(); ++row)
    if (weights[row] > 0 && senders[row] < ratings.size() && ratings[senders[row]] > 0) best.push_back(row);
  std::sort(best.begin(), best.end(), [&](std::size_t a, std::size_t b) {
    const MinerIndex first = senders[a], second = senders[b];
    if (ratings[first] != ratings[second]) return ratings[first] > ratings[second];
    return tie_rank(tie_seed, first) < tie_rank(tie_seed, second);
  });
  best.resize(std::min(count, best.size()));
  std::sort(best.begin(), best.end());
  return best;
}

const config::ObjectDescription& BestRated::Options::description() {
  static const auto described =
      config::Description<Options>("best_rated", "Keeps the updates of the miners that validators rate best.")
          .field("count", &Options::count,
                 "Number of updates to keep: those whose miners had the largest positive incentive in the last epoch "
                 "of Yuma. Each round draws lots between equal ones. If nobody had any, all are kept. If this is the "
                 "first step, the peers of `all_gather` download only these updates.",
                 {.range = config::between(1, 1e9)});
  return described;
}

std::string BestRated::do_apply(PreparedRows& rows) const {
  if (rows.senders.empty()) return "pre: best_rated needs single updates, but an earlier step has mixed them";
  if (std::ranges::any_of(rows.ratings, [](double rating) { return rating > 0; })) {
    const std::vector<std::size_t> best =
        best_rated_rows(rows.senders, rows.weights, rows.ratings, options_.count, rows.tie_seed);
    if (best.empty()) return "pre: best_rated keeps no update, because no miner with a positive rating has sent one";
    keep_prepared_rows(rows, best);
    rows.hostile_weight = rows.hostile.of(tree_sum(rows.weights));
  }
  rows.selected = rows.origin;
  return {};
}

}  // namespace stakemine::aggregation
