// SPDX-License-Identifier: Apache-2.0
#include "aggregation/streamed_mean.hpp"

#include "stakemine/core/archive.hpp"

#include "aggregation/row_kernels.hpp"
#include "aggregation/screening.hpp"

#include <vector>

namespace stakemine::aggregation {

Aggregate streamed_mean(const RowSource& rows, std::span<const double> weights, const BlockRunner& runner) {
  constexpr std::size_t kMostMadeFirst = std::size_t{1} << 24;  // numbers
  check_weights(weights);
  const Division division = rows.division.by_owner(rows.count, std::identity{});
  std::vector<char> is_good(rows.count, 1);
  std::vector<double> total(rows.columns);
  // A branch of the sum has at least eight rows, so a few rows would keep few threads busy. They are made first.
  const IndexRange own = division.own();
  const bool makes_first = runner && own.size() <= kMostBranches && own.size() * rows.columns <= kMostMadeFirst;
  thread_local std::vector<double> of_caller;
  of_caller.resize(makes_first ? own.size() * rows.columns : 0);
  const auto place_of = [&, all = std::span{of_caller}](std::size_t index) {
    return all.subspan((index - own.begin) * rows.columns, rows.columns);
  };
  if (makes_first)
    run_blocks(runner, own.size(), [&](std::size_t i) { rows.make(own.begin + i, place_of(own.begin + i)); });
  branched_sum(division, total, runner, [&](std::size_t index, std::span<double> sum) {
    thread_local std::vector<double> single;
    single.resize(makes_first ? 0 : rows.columns);
    const std::span<double> row = makes_first ? place_of(index) : single;
    if (!makes_first) rows.make(index, row);
    is_good[index] = static_cast<char>(is_finite(std::span<const double>{row}));
    if (is_good[index] != 0 && weights[index] != 0.0)
      add_scaled(ConstMatrix{row.data(), 1, row.size()}, 0, weights[index], sum);
  });
  division.ranks().share([&](std::size_t rank, Archive& archive) {
    const IndexRange made = division.of(rank);
    std::vector<std::size_t> bad;  // usually none
    for (std::size_t index = made.begin; index < made.end; ++index)
      if (is_good[index] == 0) bad.push_back(index);
    archive(bad);
    for (const std::size_t index : bad) is_good[index] = 0;
  });
  const Screening screening = screen(weights, is_good, {});
  Aggregate out;
  out.rejected = screening.rejected;
  out.refusal = screening.refusal;
  if (out.refused()) return out;
  out.result = std::move(total);
  for (double& entry : out.result) entry /= screening.total_weight;
  return out;
}

}  // namespace stakemine::aggregation
