// SPDX-License-Identifier: Apache-2.0
/// Lists the designs from which the search of `scale` starts, so that its decision does not depend on the settings that
/// the user has written.
#pragma once

#include "study/scale/evaluate/designs.hpp"

#include <vector>

namespace stakemine::study {

/// The starts are the config as written, and the same with the default settings, which include the hub. A batch without
/// shards also starts with some, because only shards allow a queue and retries. Each has the largest size.
[[nodiscard]] std::vector<ScaleDesign> starts_of(Designs& designs);

/// Returns the factor that all scores from this start carry. Another start than the written config changes at least one
/// setting, and loses a tie against a single change.
[[nodiscard]] double price_of_start(const ScaleDesign& start);

}  // namespace stakemine::study
