// SPDX-License-Identifier: Apache-2.0
#include "learning/data/rating_rows.hpp"

#include "stakemine/core/error.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <numeric>
#include <span>
#include <vector>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

// [rows] Whether a row goes to the validators. The first test row of each class stays.
std::vector<bool> choose_rating_rows(const Dataset& data) {
  std::vector<bool> is_chosen(data.rows());
  std::vector<std::size_t> groups_of_class(std::max<std::size_t>(1, data.class_names.size()));
  std::map<std::uint32_t, bool> is_group_chosen;
  for (auto row = static_cast<std::uint32_t>(data.train_count); row < data.rows(); ++row) {
    const std::uint32_t group = data.groups.empty() ? row : data.groups[row];
    const auto [choice, is_new] = is_group_chosen.try_emplace(group);
    if (is_new) {
      std::size_t& seen = groups_of_class[data.labels.empty() ? 0 : data.labels[row]];
      choice->second = seen % 2 == 1;
      ++seen;
    }
    is_chosen[row] = choice->second;
  }
  return is_chosen;
}

// Removes the items of all rows after the first `kept`, and returns them. Each row has equally many items, or none.
template <class T>
std::vector<T> cut_off_rows(std::vector<T>& items, std::size_t kept, std::size_t rows) {
  const std::size_t end = items.size() / rows * kept;
  std::vector<T> rest(items.begin() + static_cast<std::ptrdiff_t>(end), items.end());
  items.resize(end);
  return rest;
}

// Copies the stored numbers of sparse rows. The numbers also stay in `data`, where no row refers to them.
void copy_sparse_rows(const Dataset& data, std::span<const RowExtent> extents, Dataset& part) {
  for (const RowExtent& extent : extents) {
    const std::uint64_t begin = part.pattern.columns.size();
    for (std::uint64_t index = extent.begin; index < extent.end; ++index) {
      part.pattern.columns.push_back(data.pattern.columns[index]);
      part.features.data.push_back(data.features.data[index]);
    }
    part.pattern.rows.push_back({begin, part.pattern.columns.size()});
  }
}

Dataset cut_off_last_rows(Dataset& data, std::size_t kept) {
  const std::size_t rows = data.rows();
  Dataset part;
  part.name = data.name;
  part.class_names = data.class_names;
  part.features.rows = rows - kept;
  part.features.columns = data.features.columns;
  if (data.is_sparse()) {
    copy_sparse_rows(data, cut_off_rows(data.pattern.rows, kept, rows), part);
  } else {
    part.features.data = cut_off_rows(data.features.data, kept, rows);
  }
  part.labels = cut_off_rows(data.labels, kept, rows);
  part.targets = cut_off_rows(data.targets, kept, rows);
  part.source_rows = cut_off_rows(data.source_rows, kept, rows);
  part.placement_values = cut_off_rows(data.placement_values, kept, rows);
  part.groups = cut_off_rows(data.groups, kept, rows);
  data.features.rows = kept;
  return part;
}

}  // namespace

Dataset take_rating_rows(Dataset& data) {
  const std::vector<bool> is_chosen = choose_rating_rows(data);
  const auto kept = static_cast<std::size_t>(std::ranges::count(is_chosen, false));
  if (kept == data.rows())
    throw UserError(
        fmt::format("{}: the ratings steer the model, so they need half of the test rows, but there are "
                    R"(too few to divide; raise "test_share" in /task/data, or mark more test rows)",
                    data.name));
  std::vector<std::uint32_t> order(data.rows());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::stable_partition(order, [&](std::uint32_t row) { return !is_chosen[row]; });
  data.reorder(order);
  return cut_off_last_rows(data, kept);
}

}  // namespace stakemine::learning
