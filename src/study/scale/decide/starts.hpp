// SPDX-License-Identifier: Apache-2.0
/// Lists the designs from which the search of `scale` starts, so that its decision does not depend on the settings that
/// the user has written.
#pragma once

#include "study/scale/evaluate/screening.hpp"

#include <vector>

namespace stakemine::study {

/// The starts are the config as written, and the same with the default settings, which include the hub. A batch without
/// shards also starts with some, because only shards allow a queue and retries. Each has the largest size.
[[nodiscard]] std::vector<ScaleDesign> starts_of(Screening& screening);

/// Returns the gain that all designs from this start must bring, besides that for their own changes. Another start than
/// the written config changes at least one setting, and loses a tie against a single change.
[[nodiscard]] double required_gain_of_start(const ScaleDesign& start);

}  // namespace stakemine::study
