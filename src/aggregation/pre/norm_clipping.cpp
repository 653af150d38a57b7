// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "aggregation/clipping.hpp"
#include "aggregation/pre/pre_aggregators.hpp"

namespace stakemine::aggregation {

const config::ObjectDescription& NormClipping::Options::description() {
  static const auto described =
      config::Description<Options>("norm_clipping", "Shortens long updates.")
          .field("radius", &Options::radius, "Largest Euclidean norm of an update.", {.range = config::above(0)});
  return described;
}

std::string NormClipping::do_apply(PreparedRows& rows) const {
  clip_all(rows, options_.radius);
  return {};
}

}  // namespace stakemine::aggregation
