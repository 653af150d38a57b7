// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/assert.hpp"

#include "config/distribution/describe_column.hpp"
#include "config/distributions.hpp"

namespace stakemine::config {

const ObjectDescription& ColumnOptions::description() {
  static const auto described =
      describe_quantity_column(Description<ColumnOptions>("csv", "A column of a CSV file, one row for each node."));
  return described;
}

double CsvColumn::do_sample(std::uint64_t index, KeyedRandom&) const {
  STAKEMINE_ASSERT(index < length(), "a group is no longer than its list of values");
  return (*values_)[index];
}

}  // namespace stakemine::config
