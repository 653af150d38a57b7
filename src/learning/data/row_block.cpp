// SPDX-License-Identifier: Apache-2.0
#include "learning/data/row_block.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::learning {
namespace {

template <class T>
void gather_dense(MatrixView<const T> from, std::span<const std::uint32_t> chosen, const TriggerPattern& trigger,
                  std::vector<T>& to) {
  to.resize(chosen.size() * from.columns);
  for (std::size_t i = 0; i < chosen.size(); ++i) {
    const auto row = std::span{to}.subspan(i * from.columns, from.columns);
    std::ranges::copy(from.row(chosen[i]), row.begin());
    if (i >= trigger.rows) continue;
    for (const std::uint32_t feature : trigger.features) row[feature] = static_cast<T>(trigger.value);
  }
}

// The numbers of sparse rows under construction.
template <class T>
struct Numbers {
  std::vector<std::uint32_t>& columns;
  std::vector<T>& values;

  void append(const SparseRow<T>& row) {
    columns.insert(columns.end(), row.columns.begin(), row.columns.end());
    values.insert(values.end(), row.values, row.values + row.columns.size());
  }
  // Appends the row with the trigger. \param trigger_columns ascending and distinct.
  void append(const SparseRow<T>& row, std::span<const std::uint32_t> trigger_columns, double value) {
    auto next = trigger_columns.begin();
    const auto append_trigger_below = [&](std::uint64_t column) {
      for (; next != trigger_columns.end() && *next < column; ++next) push(*next, static_cast<T>(value));
    };
    for (std::size_t k = 0; k < row.columns.size(); ++k) {
      append_trigger_below(row.columns[k]);
      if (next == trigger_columns.end() || *next != row.columns[k]) push(row.columns[k], row.values[k]);
    }
    append_trigger_below(std::numeric_limits<std::uint64_t>::max());
  }
  void push(std::uint32_t column, T value) {
    columns.push_back(column);
    values.push_back(value);
  }
};

// Copies rows and sets the trigger in the first ones. \param[in,out] extents of the rows in `from`, then of the copies.
template <class T>
void copy_with_trigger(const SparseRows<T>& from, const TriggerPattern& trigger, std::vector<RowExtent>& extents,
                       Numbers<T> to) {
  std::vector<std::uint32_t> trigger_columns{trigger.features.begin(), trigger.features.end()};
  std::ranges::sort(trigger_columns);
  trigger_columns.erase(std::unique(trigger_columns.begin(), trigger_columns.end()), trigger_columns.end());
  to.columns.clear();
  to.values.clear();
  for (std::size_t i = 0; i < extents.size(); ++i) {
    const std::uint64_t begin = to.columns.size();
    if (i < trigger.rows) {
      to.append(from.row(i), trigger_columns, trigger.value);
    } else {
      to.append(from.row(i));
    }
    extents[i] = {begin, to.columns.size()};
  }
}

template <class T>
void gather_items(std::span<const T> from, std::span<const std::uint32_t> chosen, std::vector<T>& to) {
  to.clear();
  if (from.empty()) return;
  for (const std::uint32_t row : chosen) to.push_back(from[row]);
}

}  // namespace

LabelledRows RowBlock::gather(const LabelledRows& rows, std::span<const std::uint32_t> chosen,
                              const TriggerPattern& trigger) {
  gather_items(rows.labels, chosen, labels_);
  targets_.clear();
  if (!rows.targets.empty())
    gather_dense(ConstMatrix{rows.targets.data(), rows.size(), rows.targets.size() / rows.size()}, chosen, {},
                 targets_);
  LabelledRows block{{nullptr, chosen.size(), rows.features.columns}, labels_, targets_};
  block.class_weights = rows.class_weights;
  if (!rows.is_sparse()) {
    rows.visit([&]<class T>(MatrixView<const T> features) {
      gather_dense(features, chosen, trigger, own<T>());
      show(own<T>().data(), block);
    });
    return block;
  }
  gather_items(std::span{rows.extents, rows.size()}, chosen, extents_);
  block.extents = chosen.empty() ? rows.extents : extents_.data();  // null would mean dense rows
  block.columns = rows.columns;
  block.features.data = rows.features.data;
  block.narrow = rows.narrow;
  if (trigger.rows == 0) return block;
  block.visit_sparse([&]<class T>(const SparseRows<T>& chosen_rows) {
    copy_with_trigger(chosen_rows, trigger, extents_, Numbers<T>{columns_, own<T>()});
    show(own<T>().data(), block);
  });
  block.columns = columns_.data();
  return block;
}

}  // namespace stakemine::learning
