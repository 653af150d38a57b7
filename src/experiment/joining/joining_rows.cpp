// SPDX-License-Identifier: Apache-2.0
#include "experiment/joining/joining_rows.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include <algorithm>
#include <cstddef>
#include <numeric>

namespace stakemine::experiment {
namespace {

template <class T>
void append_items(std::vector<T>& to, std::span<const T> from) {
  to.insert(to.end(), from.begin(), from.end());
}

void append_features(const learning::LabelledRows& rows, std::size_t row, learning::Dataset& part) {
  const std::size_t width = rows.features.columns;
  const learning::RowExtent stored =
      rows.is_sparse() ? rows.extents[row] : learning::RowExtent{row * width, (row + 1) * width};
  if (rows.is_sparse()) {
    const std::uint64_t begin = part.pattern.columns.size();
    part.pattern.rows.push_back({begin, begin + stored.size()});
    append_items(part.pattern.columns, std::span{rows.columns + stored.begin, stored.size()});
  }
  if (rows.narrow != nullptr) {
    append_items(part.narrow, std::span{rows.narrow + stored.begin, stored.size()});
  } else {
    append_items(part.features.data, std::span{rows.features.data + stored.begin, stored.size()});
  }
}

}  // namespace

learning::Partition with_test_holders(const learning::Dataset& data, learning::Partition partition,
                                      std::uint64_t seed) {
  const auto is_held = [](std::uint32_t miner) { return miner != learning::Partition::kNobody; };
  if (std::ranges::any_of(partition.test_holders, is_held)) return partition;
  const std::size_t classes = std::max<std::size_t>(1, data.class_names.size());
  const auto class_of = [&](std::size_t row) { return data.labels.empty() ? 0U : data.labels[row]; };
  std::vector<std::vector<std::uint32_t>> holders(classes);  // of the training rows
  for (std::uint32_t miner = 0; miner < partition.held.size(); ++miner)
    for (std::uint32_t row = partition.held[miner].begin; row < partition.held[miner].end; ++row)
      holders[class_of(row)].push_back(miner);
  std::vector<std::vector<std::uint32_t>> test_rows(classes);
  for (std::uint32_t row = 0; row < data.rows() - data.train_count; ++row)
    test_rows[class_of(data.train_count + row)].push_back(row);
  partition.names.resize(partition.held.size());
  partition.test_holders.assign(data.rows() - data.train_count, learning::Partition::kNobody);
  KeyedRandom random{seed, Purpose::test_holders};
  for (std::size_t label = 0; label < classes; ++label) {
    std::vector<std::uint32_t>& rows = test_rows[label];
    if (holders[label].empty()) continue;
    shuffle(std::span{rows}, random);
    for (std::size_t i = 0; i < rows.size(); ++i)
      partition.test_holders[rows[i]] = holders[label][(2 * i + 1) * holders[label].size() / (2 * rows.size())];
  }
  return partition;
}

std::vector<std::uint32_t> pooled_order(const learning::Dataset& data, const learning::Placement& placement,
                                        std::uint64_t seed) {
  std::vector<std::uint32_t> order(data.train_count);
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::stable_sort(order, {}, [&](std::uint32_t row) { return data.source_rows[row]; });
  if (!placement.column().empty()) return order;
  learning::Dataset outline;  // A placement needs no features.
  outline.features.rows = outline.train_count = order.size();
  outline.class_names = data.class_names;
  outline.source_rows = order;
  if (!data.labels.empty())
    for (const std::uint32_t row : order) outline.labels.push_back(data.labels[row]);
  try {
    (void)placement.place(outline, {.seed = seed, .miners = 1});
  } catch (const UserError&) {  // Its options need several miners.
    return order;
  }
  return outline.source_rows;
}

learning::Dataset copy_rows(const learning::Dataset& data, std::span<const std::uint32_t> train,
                            std::span<const std::uint32_t> test) {
  learning::Dataset part;
  part.name = data.name;
  part.class_names = data.class_names;
  part.preparation = data.preparation;
  part.train_count = train.size();
  part.features.rows = train.size() + test.size();
  part.features.columns = data.features.columns;
  const std::size_t numbers = data.is_sparse() ? 0 : part.features.rows * part.features.columns;
  if (data.is_narrow()) {
    part.narrow.reserve(numbers);
  } else {
    part.features.data.reserve(numbers);
  }
  const learning::LabelledRows all = data.all();
  const std::size_t targets = all.targets.size() / all.size();
  const auto append_row = [&](std::size_t row) {
    append_features(all, row, part);
    if (!all.labels.empty()) part.labels.push_back(all.labels[row]);
    append_items(part.targets, all.targets.subspan(row * targets, targets));
  };
  for (const std::uint32_t row : train) append_row(row);
  for (const std::uint32_t row : test) append_row(data.train_count + row);
  // Sparse rows may have no numbers at all, but the precision is known by the list that has some.
  if (data.is_narrow() && part.narrow.empty()) part.narrow.push_back(0);
  return part;
}

learning::Partition held_by_one(const learning::Dataset& data) {
  const auto rows = static_cast<std::uint32_t>(data.train_count);
  learning::Partition partition = learning::equal_partition(rows, rows);
  partition.held = {{0, rows}};
  partition.names.resize(1);
  partition.test_holders.resize(data.rows() - rows);
  return partition;
}

}  // namespace stakemine::experiment
