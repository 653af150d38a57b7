// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"

#include "config/distributions.hpp"

namespace stakemine::config {

const ObjectDescription& Explicit::Options::description() {
  static const auto described =
      Description<Options>("explicit", "The listed values, in order.")
          .field("values", &Options::values, "One value for each node; at least as many as the group's count.",
                 {.dimension = Dimension::inherited, .required = true});
  return described;
}

double Explicit::do_sample(std::uint64_t index, KeyedRandom&) const {
  STAKEMINE_ASSERT(index < length(), "a group is no longer than its list of values");
  return values_[index];
}

}  // namespace stakemine::config
