// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "core/input_notes.hpp"
#include "learning/data/column_doubts.hpp"
#include "learning/data/text_classes.hpp"
#include "learning/placement/miner_held_placements.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

// The miners that get a value: all of them, or those that need data.
std::vector<std::size_t> holders_of(std::size_t values, const PlacementRequest& request, const std::string& column) {
  std::vector<std::size_t> all(request.miners), needing;
  std::iota(all.begin(), all.end(), std::size_t{0});
  for (const std::size_t miner : all)
    if (request.needs_data.empty() || request.needs_data[miner]) needing.push_back(miner);
  if (values == all.size()) return all;
  if (values == needing.size()) return needing;
  throw UserError(fmt::format(
      "column: \"{}\" has {} values in the training rows; expected one for each of the {} "
      "miners{}",
      column, values, all.size(),
      needing.size() == all.size() ? std::string{}
                                   : fmt::format(", or one for each of the {} that need data", needing.size())));
}

// The sorted values of the column, and the value of each row; kNobody for a test row without a miner.
struct HolderClasses {
  std::vector<std::string> names;
  std::vector<std::uint32_t> class_of;  // [n]
};

// Values that occur in test rows alone only count if there are as many miners as values in all rows.
HolderClasses classes_of(const Dataset& data, const PlacementRequest& request) {
  LabelIndex index;
  std::vector<std::uint32_t> codes;
  std::size_t in_training = 0;
  for (std::size_t row = 0; row < data.rows(); ++row) {
    if (row == data.train_count) in_training = index.names().size();
    const std::string& text = data.placement_values[row];
    codes.push_back(text.empty() ? Partition::kNobody : index(text));
  }
  if (data.train_count == data.rows()) in_training = index.names().size();
  std::vector<std::string> texts(index.names().begin(),
                                 index.names().begin() + static_cast<std::ptrdiff_t>(in_training));
  TextClasses classes = sorted_classes(texts);
  const auto needing = static_cast<std::uint64_t>(std::ranges::count(request.needs_data, true));
  if (classes.names.size() != request.miners && classes.names.size() != needing) {
    TextClasses all = sorted_classes(index.names());
    if (all.names.size() == request.miners) {
      texts = index.names();
      classes = std::move(all);
    }
  }
  for (std::uint32_t& code : codes) code = code < texts.size() ? classes.class_of[code] : Partition::kNobody;
  return {std::move(classes.names), std::move(codes)};
}

}  // namespace

const config::ObjectDescription& ColumnPlacement::Options::description() {
  static const auto described =
      config::Description<Options>("column_placement", "A column of the data determines which miner holds a row.")
          .field("column", &Options::column,
                 "The column, which is then not a feature. A miner or group that is named like a value gets its rows. "
                 "The other values go to the other miners in ascending order. Names are matched regardless of letter "
                 "case and additional words: the miner \"mercy\" gets the rows of \"Mercy General\", unless the match "
                 "is ambiguous. If the column has fewer values than there are miners, no rows go to attackers that "
                 "need no data. Reports use the values as the miners' names, and miners.csv has the final model's "
                 "scores on each miner's test rows.",
                 {.required = true});
  return described;
}

Partition ColumnPlacement::do_place(Dataset& data, const PlacementRequest& request) const {
  if (data.placement_values.empty())
    throw UserError(fmt::format("column: {} has no column \"{}\"", data.name, options_.column));
  const std::vector<std::string>& texts = data.placement_values;
  for (std::size_t row = 0; row < data.train_count; ++row)
    if (texts[row].empty())
      throw UserError(fmt::format("column: \"{}\" is empty in training row {} of {}", options_.column,
                                  data.source_rows[row] + 1, data.name));
  const HolderClasses classes = classes_of(data, request);
  if (const std::string doubt = doubt_of_spellings(options_.column, classes.names, "holders"); !doubt.empty())
    warn_of_input(data.name, doubt);
  const auto holders = holders_of(classes.names.size(), request, options_.column);
  std::vector<std::uint32_t> order(data.train_count), counts(request.miners);
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::stable_sort(order, {}, [&](std::uint32_t row) { return classes.class_of[row]; });
  for (const std::uint32_t row : order) ++counts[holders[classes.class_of[row]]];
  std::vector<std::uint32_t> test_holders;
  for (std::size_t row = data.train_count; row < texts.size(); ++row) {
    const std::uint32_t value = classes.class_of[row];
    test_holders.push_back(value == Partition::kNobody ? value : static_cast<std::uint32_t>(holders[value]));
  }
  Partition partition = give_rows_to_miners(data, order, counts);
  partition.names.resize(request.miners);
  for (std::size_t value = 0; value < holders.size(); ++value) partition.names[holders[value]] = classes.names[value];
  partition.test_holders = std::move(test_holders);
  return partition;
}

}  // namespace stakemine::learning
