// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/distributions.hpp"
#include "stakemine/core/assert.hpp"

#include "config/table/quantity_column.hpp"

namespace stakemine::config {

const ObjectDescription& CsvColumn::Options::description() {
  static const auto described =
      describe_quantity_column(Description<Options>("csv", "A column of a CSV file, one row for each node."));
  return described;
}

std::shared_ptr<const std::vector<double>> CsvColumn::load(const Options& options, const FieldOptions& cell) {
  return read_quantity_column(options, cell, "");
}

double CsvColumn::do_sample(std::uint64_t index, KeyedRandom&) const {
  STAKEMINE_ASSERT(index < length(), "a group is no longer than its list of values");
  return (*values_)[index];
}

}  // namespace stakemine::config
