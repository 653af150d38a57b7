// SPDX-License-Identifier: Apache-2.0
#include "tasks/divided_data.hpp"

#include "stakemine/core/archive.hpp"
#include "stakemine/core/digest.hpp"

#include "learning/model/evaluate_rows.hpp"

#include <algorithm>
#include <numeric>

namespace stakemine::tasks {
namespace {

// Moves each border between ranks to the next border between branches of the evaluation.
Division in_whole_branches(const Division& rows, std::size_t count) {
  const std::size_t length = learning::rows_per_branch(count);
  return rows.by_owner(count, [&](std::size_t row) { return row / length * length; });
}

std::uint64_t sum_of_row_hashes(const learning::LabelledRows& rows, IndexRange range) {
  std::uint64_t sum = 0;
  for (std::size_t row = range.begin; row < range.end; ++row) {
    if (!rows.is_sparse()) {
      sum += rows.visit([&](const auto& features) { return hash_bytes(std::as_bytes(features.row(row)), row); });
      continue;
    }
    sum += rows.visit_sparse([&](const auto& features) {
      const auto stored = features.row(row);
      return hash_bytes(std::as_bytes(std::span{stored.values, stored.columns.size()}),
                        hash_bytes(std::as_bytes(stored.columns), row));
    });
  }
  return sum;
}

}  // namespace

DividedData divide_data(Ranks& ranks, const learning::Dataset& data, const learning::Partition& partition,
                        std::span<const std::uint64_t> work_weights) {
  const std::size_t train_rows = data.train_count, test_rows = data.rows() - train_rows;
  DividedData divided{.miners = {},
                      .train = in_whole_branches(Division::evenly(ranks, train_rows), train_rows),
                      .test = in_whole_branches(Division::evenly(ranks, test_rows), test_rows),
                      .used_rows = {0, train_rows}};
  if (ranks.count() == 1) return divided;
  if (partition.held.empty()) {
    STAKEMINE_ASSERT(!work_weights.empty(), "every miner belongs to a rank");
    divided.miners = Division::by_weight(ranks, std::vector<double>(work_weights.begin(), work_weights.end()));
    return divided;
  }
  std::vector<double> rows_of_miner;
  for (const learning::RowRange rows : partition.held) rows_of_miner.push_back(rows.size());
  divided.miners = Division::by_weight(ranks, rows_of_miner);
  std::vector<std::size_t> first_rows{0};
  for (std::size_t rank = 0; rank < ranks.count(); ++rank) {
    const std::size_t next_miner = divided.miners.of(rank).end;
    first_rows.push_back(next_miner < partition.held.size() ? partition.held[next_miner].begin : train_rows);
  }
  const Division held{ranks, first_rows};
  divided.train = in_whole_branches(held, train_rows);
  divided.used_rows = {held.own().begin, divided.train.own().end};
  return divided;
}

std::uint64_t hash_data(const learning::Dataset& data, const DividedData& divided) {
  Ranks& ranks = divided.train.ranks();
  std::vector<std::uint64_t> sums(ranks.count());
  sums[ranks.own()] =
      sum_of_row_hashes(data.train(), divided.train.own()) - sum_of_row_hashes(data.test(), divided.test.own());
  ranks.share([&](std::size_t rank, Archive& archive) { archive(sums[rank]); });
  const std::uint64_t hash = hash_bytes(std::as_bytes(std::span{data.labels}), std::reduce(sums.begin(), sums.end()));
  return hash_bytes(std::as_bytes(std::span{data.targets}), hash);
}

}  // namespace stakemine::tasks
