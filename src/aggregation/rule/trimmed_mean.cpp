// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "aggregation/coordinate_kernels.hpp"
#include "aggregation/rule/rules.hpp"
#include "core/tree_sum.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdint>

namespace stakemine::aggregation {
namespace {

struct Bounds {
  std::array<double, ColumnSelector::kColumns> low, high;
};

// The pointers do not overlap, and a mask replaces the condition, so that the compiler can vectorise the loop.
template <class T>
void add_between(const T* __restrict row, double weight, const double* __restrict low, const double* __restrict high,
                 double* __restrict sum, std::size_t count) {
  for (std::size_t column = 0; column < count; ++column) {
    const auto entry = static_cast<double>(row[column]);
    const auto is_inside =
        static_cast<std::uint64_t>(entry > low[column]) & static_cast<std::uint64_t>(entry < high[column]);
    sum[column] += std::bit_cast<double>(std::bit_cast<std::uint64_t>(weight * entry) & (0 - is_inside));
  }
}

// Computes Σ w x over the entries strictly between two bounds of each coordinate, in the fixed tree of the row indices.
void sum_between(const Aggregator::Checked& updates, std::size_t first, const Bounds& bounds, std::span<double> sums) {
  updates.rows.visit([&](auto rows) {
    tree_sum(rows.rows, sums, [&](std::size_t index, std::span<double> sum) {
      if (updates.weights[index] == 0.0) return;
      add_between(rows.row(index).data() + first, updates.weights[index], bounds.low.data(), bounds.high.data(),
                  sum.data(), sum.size());
    });
  });
}

// Adds the share of each row between two bounds of each coordinate. An entry between them counts fully, an entry on a
// bound with the share `shares_at`.
void add_shares(const Aggregator::Checked& updates, const Bounds& bounds, const Bounds& shares_at, std::size_t first,
                std::size_t count, std::size_t batch, CoordinateShares& shares) {
  updates.rows.visit([&](auto rows) {
    for (const std::size_t index : updates.live) {
      const auto* const row = rows.row(index).data() + first;
      std::uint64_t inside = 0;
      for (std::size_t column = 0; column < count; ++column) {
        const auto entry = static_cast<double>(row[column]);
        const double low = bounds.low[column], high = bounds.high[column];
        inside += static_cast<std::uint64_t>(entry > low) & static_cast<std::uint64_t>(entry < high);
        if (entry == low || entry == high)
          shares.add(batch, index, (entry == low ? shares_at.low : shares_at.high)[column]);
      }
      shares.add_whole(batch, index, inside);
    }
  });
}

}  // namespace

std::span<const std::pair<std::string_view, Rounding>> enum_names(Rounding) {
  static constexpr std::array<std::pair<std::string_view, Rounding>, 2> kNames = {{
      {"floor", Rounding::floor},
      {"none", Rounding::none},
  }};
  return kNames;
}

const config::ObjectDescription& TrimmedMean::Options::description() {
  static const auto described =
      config::Description<Options>("trimmed_mean",
                                   "Cuts the smallest and largest entries of every coordinate before averaging.")
          .field("fraction", &Options::fraction,
                 "Share of the total weight to cut off on each side, instead of the hostile weight.",
                 {.range = config::half_open_range(0, 0.5)})
          .field("rounding", &Options::rounding,
                 "Rounding of the weight that `fraction` cuts. none: not rounded. floor: down to a whole number, as "
                 "published implementations do; a small fraction then cuts nothing.");
  return described;
}

double TrimmedMean::cut_weight(const Checked& updates) const {
  if (!options_.fraction) return updates.hostile_weight;
  const double cut = *options_.fraction * updates.total_weight;
  return options_.rounding == Rounding::floor ? std::floor(cut) : cut;
}

// The bounds are quantiles; the sums need a second pass over the rows. Entries equal to a bound have the same value, so
// it does not matter which of them are cut.
void TrimmedMean::do_aggregate(const Checked& updates, Memory&, Aggregate& out) const {
  const double cut = cut_weight(updates);
  const double total = updates.total_weight;
  const std::span<double> result{out.result};
  CoordinateShares shares(updates);
  for_each_block(
      updates, ColumnSelector::Precision::native,
      [&](ColumnSelector& columns, std::size_t first, std::size_t count, std::size_t batch) {
        Bounds bounds;
        std::array<double, ColumnSelector::kColumns> up_to_low, below_high;
        const auto low = std::span{bounds.low}.first(count), high = std::span{bounds.high}.first(count);
        columns.quantile(cut, low);
        columns.quantile(total - cut, high);
        columns.weight(ColumnSelector::Side::not_above, low, up_to_low);
        columns.weight(ColumnSelector::Side::below, high, below_high);
        const auto sums = result.subspan(first, count);
        sum_between(updates, first, bounds, sums);
        for (std::size_t column = 0; column < count; ++column) {
          const double kept_low = std::max(0.0, up_to_low[column] - cut) * low[column];
          const double kept_high = std::max(0.0, total - cut - below_high[column]) * high[column];
          sums[column] =
              low[column] == high[column] ? low[column] : (sums[column] + kept_low + kept_high) / (total - 2 * cut);
        }
        if (!shares.are_wanted()) return;
        std::array<double, ColumnSelector::kColumns> below_low, up_to_high;
        columns.weight(ColumnSelector::Side::below, low, below_low);
        columns.weight(ColumnSelector::Side::not_above, high, up_to_high);
        Bounds shares_at;
        for (std::size_t column = 0; column < count; ++column) {
          const double at_low = up_to_low[column] - below_low[column],
                       at_high = up_to_high[column] - below_high[column];
          shares_at.low[column] = (low[column] == high[column] ? total - 2 * cut : up_to_low[column] - cut) / at_low;
          shares_at.high[column] = (total - cut - below_high[column]) / at_high;
        }
        add_shares(updates, bounds, shares_at, first, count, batch, shares);
      });
  out.used_shares = shares.means();
}

}  // namespace stakemine::aggregation
