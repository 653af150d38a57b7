// SPDX-License-Identifier: Apache-2.0
#include "config/distribution/describe_column.hpp"
#include "config/distributions.hpp"

namespace stakemine::config {

const ObjectDescription& Empirical::Options::description() {
  static const auto described = describe_quantity_column(Description<Options>(
      "empirical", "Each node draws a value from a column of a CSV file, all rows with the same probability."));
  return described;
}

double Empirical::do_sample(std::uint64_t, KeyedRandom& random) const {
  return (*values_)[random.below(values_->size())];
}

}  // namespace stakemine::config
