// SPDX-License-Identifier: Apache-2.0
#include "learning/data/row_groups.hpp"

#include "stakemine/core/error.hpp"

#include "core/input_notes.hpp"
#include "learning/data/text_classes.hpp"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

namespace stakemine::learning {

std::vector<std::uint32_t> number_groups(const std::string& file, const std::vector<std::string>& texts) {
  if (texts.empty()) return {};
  LabelIndex index;
  std::vector<std::uint32_t> groups(texts.size());
  for (std::size_t row = 0; row < texts.size(); ++row)
    if (!texts[row].empty()) groups[row] = index(texts[row]);
  const auto sorted = sorted_classes(index.names());
  auto next = static_cast<std::uint32_t>(sorted.names.size());
  for (std::size_t row = 0; row < texts.size(); ++row)
    groups[row] = texts[row].empty() ? next++ : sorted.class_of[groups[row]];
  if (next > sorted.names.size())
    warn_of_input(file,
                  fmt::format(R"("group_column" has no value in {} of {} rows; each counts as a group of its own)",
                              next - sorted.names.size(), texts.size()));
  return groups;
}

Dataset one_row_for_each_group(const Dataset& data) {
  Dataset groups;
  groups.features.rows = std::size_t{std::ranges::max(data.groups)} + 1;
  if (groups.rows() < 2)
    throw UserError(fmt::format(R"({}: "group_column" has only one value; name a column with several)", data.name));
  if (data.labels.empty()) return groups;
  groups.class_names = data.class_names;
  std::vector<std::size_t> rows_of_class(data.class_names.size());
  for (const std::uint32_t label : data.labels) ++rows_of_class[label];
  groups.labels.resize(groups.rows());
  std::vector<bool> is_seen(groups.rows());
  for (std::size_t row = 0; row < data.rows(); ++row) {
    std::uint32_t& label = groups.labels[data.groups[row]];
    if (!is_seen[data.groups[row]] || rows_of_class[data.labels[row]] < rows_of_class[label]) label = data.labels[row];
    is_seen[data.groups[row]] = true;
  }
  return groups;
}

Split split_of_rows(const Dataset& data, const Split& of_groups) {
  std::vector<bool> is_tested(of_groups.train.size() + of_groups.test.size());
  for (const std::uint32_t group : of_groups.test) is_tested[group] = true;
  std::set<std::string_view> training_holders;
  for (std::size_t row = 0; row < data.placement_values.size(); ++row)
    if (!is_tested[data.groups[row]]) training_holders.insert(data.placement_values[row]);
  for (std::size_t row = 0; row < data.placement_values.size(); ++row)
    if (training_holders.insert(data.placement_values[row]).second) is_tested[data.groups[row]] = false;
  Split split;
  for (std::uint32_t row = 0; row < data.rows(); ++row)
    (is_tested[data.groups[row]] ? split.test : split.train).push_back(row);
  if (split.test.empty() && !of_groups.test.empty())
    throw UserError(fmt::format(R"({}: no group is left for testing, because each miner needs one for training; )"
                                R"(name a "group_column" with several groups for a miner, or choose another placement)",
                                data.name));
  return split;
}

void warn_of_divided_groups(const Dataset& data, const Split& split) {
  if (data.groups.empty()) return;
  std::vector<bool> is_trained(data.rows());
  for (const std::uint32_t row : split.train) is_trained[data.groups[row]] = true;
  const auto known =
      std::ranges::count_if(split.test, [&](std::uint32_t row) -> bool { return is_trained[data.groups[row]]; });
  if (known > 0)
    warn_of_input(data.name, fmt::format("{} of {} test rows belong to groups that also have training rows, so the "
                                         "scores may be too good for new groups; "
                                         R"(mark whole groups in "split_column")",
                                         known, split.test.size()));
}

}  // namespace stakemine::learning
